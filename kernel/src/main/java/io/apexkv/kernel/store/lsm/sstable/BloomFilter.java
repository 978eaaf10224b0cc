package io.apexkv.kernel.store.lsm.sstable;

import io.apexkv.kernel.base.Bytes;
import java.nio.ByteBuffer;

/**
 * A Bloom filter with ten bits per key, and a false positive rate of about 1%. It uses double
 * hashing (Kirsch and Mitzenmacher, <i>Less Hashing, Same Performance</i>, 2006).
 */
public final class BloomFilter {
  /** Equal on all servers, because they exchange tables. */
  private static final long SEED = 0x4170_6578_4B56_0004L;

  private static final int BITS_PER_KEY = 10;
  private static final int PROBES = 6;

  private BloomFilter() {}

  public static long hash(ByteBuffer key, int offset, int length) {
    return Bytes.hash64(key, offset, length, SEED);
  }

  static int bytes(int keys) {
    return Math.ceilDiv(keys * BITS_PER_KEY, Byte.SIZE);
  }

  static void add(ByteBuffer buffer, int filter, int bytes, long hash) {
    for (int probe = 0; probe < PROBES; probe++) {
      int bit = bit(hash, probe, bytes);
      int at = filter + bit / Byte.SIZE;
      buffer.put(at, (byte) (buffer.get(at) | (1 << (bit % Byte.SIZE))));
    }
  }

  static boolean mayContain(ByteBuffer buffer, int filter, int bytes, long hash) {
    for (int probe = 0; probe < PROBES; probe++) {
      int bit = bit(hash, probe, bytes);
      if ((buffer.get(filter + bit / Byte.SIZE) & (1 << (bit % Byte.SIZE))) == 0) {
        return false;
      }
    }
    return true;
  }

  private static int bit(long hash, int probe, int bytes) {
    long mixed = (hash + probe * (hash >>> Integer.SIZE)) & 0xFFFF_FFFFL;
    return (int) ((mixed * bytes * Byte.SIZE) >>> Integer.SIZE);
  }
}
