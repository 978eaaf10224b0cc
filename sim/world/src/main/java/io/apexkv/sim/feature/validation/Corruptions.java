package io.apexkv.sim.feature.validation;

import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.world.Violation;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Consumer;

/** Mutations of encoded bytes that favour boundary values. A result may still be valid. */
final class Corruptions {
  static final String NAME = "decoders";

  /** Most lengths, counts and options are within this many bytes of the start. */
  private static final int HEAD_BYTES = 64;

  private Corruptions() {}

  /** A copy in which one field between {@code from} and {@code to} is overwritten. */
  static byte[] overwrite(byte[] bytes, int from, int to, Prng prng) {
    byte[] copy = bytes.clone();
    int width = 1 << prng.below(4);
    int span = prng.chance(1, 2) ? Math.min(to - from, HEAD_BYTES) : to - from;
    int at = from + ((int) prng.below(span) & -width);
    int end = Math.min(to, at + width);
    switch ((int) prng.below(4)) {
      case 0 -> Arrays.fill(copy, at, end, (byte) 0);
      case 1 -> Arrays.fill(copy, at, end, (byte) 0xFF);
      case 2 -> copy[end - 1] += (byte) (prng.chance(1, 2) ? 1 : -1);
      default -> copy[at] ^= (byte) (1 << prng.below(Byte.SIZE));
    }
    return copy;
  }

  /** A copy that is overwritten, truncated or padded behind its first {@code from} bytes. */
  static byte[] any(byte[] bytes, int from, Prng prng) {
    return from == bytes.length || prng.chance(1, 6)
        ? Arrays.copyOf(bytes, from + (int) prng.below(bytes.length - from + 9L))
        : overwrite(bytes, from, bytes.length, prng);
  }

  /** Runs a decoder. Its buffer has no spare capacity, so a read past the end throws. */
  static void decode(String what, byte[] bytes, Consumer<ByteBuffer> decoder) {
    try {
      decoder.accept(ByteBuffer.wrap(bytes));
    } catch (InvariantViolation halt) {
      throw halt;
    } catch (RuntimeException thrown) {
      String start = HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 2 * HEAD_BYTES));
      throw new Violation(NAME, what + " that begins with " + start + " causes " + thrown, thrown);
    }
  }
}
