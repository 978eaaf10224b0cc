package io.apexkv.kernel.store.table;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.store.KeySpan;
import java.nio.ByteBuffer;

/**
 * Reads an index: it leads from a key to a block. The top index of a table leads to the indexes of
 * its sections, and these lead to items.
 *
 * <pre>
 *   count u32 · filterBytes u32
 *   for each block: end of its key among the keys u32 · offset u32 · bytes u32
 *   keys · filter
 * </pre>
 *
 * A block's key is above all keys of earlier blocks, and at most its own first one.
 */
final class IndexBlock {
  static final int HEAD_BYTES = 8;
  static final int ENTRY_BYTES = 12;

  private ByteBuffer buffer = KeySpan.OPEN;
  private int entries;
  private int count;
  private int keys;

  void wrap(ByteBuffer newBuffer, int at) {
    buffer = newBuffer;
    count = buffer.getInt(at);
    entries = at + HEAD_BYTES;
    keys = entries + count * ENTRY_BYTES;
  }

  int count() {
    return count;
  }

  /** Whether a section may have a key with this {@link KeyFilter#hash}. */
  boolean mayHave(long hash) {
    return KeyFilter.mayHave(buffer, keyAt(count), buffer.getInt(entries - Integer.BYTES), hash);
  }

  /** As {@link SortedRun#floor}, but the first block if none begins so early. */
  int floor(ByteBuffer key, int offset, int length, boolean isBefore) {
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
  ByteBuffer key(int block) {
    return KeySpan.copyOf(buffer, keyAt(block), keyAt(block + 1) - keyAt(block));
  }

  int offset(int block) {
    return buffer.getInt(entries + block * ENTRY_BYTES + 4);
  }

  int bytes(int block) {
    return buffer.getInt(entries + block * ENTRY_BYTES + 8);
  }

  private int keyAt(int block) {
    return block == 0 ? keys : keys + buffer.getInt(entries + (block - 1) * ENTRY_BYTES);
  }
}
