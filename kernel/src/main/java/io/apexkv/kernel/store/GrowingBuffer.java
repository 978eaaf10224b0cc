package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Bytes;
import java.nio.ByteBuffer;

/** Bytes on the heap, to whose end more are added. */
public final class GrowingBuffer {
  /** One long item must not keep its room for ever. */
  private static final int KEPT_BYTES = 32 << 10;

  private final int keptBytes;
  private ByteBuffer buffer = ByteBuffer.allocate(0);

  public GrowingBuffer() {
    this(KEPT_BYTES);
  }

  /** One that keeps its room up to so many bytes. */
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

  /** Adds so many arbitrary bytes; returns where they begin. */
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
