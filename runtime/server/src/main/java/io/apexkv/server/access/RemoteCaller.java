package io.apexkv.server.access;

import java.net.InetAddress;

/**
 * Who is at the other end of a connection, as far as the node knows.
 *
 * @param name the subject of its verified certificate, {@link #CLUSTER_KEY}, or "user" and the name
 *     of its user; else empty
 */
public record RemoteCaller(InetAddress address, String name) {
  /** No subject of a certificate reads like this, because each has an equals sign. */
  public static final String CLUSTER_KEY = "cluster key";

  private static final String USER = "user ";

  /** One that has logged in. */
  static RemoteCaller ofUser(InetAddress address, String user) {
    return new RemoteCaller(address, USER + user);
  }

  /** For whom its places count. A user has one share, from whatever addresses it calls. */
  RemoteCaller party() {
    return name.startsWith(USER) ? new RemoteCaller(InetAddress.getLoopbackAddress(), name) : this;
  }

  /** One that has proved nothing. */
  public static RemoteCaller at(InetAddress address) {
    return new RemoteCaller(address, "");
  }
}
