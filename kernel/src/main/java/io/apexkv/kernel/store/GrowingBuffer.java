package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Bytes;
import java.nio.ByteBuffer;

/** A growable byte buffer on the heap. */
public final class GrowingBuffer {
  /** {@link #clear} drops a larger buffer, so that one large item does not hold memory for ever. */
  private static final int KEPT_BYTES = 32 << 10;

  private final int keptBytes;
  private ByteBuffer buffer = ByteBuffer.allocate(0);

  public GrowingBuffer() {
    this(KEPT_BYTES);
  }

  /** A buffer that keeps up to this capacity when it is cleared. */
  public GrowingBuffer(int keptBytes) {
    this.keptBytes = keptBytes;
  }

  /** Has the bytes from 0 to its position; valid until more are added. */
  public ByteBuffer buffer() {
    return buffer;
  }

  public int length() {
    return buffer.position();
  }

  /** Appends uninitialized bytes; returns their offset. */
  public int extend(int bytes) {
    int at = buffer.position();
    if (bytes > buffer.remaining()) {
      int capacity = Math.max(at + bytes, Math.max(256, 2 * at));
      buffer = ByteBuffer.allocate(capacity).put(0, buffer, 0, at);
    }
    buffer.position(at + bytes);
    return at;
  }

  public void add(ByteBuffer source, int offset, int bytes) {
    int at = extend(bytes);
    Bytes.copy(source, offset, buffer, at, bytes);
  }

  public void add(ValueRef item) {
    add(item.buffer(), item.item(), item.itemBytes());
  }

  /** Adds an item without its value. Its {@code created} field is 1 if it is renewable, else 0. */
  public void addWithoutValue(ValueRef item) {
    int keyBytes = Items.bytes(item.keyLength(), 0);
    int at = length();
    add(item.buffer(), item.item(), keyBytes);
    add(item.buffer(), item.offset() + item.length(), item.itemBytes() - keyBytes - item.length());
    Items.dropValue(buffer, at);
    Items.setHistory(buffer, at, item.isRenewable() ? 1 : 0, item.changed());
  }

  /** Adds an item, {@linkplain ValueRef#isTruncated truncated} if that makes it shorter. */
  public void addTruncated(ValueRef item) {
    if (item.length() <= Items.TRUNCATED_VALUE_BYTES) {
      add(item);
    } else {
      addTruncatedHead(item);
      add(item.buffer(), item.offset() + item.length(), item.trailerBytes());
    }
  }

  /** Adds a truncated item without its trailer. Reads no further than the value's prefix. */
  public void addTruncatedHead(ValueRef item) {
    int at = length();
    add(item.buffer(), item.item(), Items.bytes(item.keyLength(), Items.VALUE_PREFIX_BYTES));
    extend(Integer.BYTES);
    Items.truncate(buffer, at);
  }

  /** Replaces the contents. */
  public void set(ByteBuffer source, int offset, int bytes) {
    clear();
    add(source, offset, bytes);
  }

  public void addInt(int value) {
    int at = extend(Integer.BYTES);
    buffer.putInt(at, value);
  }

  public void removeFirst(int bytes) {
    Bytes.copy(buffer, bytes, buffer, 0, length() - bytes);
    buffer.position(length() - bytes);
  }

  public void clear() {
    buffer = buffer.capacity() > keptBytes ? ByteBuffer.allocate(0) : buffer.clear();
  }
}
