package io.apexkv.bench.load;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.IntPredicate;

/** The system under load. */
public interface Target {

  IntPredicate ALL_KEYS = key -> true;

  /**
   * A process whose CPU time counts.
   *
   * @param name for a person: {@code leader}, {@code redis}
   */
  record Server(String name, long pid) {}

  /**
   * Where connection {@code index} of a load goes to.
   *
   * @throws IOException if that can't be found out
   */
  InetSocketAddress address(int index) throws IOException;

  /** The same system as a client sees it that sends each key to its leader. */
  default Target routed(Load load) {
    return this;
  }

  /** The keys that connection {@code index} may ask for; equal for connections with equal keys. */
  default IntPredicate keys(int index) {
    return ALL_KEYS;
  }

  /** What a new connection speaks. */
  Wire wire(Load load);

  /** Where acknowledged writes are noted; null if nobody wants to know whether one is lost. */
  default @Nullable AcknowledgedWrites writes() {
    return null;
  }

  /** Its processes on this machine; empty if it runs elsewhere. */
  List<Server> servers();

  /** How connections to this address begin. */
  default NodeDialer dialer(String address) {
    return NodeConnector.dialer(address);
  }
}
