package io.apexkv.admin;

import io.apexkv.client.ApexClientBuilder;
import io.apexkv.client.ClientTls;
import io.apexkv.kernel.base.Nullable;
import java.util.List;
import java.util.function.BiFunction;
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

  /** Changes the dialer of each address, until the next {@link #configure}. */
  public static void adapt(BiFunction<String, NodeDialer, NodeDialer> change) {
    Function<String, NodeDialer> before = byAddress;
    byAddress = address -> change.apply(address, before.apply(address));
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
