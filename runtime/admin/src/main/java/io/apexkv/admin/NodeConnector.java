package io.apexkv.admin;

import io.apexkv.client.ApexClientBuilder;
import io.apexkv.client.ClientTls;
import io.apexkv.kernel.base.Nullable;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The process-wide factory for connections to nodes. It is configured once before a command runs,
 * so that no code path or thread can omit TLS.
 */
public final class NodeConnector {

  private static volatile Function<String, NodeDialer> byAddress = _ -> NodeDialer.PLAIN;

  private NodeConnector() {}

  /**
   * @param dialers by "host:port"
   */
  public static void configure(Function<String, NodeDialer> dialers) {
    byAddress = dialers;
  }

  /** Replaces the dialers of some addresses, until the next {@link #configure}. */
  static void override(Map<String, NodeDialer> dialers) {
    Function<String, NodeDialer> others = byAddress;
    byAddress =
        address -> dialers.containsKey(address) ? dialers.get(address) : others.apply(address);
  }

  public static NodeDialer dialer(String address) {
    return byAddress.apply(address);
  }

  /** Null if this node is reached in plain text. */
  public static @Nullable ClientTls tls(String address) {
    return dialer(address).tls();
  }

  /** A client builder for these nodes, which must be in one cluster. */
  public static ApexClientBuilder client(List<String> addresses) {
    return dialer(addresses.getFirst()).client(String.join(",", addresses));
  }
}
