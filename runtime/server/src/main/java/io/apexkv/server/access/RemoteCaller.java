package io.apexkv.server.access;

import java.net.InetAddress;

/**
 * Who is at the other end of a connection, as far as the node knows.
 *
 * @param name the subject of its verified certificate, or {@link #CLUSTER_KEY}; empty without both
 */
public record RemoteCaller(InetAddress address, String name) {
  /** No subject of a certificate reads like this, because each has an equals sign. */
  public static final String CLUSTER_KEY = "cluster key";

  /** One that has proved nothing. */
  public static RemoteCaller at(InetAddress address) {
    return new RemoteCaller(address, "");
  }
}
