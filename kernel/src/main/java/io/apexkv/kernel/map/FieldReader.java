package io.apexkv.kernel.map;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Reads what a {@link FieldWriter} wrote. Each method throws {@link Malformed} at other bytes. */
public final class FieldReader {

  /** The bytes are not what the format says. It never leaves a codec. */
  public static final class Malformed extends RuntimeException {
    private static final long serialVersionUID = 1;

    Malformed() {
      super(null, null, false, false);
    }
  }

  private final ByteBuffer buffer;
  private final int end;
  private int at;

  public FieldReader(ByteBuffer buffer, int offset, int length) {
    require(offset >= 0 && length >= 0 && length <= buffer.limit() - offset);
    this.buffer = buffer;
    this.at = offset;
    this.end = offset + length;
  }

  public static void require(boolean isWellFormed) {
    if (!isWellFormed) {
      throw new Malformed();
    }
  }

  public boolean hasMore() {
    return at < end;
  }

  /** Reads a number that may use all 64 bits. */
  public long bits() {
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

  public int intUpTo(int most) {
    return (int) longUpTo(most);
  }

  /** Reads a number, or 0 if the row ends before it. */
  int optionalInt() {
    return hasMore() ? intUpTo(Integer.MAX_VALUE) : 0;
  }

  public String text() {
    return text(StandardCharsets.UTF_8);
  }

  /** Reads any bytes, each as one character. */
  public String bytes() {
    return text(StandardCharsets.ISO_8859_1);
  }

  private String text(Charset charset) {
    FieldReader field = row();
    byte[] bytes = new byte[field.end - field.at];
    buffer.get(field.at, bytes);
    return new String(bytes, charset);
  }

  /** A reader of the next row. This reader goes on behind it, however much of it is read. */
  public FieldReader row() {
    int length = intUpTo(Integer.MAX_VALUE);
    require(length <= end - at);
    at += length;
    return new FieldReader(buffer, at - length, length);
  }
}
