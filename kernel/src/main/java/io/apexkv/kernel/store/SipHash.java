package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Streams;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * SipHash-1-3: a 64-bit hash with a secret key of 128 bits (Aumasson and Bernstein, <i>SipHash: a
 * fast short-input PRF</i>, INDOCRYPT 2012).
 *
 * <p>Clients choose the keys that a table stores. If they could tell which ones collide, a few
 * thousand of them would make every operation slow. Whoever does not know the secret can't tell:
 * the best known attacks on SipHash are no better than guessing. One round for each word and three
 * at the end are its authors' choice for hash tables, whose hashes nobody sees; Rust, Python and
 * Ruby hash strings so. Faster hashes that multiply (wyhash, for example) are no replacement: some
 * keys cancel the seed out, and then collide whatever it is.
 *
 * <p>Words are read in little-endian order, as in the published test vectors.
 */
public final class SipHash implements KeyHash {

  private static final VarHandle LITTLE_ENDIAN_LONG =
      MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** What the state begins with, before the key is mixed in: "somepseudorandomlygeneratedbytes". */
  private static final long[] START = {
    0x736f6d6570736575L, 0x646f72616e646f6dL, 0x6c7967656e657261L, 0x7465646279746573L
  };

  private final long start0;
  private final long start1;
  private final long start2;
  private final long start3;

  /** The hash with a key: its first and its last eight bytes, read in little-endian order. */
  SipHash(long key0, long key1) {
    start0 = START[0] ^ key0;
    start1 = START[1] ^ key1;
    start2 = START[2] ^ key0;
    start3 = START[3] ^ key1;
  }

  /** The hash with a key that is drawn from a secret. */
  public static SipHash of(long secret) {
    return new SipHash(Streams.draw(secret, 0, 0, 0, 0), Streams.draw(secret, 0, 1, 0, 0));
  }

  @Override
  public long of(ByteBuffer key, int offset, int length) {
    long v0 = start0;
    long v1 = start1;
    long v2 = start2;
    long v3 = start3;
    int rest = offset + (length & -Long.BYTES);
    for (int at = offset; at <= rest; at += Long.BYTES) {
      long word = at < rest ? word(key, at) : lastWord(key, offset, length);
      v3 ^= word;
      // A round: here one for each word, and below three at the end.
      v0 += v1;
      v2 += v3;
      v1 = Long.rotateLeft(v1, 13) ^ v0;
      v3 = Long.rotateLeft(v3, 16) ^ v2;
      v0 = Long.rotateLeft(v0, 32);
      v2 += v1;
      v0 += v3;
      v1 = Long.rotateLeft(v1, 17) ^ v2;
      v3 = Long.rotateLeft(v3, 21) ^ v0;
      v2 = Long.rotateLeft(v2, 32);
      v0 ^= word;
    }
    v2 ^= 0xFF;
    for (int round = 0; round < 3; round++) {
      v0 += v1;
      v2 += v3;
      v1 = Long.rotateLeft(v1, 13) ^ v0;
      v3 = Long.rotateLeft(v3, 16) ^ v2;
      v0 = Long.rotateLeft(v0, 32);
      v2 += v1;
      v0 += v3;
      v1 = Long.rotateLeft(v1, 17) ^ v2;
      v3 = Long.rotateLeft(v3, 21) ^ v0;
      v2 = Long.rotateLeft(v2, 32);
    }
    return v0 ^ v1 ^ v2 ^ v3;
  }

  private static long word(ByteBuffer key, int offset) {
    return (long) LITTLE_ENDIAN_LONG.get(key, offset);
  }

  /** The bytes that fill no word, up to seven, and the length's lowest byte above them. */
  private static long lastWord(ByteBuffer key, int offset, int length) {
    long top = (long) length << 56;
    int bits = (length & (Long.BYTES - 1)) * Byte.SIZE;
    if (bits == 0) {
      return top;
    }
    if (length > Long.BYTES) {
      // One read that begins in the word before.
      return top | word(key, offset + length - Long.BYTES) >>> (Long.SIZE - bits);
    }
    long word = 0;
    for (int i = offset + length - 1; i >= offset; i--) {
      word = word << Byte.SIZE | (key.get(i) & 0xFF);
    }
    return top | word;
  }
}
