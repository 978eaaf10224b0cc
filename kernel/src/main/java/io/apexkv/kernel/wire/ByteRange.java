package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Bytes;
import java.nio.ByteBuffer;

/** Points at some bytes of a buffer. One instance is used again and again. */
public final class ByteRange {

  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private ByteBuffer buffer = NOTHING;
  private int offset;
  private int length;

  /** An empty one. */
  public ByteRange() {}

  public ByteRange set(ByteBuffer newBuffer, int newOffset, int newLength) {
    buffer = newBuffer;
    offset = newOffset;
    length = newLength;
    return this;
  }

  /** Points at the bytes behind a length u32; false if they do not end by {@code end}. */
  boolean setString(ByteBuffer source, int at, int end) {
    int room = end - at - Integer.BYTES;
    int bytes = room < 0 ? -1 : source.getInt(at);
    set(source, at + Integer.BYTES, bytes);
    return bytes >= 0 && bytes <= room;
  }

  public ByteBuffer buffer() {
    return buffer;
  }

  public int offset() {
    return offset;
  }

  public int length() {
    return length;
  }

  /** The offset behind its last byte. */
  public int end() {
    return offset + length;
  }

  public boolean isEmpty() {
    return length == 0;
  }

  /** As {@link Bytes#compare}. */
  public int compare(ByteRange other) {
    return Bytes.compare(buffer, offset, length, other.buffer, other.offset, other.length);
  }

  /** A copy. */
  public byte[] toArray() {
    byte[] bytes = new byte[length];
    buffer.get(offset, bytes);
    return bytes;
  }
}
