package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Bytes;
import java.nio.ByteBuffer;

/** A mutable, reusable view of a byte range in a buffer. */
public final class ByteRange {

  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private ByteBuffer buffer = NOTHING;
  private int offset;
  private int length;

  /** Creates an empty range. */
  public ByteRange() {}

  public ByteRange set(ByteBuffer newBuffer, int newOffset, int newLength) {
    buffer = newBuffer;
    offset = newOffset;
    length = newLength;
    return this;
  }

  /** Points at a string with a u32 length prefix; false if it extends past {@code end}. */
  boolean setString(ByteBuffer source, int at, int end) {
    int maxBytes = end - at - Integer.BYTES;
    int bytes = maxBytes < 0 ? -1 : source.getInt(at);
    set(source, at + Integer.BYTES, bytes);
    return bytes >= 0 && bytes <= maxBytes;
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

  /** The exclusive end offset. */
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

  /** Copies the bytes into a new array. */
  public byte[] toArray() {
    byte[] bytes = new byte[length];
    buffer.get(offset, bytes);
    return bytes;
  }
}
