package io.apexkv.kernel.state;

import java.nio.ByteBuffer;

/**
 * Signed numbers of 64 bits as decimal text, in their one shortest form: {@code -12}, {@code 0}.
 */
final class Decimal {

  /** Bytes of the longest number. */
  static final int MOST_BYTES = 20;

  private Decimal() {}

  /** Whether a range is such a number. */
  static boolean isValid(ByteBuffer buffer, int offset, int length) {
    if (length == 0 || length > MOST_BYTES) {
      return false;
    }
    long number = parse(buffer, offset, length);
    if (length(number) != length) {
      return false;
    }
    for (int i = 0; i < length; i++) {
      if (buffer.get(offset + i) != character(number, length, i)) {
        return false;
      }
    }
    return true;
  }

  /** The number in a range that is not empty; any number if the range is not valid. */
  static long parse(ByteBuffer buffer, int offset, int length) {
    boolean isNegative = buffer.get(offset) == '-';
    long number = 0;
    for (int i = isNegative ? 1 : 0; i < length; i++) {
      number = 10 * number + (buffer.get(offset + i) - '0');
    }
    return isNegative ? -number : number;
  }

  /** Bytes of a number's text. */
  static int length(long number) {
    int length = number < 0 ? 2 : 1;
    for (long rest = number / 10; rest != 0; rest /= 10) {
      length++;
    }
    return length;
  }

  /** Writes a number's text. */
  static void write(long number, ByteBuffer buffer, int offset) {
    int length = length(number);
    for (int i = 0; i < length; i++) {
      buffer.put(offset + i, character(number, length, i));
    }
  }

  private static byte character(long number, int length, int place) {
    if (place == 0 && number < 0) {
      return '-';
    }
    long rest = number;
    for (int i = place + 1; i < length; i++) {
      rest /= 10;
    }
    return (byte) ('0' + Math.abs(rest % 10));
  }
}
