package io.apexkv.kernel;

import io.apexkv.kernel.wire.Configuration;

/**
 * A server of the cluster.
 *
 * @param node 1 to 65,535; never given to another server
 * @param address "host:port" for clients, as REDIRECT names it; empty if only the map has it
 */
public record Member(int node, String address) implements Configuration.Server {

  /** The highest id of a server. */
  public static final int MAX_NODE = 0xFFFF;

  public Member {
    if (node < 1 || node > MAX_NODE) {
      throw new IllegalArgumentException("a node id is 1 to 65535, but got " + node);
    }
  }

  /** A server whose address comes from the cluster map. */
  public static Member withoutAddress(int node) {
    return new Member(node, "");
  }

  public boolean hasAddress() {
    return !address.isEmpty();
  }

  /** As the command line writes it: "host:port:id". */
  @Override
  public String toString() {
    return address + ":" + node;
  }
}
