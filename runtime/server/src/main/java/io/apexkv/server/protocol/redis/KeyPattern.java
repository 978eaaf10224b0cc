package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.Limits;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;

/**
 * A pattern of KEYS and SCAN, with Redis' rules: {@code * ? [a-c] [^x] \x}.
 *
 * <p>The bytes before the first wildcard are its {@linkplain #prefix prefix}. The rest is an
 * automaton whose states are bits (shift-and; Baeza-Yates and Gonnet, 1992). So a match takes time
 * in proportion to the key's length, whatever the pattern is.
 */
final class KeyPattern {

  /** Most bytes of a key that the pattern describes behind its prefix, without those of stars. */
  static final int MOST_STEPS = 255;

  private static final int BYTE_VALUES = 256;

  private final byte[] prefix;
  private final int words;

  /** Bit s of a byte's row: this byte leads from state s - 1 to state s. */
  private final long[] leads;

  /** Bit s: a star lets state s stay. */
  private final long[] stays;

  private final long[] states;
  private int steps;

  private KeyPattern(byte[] prefix, byte[] pattern, int rest) {
    this.prefix = prefix;
    words = Math.min(pattern.length - rest, MOST_STEPS) / Long.SIZE + 1;
    leads = new long[BYTE_VALUES * words];
    stays = new long[words];
    states = new long[words];
    int at = rest;
    while (at < pattern.length) {
      if (pattern[at] == '*') {
        stays[steps / Long.SIZE] |= 1L << (steps % Long.SIZE);
        at++;
      } else {
        BitSet bytes = new BitSet(BYTE_VALUES);
        at = readStep(pattern, at, bytes);
        addStep(bytes);
      }
    }
  }

  /**
   * The pattern in a word.
   *
   * @throws RedisError if it is too long
   */
  static KeyPattern of(RedisWords words, int word) {
    if (words.length(word) > Limits.MAX_KEY_BYTES) {
      throw tooLong();
    }
    byte[] pattern = words.bytes(word);
    ByteArrayOutputStream prefix = new ByteArrayOutputStream();
    int at = 0;
    while (at < pattern.length && "*?[".indexOf(pattern[at]) < 0) {
      at += pattern[at] == '\\' && at + 1 < pattern.length ? 1 : 0;
      prefix.write(pattern[at++]);
    }
    return new KeyPattern(prefix.toByteArray(), pattern, at);
  }

  /** The pattern of all keys that begin with these bytes. */
  static KeyPattern beginningWith(byte[] prefix) {
    return new KeyPattern(prefix, new byte[] {'*'}, 0);
  }

  private static RedisError tooLong() {
    return RedisError.failed(
        "a pattern has at most 4096 bytes, and 255 characters from its first wildcard on");
  }

  /** Reads what describes one byte of a key, and returns where the pattern goes on. */
  private static int readStep(byte[] pattern, int from, BitSet bytes) {
    if (pattern[from] == '?') {
      bytes.set(0, BYTE_VALUES);
      return from + 1;
    }
    if (pattern[from] == '[') {
      return readClass(pattern, from + 1, bytes);
    }
    int at = pattern[from] == '\\' && from + 1 < pattern.length ? from + 1 : from;
    bytes.set(pattern[at] & 0xFF);
    return at + 1;
  }

  /** As in Redis, the end of the pattern also ends a class. */
  private static int readClass(byte[] pattern, int from, BitSet bytes) {
    boolean isNegated = from < pattern.length && pattern[from] == '^';
    int at = isNegated ? from + 1 : from;
    for (; at < pattern.length && pattern[at] != ']'; at++) {
      int first = pattern[at] & 0xFF;
      if (first == '\\' && at + 1 < pattern.length) {
        bytes.set(pattern[++at] & 0xFF);
      } else if (at + 2 < pattern.length && pattern[at + 1] == '-') {
        at += 2;
        int last = pattern[at] & 0xFF;
        bytes.set(Math.min(first, last), Math.max(first, last) + 1);
      } else {
        bytes.set(first);
      }
    }
    if (isNegated) {
      bytes.flip(0, BYTE_VALUES);
    }
    return at + 1;
  }

  private void addStep(BitSet bytes) {
    if (++steps > MOST_STEPS) {
      throw tooLong();
    }
    for (int each = bytes.nextSetBit(0); each >= 0; each = bytes.nextSetBit(each + 1)) {
      leads[each * words + steps / Long.SIZE] |= 1L << (steps % Long.SIZE);
    }
  }

  /** What all matching keys begin with; not to be changed. */
  byte[] prefix() {
    return prefix;
  }

  /** About the heap that it takes. */
  int heapBytes() {
    return prefix.length + Long.BYTES * leads.length;
  }

  boolean matches(ByteBuffer key, int offset, int length) {
    for (int i = 0; i < prefix.length; i++) {
      if (i == length || key.get(offset + i) != prefix[i]) {
        return false;
      }
    }
    Arrays.fill(states, 0);
    states[0] = 1;
    for (int i = prefix.length; i < length; i++) {
      int row = (key.get(offset + i) & 0xFF) * words;
      long carry = 0;
      for (int word = 0; word < words; word++) {
        long before = states[word];
        states[word] = ((before << 1 | carry) & leads[row + word]) | (before & stays[word]);
        carry = before >>> (Long.SIZE - 1);
      }
    }
    return (states[steps / Long.SIZE] >>> (steps % Long.SIZE) & 1) != 0;
  }
}
