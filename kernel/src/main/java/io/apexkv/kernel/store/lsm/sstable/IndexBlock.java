package io.apexkv.kernel.store.lsm.sstable;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.store.KeySpan;
import java.nio.ByteBuffer;

/**
 * Decodes an index block, which maps keys to blocks. The index has two levels, like RocksDB's
 * partitioned index: the top index points to section indexes, and these point to data blocks.
 *
 * <pre>
 *   count u32 · filterBytes u32
 *   for each block: end of its key among the keys u32 · offset u32 · bytes u32
 *   keys · filter
 * </pre>
 *
 * A block's separator key is above all keys of earlier blocks, and at most its own first key.
 */
public final class IndexBlock {
  static final int HEADER_BYTES = 8;
  static final int ENTRY_BYTES = 12;

  private ByteBuffer buffer = KeySpan.OPEN;
  private int entries;
  private int count;
  private int keys;

  public void wrap(ByteBuffer newBuffer, int at) {
    buffer = newBuffer;
    count = buffer.getInt(at);
    entries = at + HEADER_BYTES;
    keys = entries + count * ENTRY_BYTES;
  }

  public int count() {
    return count;
  }

  /** Whether a section may have a key with this {@link BloomFilter#hash}. */
  public boolean mayContain(long hash) {
    return BloomFilter.mayContain(
        buffer, keyAt(count), buffer.getInt(entries - Integer.BYTES), hash);
  }

  /** The last block that starts at or before a key, or strictly before it; else the first block. */
  public int floor(ByteBuffer key, int offset, int length, boolean isBefore) {
    int low = 1;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      int at = keyAt(middle);
      int order = Bytes.compare(buffer, at, keyAt(middle + 1) - at, key, offset, length);
      if (order < 0 || (order == 0 && !isBefore)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  /** A copy of a block's key. */
  public ByteBuffer key(int block) {
    return KeySpan.copyOf(buffer, keyAt(block), keyAt(block + 1) - keyAt(block));
  }

  public int offset(int block) {
    return buffer.getInt(entries + block * ENTRY_BYTES + 4);
  }

  public int bytes(int block) {
    return buffer.getInt(entries + block * ENTRY_BYTES + 8);
  }

  private int keyAt(int block) {
    return block == 0 ? keys : keys + buffer.getInt(entries + (block - 1) * ENTRY_BYTES);
  }
}
