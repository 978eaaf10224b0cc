package io.apexkv.bench;

import io.apexkv.bench.load.ApexWire;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Target;
import io.apexkv.bench.load.Wire;
import io.apexkv.kernel.wire.Placement;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/** Turns writes into two-key transactions, either all within a partition or all across two. */
final class KeyPairTarget implements Target {

  private final Target routed;
  private final BitSet firstKeys = new BitSet();

  /** Connections to one leader share a filter, or they would send the same keys in lockstep. */
  private final Map<IntPredicate, IntPredicate> filters = new HashMap<>();

  KeyPairTarget(Target routed, Placement placement, int keys, boolean spansPartitions) {
    this.routed = routed;
    for (int key = 0; key < keys; key++) {
      long second = ApexWire.transactionKey(key, 1, 2, keys);
      boolean spans = groupOf(placement, key) != groupOf(placement, second);
      firstKeys.set(key, spans == spansPartitions);
    }
  }

  static byte[] bytes(long key) {
    return ByteBuffer.allocate(Load.KEY_BYTES).putLong(key).array();
  }

  static long groupOf(Placement placement, long key) {
    return placement.groupOf(ByteBuffer.wrap(bytes(key)), 0, Load.KEY_BYTES);
  }

  @Override
  public InetSocketAddress address(int index) throws IOException {
    return routed.address(index);
  }

  @Override
  public IntPredicate keys(int index) {
    return filters.computeIfAbsent(routed.keys(index), led -> led.and(firstKeys::get));
  }

  @Override
  public Wire wire(Load load) {
    return new ApexWire(load, false, false, 2);
  }

  @Override
  public List<Server> servers() {
    return routed.servers();
  }
}
