package io.apexkv.kernel.store.table;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.store.GrowingBuffer;
import java.nio.ByteBuffer;

/** Collects an {@link IndexBlock}. */
final class IndexWriter {
  private final GrowingBuffer entries = new GrowingBuffer();
  private final GrowingBuffer keys = new GrowingBuffer();
  private int count;

  /** A block with this key begins. */
  void open(ByteBuffer key, int offset, int length) {
    keys.add(key, offset, length);
    count++;
  }

  /** It has ended. */
  void close(int offset, int bytes) {
    entries.addInt(keys.length());
    entries.addInt(offset);
    entries.addInt(bytes);
  }

  int count() {
    return count;
  }

  /** Without a filter. */
  int bytes() {
    return IndexBlock.HEAD_BYTES + count * IndexBlock.ENTRY_BYTES + keys.length();
  }

  /** Writes the index with a filter of so many hashes, and begins a new one. */
  void moveTo(GrowingBuffer out, long[] hashes, int hashCount) {
    int filterBytes = KeyFilter.bytes(hashCount);
    out.addInt(count);
    out.addInt(filterBytes);
    out.add(entries.buffer(), 0, entries.length());
    out.add(keys.buffer(), 0, keys.length());
    int filter = out.extend(filterBytes);
    Bytes.zero(out.buffer(), filter, filterBytes);
    for (int i = 0; i < hashCount; i++) {
      KeyFilter.add(out.buffer(), filter, filterBytes, hashes[i]);
    }
    entries.clear();
    keys.clear();
    count = 0;
  }
}
