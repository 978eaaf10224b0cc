package io.apexkv.kernel.backup.client;

import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Buffers the payload of a rewritten snapshot, and computes its header. */
final class SnapshotOutput {
  private final Consumer<ByteBuffer> sink;
  private final ByteBuffer buffer;
  private final Crc crc = new Crc().begin();
  private long items;
  private long itemBytes;
  private long digestChange;

  SnapshotOutput(Consumer<ByteBuffer> sink, int bufferBytes) {
    this.sink = sink;
    buffer = ByteBuffer.allocate(bufferBytes);
  }

  /** Writes an item of the original snapshot. */
  void keep(ValueRef item) {
    items++;
    itemBytes += item.itemBytes();
    write(item.buffer(), item.item(), item.itemBytes());
  }

  /** Leaves out an item of the original snapshot. */
  void drop(ValueRef item) {
    digestChange -= Items.digest(item.buffer(), item.item());
  }

  /** Writes an item that the original snapshot lacks. */
  void add(ValueRef item) {
    digestChange += Items.digest(item.buffer(), item.item());
    keep(item);
  }

  /** Writes bytes that count as no item, such as sessions. */
  void write(ByteBuffer source, int offset, int length) {
    crc.add(source, offset, length);
    if (length > buffer.remaining()) {
      sink.accept(buffer.flip());
      buffer.clear();
    }
    if (length > buffer.remaining()) {
      sink.accept(source.slice(offset, length));
    } else {
      buffer.put(source.slice(offset, length));
    }
  }

  /** Flushes the buffer, and returns the header of what was written. */
  SnapshotHeader finish(SnapshotHeader original) {
    sink.accept(buffer.flip());
    return original.withItems(items, itemBytes, digestChange, crc.value());
  }
}
