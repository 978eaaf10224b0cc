package io.apexkv.kernel.map;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Writes the numbers, texts and rows of {@code docs/reference/map-format.md}. */
public final class FieldWriter {

  private byte[] bytes = new byte[32];
  private int length;

  /** Writes 64 bits without a sign: seven in each byte, the lowest first. */
  public FieldWriter number(long value) {
    makeRoom(10);
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      bytes[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[length++] = (byte) rest;
    return this;
  }

  /** Writes a number at the end of a row, unless it is 0. */
  FieldWriter lastNumber(long value) {
    return value == 0 ? this : number(value);
  }

  public FieldWriter text(String text) {
    byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
    return withLength(encoded, encoded.length);
  }

  /** Writes each character as one byte. */
  public FieldWriter bytes(String characters) {
    return withLength(characters.getBytes(StandardCharsets.ISO_8859_1), characters.length());
  }

  /** Writes the fields of another writer as one field. */
  public FieldWriter row(FieldWriter fields) {
    return withLength(fields.bytes, fields.length);
  }

  public ByteBuffer toBuffer() {
    return ByteBuffer.wrap(Arrays.copyOf(bytes, length));
  }

  private FieldWriter withLength(byte[] source, int count) {
    number(count);
    makeRoom(count);
    System.arraycopy(source, 0, bytes, length, count);
    length += count;
    return this;
  }

  private void makeRoom(int count) {
    if (length + count > bytes.length) {
      bytes = Arrays.copyOf(bytes, 2 * (length + count));
    }
  }
}
