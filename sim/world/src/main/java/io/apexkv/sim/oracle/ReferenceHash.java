package io.apexkv.sim.oracle;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The checks' own implementation of the wyhash in stored digests. If they used the kernel's, a
 * change of the hash would pass although it breaks existing files.
 */
final class ReferenceHash {
  private static final long[] SECRETS = {
    0x2d358dccaa6c78a5L, 0x8bb84b93962eacc9L, 0x4b33a62ed433d4a3L, 0x4d5a2da51de1aa47L
  };

  private ReferenceHash() {}

  /** The hash of at least four bytes. */
  static long of(ByteBuffer buffer, int offset, int length, long seed) {
    ByteBuffer in = buffer.slice(offset, length).order(ByteOrder.LITTLE_ENDIAN);
    long[] lanes = new long[3];
    Arrays.fill(lanes, seed ^ mix(seed ^ SECRETS[0], SECRETS[1]));
    while (in.remaining() >= 48) {
      for (int lane = 0; lane < lanes.length; lane++) {
        lanes[lane] = mix(in.getLong() ^ SECRETS[lane + 1], in.getLong() ^ lanes[lane]);
      }
    }
    long state = lanes[0] ^ lanes[1] ^ lanes[2];
    while (in.remaining() > 16) {
      state = mix(in.getLong() ^ SECRETS[1], in.getLong() ^ state);
    }
    int step = length / 8 * 4;
    long a = SECRETS[1] ^ (length > 16 ? in.getLong(length - 16) : twoInts(in, 0, step));
    long b = state ^ (length > 16 ? in.getLong(length - 8) : twoInts(in, length - 4, -step));
    return mix((a * b) ^ SECRETS[0] ^ length, Math.unsignedMultiplyHigh(a, b) ^ SECRETS[1]);
  }

  private static long twoInts(ByteBuffer in, int first, int step) {
    return (long) in.getInt(first) << 32 | Integer.toUnsignedLong(in.getInt(first + step));
  }

  private static long mix(long a, long b) {
    return (a * b) ^ Math.unsignedMultiplyHigh(a, b);
  }
}
