package io.apexkv.server.access;

import java.net.InetAddress;

/**
 * The address and authenticated name of a connection's remote end.
 *
 * @param name the subject of its verified certificate, {@link #CLUSTER_KEY}, or "user" and the user
 *     name; else empty
 */
public record RemoteCaller(InetAddress address, String name) {
  /** No subject of a certificate reads like this, because each has an equals sign. */
  public static final String CLUSTER_KEY = "cluster key";

  private static final String USER = "user ";

  /** A caller that has logged in. */
  static RemoteCaller ofUser(InetAddress address, String user) {
    return new RemoteCaller(address, USER + user);
  }

  /** The identity that quotas are charged to. A user has one quota across all addresses. */
  RemoteCaller quotaKey() {
    return name.startsWith(USER) ? new RemoteCaller(InetAddress.getLoopbackAddress(), name) : this;
  }

  /** An unauthenticated caller. */
  public static RemoteCaller at(InetAddress address) {
    return new RemoteCaller(address, "");
  }
}
