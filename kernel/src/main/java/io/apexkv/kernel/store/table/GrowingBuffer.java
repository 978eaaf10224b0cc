package io.apexkv.kernel.store.table;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/** Bytes on the heap, to whose end more are added. */
final class GrowingBuffer {
  /** One long item must not keep its room for ever. */
  private static final int KEPT_BYTES = 32 << 10;

  private ByteBuffer buffer = ByteBuffer.allocate(0);

  /** Has the bytes from 0 to its position; valid until more are added. */
  ByteBuffer buffer() {
    return buffer;
  }

  int length() {
    return buffer.position();
  }

  /** Adds so many arbitrary bytes; returns where they begin. */
  int extend(int bytes) {
    int at = buffer.position();
    if (bytes > buffer.remaining()) {
      int capacity = Math.max(at + bytes, Math.max(256, 2 * at));
      buffer = ByteBuffer.allocate(capacity).put(0, buffer, 0, at);
    }
    buffer.position(at + bytes);
    return at;
  }

  void add(ByteBuffer source, int offset, int bytes) {
    int at = extend(bytes);
    Bytes.copy(source, offset, buffer, at, bytes);
  }

  void add(ValueRef item) {
    add(item.buffer(), item.item(), item.itemBytes());
  }

  void addInt(int value) {
    int at = extend(Integer.BYTES);
    buffer.putInt(at, value);
  }

  void removeFirst(int bytes) {
    Bytes.copy(buffer, bytes, buffer, 0, length() - bytes);
    buffer.position(length() - bytes);
  }

  void clear() {
    buffer = buffer.capacity() > KEPT_BYTES ? ByteBuffer.allocate(0) : buffer.clear();
  }
}
