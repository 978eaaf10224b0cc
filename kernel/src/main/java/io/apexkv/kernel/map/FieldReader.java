package io.apexkv.kernel.map;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Reads what a {@link FieldWriter} wrote. Each method throws {@link Malformed} at other bytes. */
final class FieldReader {

  /** The bytes are not what the format says. It never leaves {@link MapCodec}. */
  static final class Malformed extends RuntimeException {
    private static final long serialVersionUID = 1;

    Malformed() {
      super(null, null, false, false);
    }
  }

  private final ByteBuffer buffer;
  private final int end;
  private int at;

  FieldReader(ByteBuffer buffer, int offset, int length) {
    require(offset >= 0 && length >= 0 && length <= buffer.limit() - offset);
    this.buffer = buffer;
    this.at = offset;
    this.end = offset + length;
  }

  static void require(boolean isWellFormed) {
    if (!isWellFormed) {
      throw new Malformed();
    }
  }

  boolean hasMore() {
    return at < end;
  }

  /** Reads a number that may use all 64 bits. */
  long bits() {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      require(hasMore());
      int next = buffer.get(at++) & 0xFF;
      require(shift < 63 || next <= 1);
      value |= (long) (next & 0x7F) << shift;
      if (next < 0x80) {
        return value;
      }
    }
  }

  long longUpTo(long most) {
    long value = bits();
    require(value >= 0 && value <= most);
    return value;
  }

  int intUpTo(int most) {
    return (int) longUpTo(most);
  }

  /** Reads a number, or 0 if the row ends before it. */
  int optionalInt() {
    return hasMore() ? intUpTo(Integer.MAX_VALUE) : 0;
  }

  String text() {
    FieldReader field = row();
    byte[] bytes = new byte[field.end - field.at];
    buffer.get(field.at, bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /** A reader of the next row. This reader goes on behind it, however much of it is read. */
  FieldReader row() {
    int length = intUpTo(Integer.MAX_VALUE);
    require(length <= end - at);
    at += length;
    return new FieldReader(buffer, at - length, length);
  }
}
