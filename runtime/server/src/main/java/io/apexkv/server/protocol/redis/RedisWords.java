package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A command's name (word 0) and its arguments, as ranges of one buffer. */
final class RedisWords {

  /** What the objects of a {@link #copy} take, with a margin. */
  private static final int OBJECT_BYTES = 160;

  private ByteBuffer buffer = ByteBuffer.allocate(0);

  /** Offset and length of each word. */
  private int[] ranges = new int[0];

  private int count;

  /** One word, in an array that nobody changes. */
  static RedisWords of(byte[] word) {
    RedisWords one = new RedisWords();
    one.begin(ByteBuffer.wrap(word));
    one.add(0, word.length);
    return one;
  }

  /** One word: a copy of all that a buffer has. */
  static RedisWords copyOf(ByteBuffer word) {
    byte[] bytes = new byte[word.capacity()];
    word.get(0, bytes);
    return of(bytes);
  }

  /** Forgets all words. The next ones are in this buffer. */
  void begin(ByteBuffer source) {
    buffer = source;
    count = 0;
  }

  void add(int offset, int length) {
    if (2 * count == ranges.length) {
      ranges = Arrays.copyOf(ranges, Math.max(2, 2 * ranges.length));
    }
    ranges[2 * count] = offset;
    ranges[2 * count + 1] = length;
    count++;
  }

  /** Takes the strings of an array that a {@link CommandFramer} has accepted. */
  void splitArray(ByteBuffer source, int offset, int length) {
    begin(source);
    int at = offset;
    while (source.get(at) != '\n') {
      at++;
    }
    at++;
    while (at < offset + length) {
      int bytes = 0;
      for (at++; source.get(at) != '\r'; at++) {
        bytes = 10 * bytes + source.get(at) - '0';
      }
      add(at + 2, bytes);
      at += 2 + bytes + 2;
    }
  }

  /** Bytes of heap that {@link #copy} takes, at most. */
  int copyBytes() {
    return OBJECT_BYTES + 2 * Integer.BYTES * count + wordBytes();
  }

  private int wordBytes() {
    int bytes = 0;
    for (int i = 0; i < count; i++) {
      bytes += length(i);
    }
    return bytes;
  }

  /** The same words in a buffer of their own. */
  RedisWords copy() {
    RedisWords copy = new RedisWords();
    copy.begin(ByteBuffer.allocate(wordBytes()));
    copy.ranges = new int[2 * count];
    int at = 0;
    for (int i = 0; i < count; i++) {
      Bytes.copy(buffer, offset(i), copy.buffer, at, length(i));
      copy.add(at, length(i));
      at += length(i);
    }
    return copy;
  }

  int count() {
    return count;
  }

  ByteBuffer buffer() {
    return buffer;
  }

  int offset(int word) {
    return ranges[2 * word];
  }

  int length(int word) {
    return ranges[2 * word + 1];
  }

  /** Whether a word is this one, which is in capitals, in any case. */
  boolean is(int word, String capitals) {
    if (length(word) != capitals.length()) {
      return false;
    }
    for (int i = 0; i < capitals.length(); i++) {
      int each = buffer.get(offset(word) + i);
      if ((each >= 'a' && each <= 'z' ? each - 'a' + 'A' : each) != capitals.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /** Whether a word has the same bytes as one of another command. */
  boolean isSame(int word, RedisWords other, int otherWord) {
    return length(word) == other.length(otherWord)
        && Bytes.equal(buffer, offset(word), other.buffer, other.offset(otherWord), length(word));
  }

  /** A view of a word, which equals the views of the same bytes. */
  ByteBuffer slice(int word) {
    return buffer.slice(offset(word), length(word));
  }

  /** Writes a word's length and its bytes at an offset; returns the offset behind them. */
  int putString(int word, ByteBuffer target, int at) {
    target.putInt(at, length(word));
    Bytes.copy(buffer, offset(word), target, at + Integer.BYTES, length(word));
    return at + Integer.BYTES + length(word);
  }

  byte[] bytes(int word) {
    byte[] bytes = new byte[length(word)];
    buffer.get(offset(word), bytes);
    return bytes;
  }

  /** The first bytes of a word, one character for each. */
  String text(int word, int mostBytes) {
    byte[] bytes = new byte[Math.min(length(word), mostBytes)];
    buffer.get(offset(word), bytes);
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /**
   * A word as a number of 64 bits.
   *
   * @throws RedisError unless it has the number's shortest form, as Redis demands
   */
  long number(int word) {
    int end = offset(word) + length(word);
    boolean isNegative = length(word) > 1 && buffer.get(offset(word)) == '-';
    int first = isNegative ? offset(word) + 1 : offset(word);
    if (first == end || (buffer.get(first) == '0' && length(word) > 1)) {
      throw notANumber();
    }
    long negated = 0; // the lowest number has no positive twin
    for (int at = first; at < end; at++) {
      int digit = buffer.get(at) - '0';
      if (digit < 0 || digit > 9 || negated < (Long.MIN_VALUE + digit) / 10) {
        throw notANumber();
      }
      negated = 10 * negated - digit;
    }
    if (!isNegative && negated == Long.MIN_VALUE) {
      throw notANumber();
    }
    return isNegative ? negated : -negated;
  }

  static RedisError notANumber() {
    return RedisError.failed("value is not an integer or out of range");
  }
}
