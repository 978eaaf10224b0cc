package io.apexkv.kernel.store.lsm.sstable;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.store.GrowingBuffer;
import java.nio.ByteBuffer;

/** Builds an {@link IndexBlock} with its Bloom filter. */
final class IndexBlockBuilder {
  private final GrowingBuffer entries = new GrowingBuffer();
  private final GrowingBuffer keys = new GrowingBuffer();
  private int count;

  /** Starts the entry of a block with this separator key. */
  void open(ByteBuffer key, int offset, int length) {
    keys.add(key, offset, length);
    count++;
  }

  /** Completes the entry with the block's location. */
  void close(int offset, int bytes) {
    entries.addInt(keys.length());
    entries.addInt(offset);
    entries.addInt(bytes);
  }

  int count() {
    return count;
  }

  /** The encoded size, without the filter. */
  int bytes() {
    return IndexBlock.HEADER_BYTES + count * IndexBlock.ENTRY_BYTES + keys.length();
  }

  /** Writes the index and a filter of the hashes, and resets the builder. */
  void moveTo(GrowingBuffer out, long[] hashes, int hashCount) {
    int filterBytes = BloomFilter.bytes(hashCount);
    out.addInt(count);
    out.addInt(filterBytes);
    out.add(entries.buffer(), 0, entries.length());
    out.add(keys.buffer(), 0, keys.length());
    int filter = out.extend(filterBytes);
    Bytes.zero(out.buffer(), filter, filterBytes);
    for (int i = 0; i < hashCount; i++) {
      BloomFilter.add(out.buffer(), filter, filterBytes, hashes[i]);
    }
    entries.clear();
    keys.clear();
    count = 0;
  }
}
