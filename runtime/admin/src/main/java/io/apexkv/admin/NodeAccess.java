package io.apexkv.admin;

import io.apexkv.client.ApexClientBuilder;
import io.apexkv.client.ClientTls;
import io.apexkv.kernel.base.Nullable;
import java.util.List;
import java.util.function.Function;

/**
 * How this process connects to nodes. Its command chooses that once, before it runs. So no part of
 * a command can forget TLS, on whatever thread it asks a node.
 */
public final class NodeAccess {

  private static volatile Function<String, NodeDialer> byAddress = _ -> NodeDialer.PLAIN;

  private NodeAccess() {}

  /**
   * @param dialers by "host:port"
   */
  public static void choose(Function<String, NodeDialer> dialers) {
    byAddress = dialers;
  }

  public static NodeDialer dialer(String address) {
    return byAddress.apply(address);
  }

  /** Null if this node is reached in plain text. */
  public static @Nullable ClientTls tls(String address) {
    return dialer(address).tls();
  }

  /** Begins a client of these nodes, which are of one cluster. */
  public static ApexClientBuilder client(List<String> addresses) {
    return dialer(addresses.getFirst()).client(String.join(",", addresses));
  }
}
