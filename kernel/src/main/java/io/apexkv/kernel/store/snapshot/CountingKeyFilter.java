package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A counting Bloom filter of a snapshot's keys, stored in the rest of its header block. The
 * counters wrap around, so the filter is useless until a salvage has removed the readable keys. It
 * then contains exactly the lost keys, whatever the snapshot's size.
 */
final class CountingKeyFilter {

  private static final int BYTES =
      Sectors.payloadCapacity(Sectors.BLOCK_BYTES) - Sectors.PAYLOAD_BYTES;
  private static final int COUNTERS = 2 * BYTES;
  private static final int COUNTER_MASK = 15;
  private static final int PROBES = 10;

  private final byte[] counters = new byte[COUNTERS];

  static long hash(ByteBuffer buffer, int item) {
    return Bytes.hash64(buffer, item + Items.HEADER_BYTES, Items.keyLength(buffer, item), 0);
  }

  private static int counter(long hash, int probe) {
    return (int) (((Mix.mix64(hash + probe) >>> 32) * COUNTERS) >>> 32);
  }

  void clear() {
    Arrays.fill(counters, (byte) 0);
  }

  /** Adds a key, or removes it with a count of -1. */
  void add(long hash, int count) {
    for (int probe = 0; probe < PROBES; probe++) {
      int at = counter(hash, probe);
      counters[at] = (byte) ((counters[at] + count) & COUNTER_MASK);
    }
  }

  /** Whether the filter holds so many keys without overflow, and so has no false negatives. */
  boolean holds(long keys) {
    long sum = 0;
    for (byte counter : counters) {
      sum += counter;
    }
    return sum == keys * PROBES;
  }

  boolean mayContain(long hash) {
    for (int probe = 0; probe < PROBES; probe++) {
      if (counters[counter(hash, probe)] == 0) {
        return false;
      }
    }
    return true;
  }

  void encode(ByteBuffer headerBlock) {
    for (int i = 0; i < BYTES; i++) {
      headerBlock.put(offset(i), (byte) (counters[2 * i] << 4 | counters[2 * i + 1]));
    }
  }

  static CountingKeyFilter decode(ByteBuffer headerBlock) {
    CountingKeyFilter filter = new CountingKeyFilter();
    for (int i = 0; i < BYTES; i++) {
      filter.counters[2 * i] = (byte) ((headerBlock.get(offset(i)) >> 4) & COUNTER_MASK);
      filter.counters[2 * i + 1] = (byte) (headerBlock.get(offset(i)) & COUNTER_MASK);
    }
    return filter;
  }

  private static int offset(int index) {
    return Sectors.SECTOR_BYTES + Sectors.placeOf(index);
  }
}
