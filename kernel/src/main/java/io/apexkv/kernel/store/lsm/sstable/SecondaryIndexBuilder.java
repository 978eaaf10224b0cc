package io.apexkv.kernel.store.lsm.sstable;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySchema;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import java.util.Arrays;

/** Collects the entries of a table's {@link SecondaryIndex}, and writes them as sorted blocks. */
final class SecondaryIndexBuilder {

  private final KeySchema schema;
  private final GrowingBuffer entries = new GrowingBuffer();
  private final ValueRef one = new ValueRef();
  private final ValueRef other = new ValueRef();

  /** A binary heap of offsets into {@link #entries}, which spreads the sorting over many turns. */
  private int[] heap = new int[0];

  private int count;
  private int longestBytes;

  // The sizes of all entries, and of their items.
  private int entriesBytes;
  private long itemBytes;

  private int maxInlineBytes = Integer.MAX_VALUE;
  private boolean isIndirect;

  /** The blocks of an indirect index. They wait until the length of their row is known. */
  private final GrowingBuffer references = new GrowingBuffer();

  private long renewFromMillis = Items.NEVER;
  private long renewToMillis;

  SecondaryIndexBuilder(KeySchema schema) {
    this.schema = schema;
  }

  int entriesBytes() {
    return entries.length();
  }

  void allowIndirect(int meanEntryBytes) {
    maxInlineBytes = meanEntryBytes;
  }

  boolean isIndirect() {
    return isIndirect;
  }

  /** References cost a read for each entry, so they must save a fifth of the items' size. */
  private boolean isIndirectWith(ValueRef item) {
    long bytes = (long) entriesBytes + entryBytes(item);
    return bytes >= (count + 1L) * maxInlineBytes && 5 * bytes >= itemBytes + item.itemBytes();
  }

  /** An upper bound for the size of the index, if this item is added. */
  int maxBytes(ValueRef item) {
    int added = schema.isIndexed(item) ? entryBytes(item) : 0;
    int bytes = entriesBytes + added;
    int lostBytes = Items.HEADER_BYTES + Math.max(longestBytes, added);
    if (added > 0 ? isIndirectWith(item) : isIndirect) {
      int blocks =
          2
              + count / SecondaryIndex.REFERENCES
              + Math.min(count, bytes / (SecondaryIndex.BLOCK_BYTES - lostBytes));
      return 1 + Items.HEADER_BYTES + blocks * SecondaryIndex.INDIRECT_BLOCK_BYTES;
    }
    return bytes == 0
        ? 0
        : 1
            + Items.HEADER_BYTES
            + bytes
            + bytes / (SecondaryIndex.BLOCK_BYTES - lostBytes) * lostBytes;
  }

  private static int entryBytes(ValueRef item) {
    return item.itemBytes() - item.length();
  }

  void add(ValueRef item, int offset) {
    if (!schema.isIndexed(item)) {
      return;
    }
    isIndirect = isIndirectWith(item);
    entriesBytes += entryBytes(item);
    itemBytes += item.itemBytes();
    entries.addInt(offset); // the reference precedes the entry
    entries.addInt(item.itemBytes());
    int entry = entries.length();
    entries.addWithoutValue(item);
    if (item.isRenewable()) {
      renewFromMillis = Math.min(renewFromMillis, item.expiresAtMillis());
      renewToMillis = Math.max(renewToMillis, item.expiresAtMillis());
    }
    longestBytes = Math.max(longestBytes, entryBytes(item));
    heap = count < heap.length ? heap : Arrays.copyOf(heap, 2 * count + 64);
    int position = count++;
    for (;
        position > 0 && isBefore(entry, heap[(position - 1) / 2]);
        position = (position - 1) / 2) {
      heap[position] = heap[(position - 1) / 2];
    }
    heap[position] = entry;
  }

  boolean isEmpty() {
    return count == 0;
  }

  /** When the first index entry expires; {@link Items#NEVER} if there is none. */
  long firstMillis() {
    return count == 0 ? Items.NEVER : Items.expiresAtMillis(entries.buffer(), heap[0]);
  }

  /** Describes the index, if it is written between two offsets. */
  SecondaryIndex secondaryIndex(int offset, int end, long firstMillis) {
    return new SecondaryIndex(offset, end, offset, firstMillis, renewFromMillis, renewToMillis);
  }

  /** Moves the first index entries into a block. */
  void writeBlock(GrowingBuffer out) {
    if (isIndirect) {
      writeReferences(out);
      return;
    }
    int row = out.extend(Items.HEADER_BYTES);
    int end = row + SecondaryIndex.BLOCK_BYTES;
    while (count > 0 && out.length() + Items.bytes(entries.buffer(), heap[0]) <= end) {
      out.add(entries.buffer(), heap[0], Items.bytes(entries.buffer(), heap[0]));
      removeFirst();
    }
    int zeros = count == 0 ? 0 : end - out.length();
    int at = out.extend(zeros);
    Bytes.zero(out.buffer(), at, zeros);
    Items.beginRow(out.buffer(), row, KeySpan.OPEN, out.length() - row - Items.HEADER_BYTES);
    Items.setHistory(out.buffer(), row, 0, 0);
  }

  private void writeReferences(GrowingBuffer out) {
    int at = references.extend(SecondaryIndex.INDIRECT_BLOCK_BYTES);
    Bytes.zero(references.buffer(), at, SecondaryIndex.INDIRECT_BLOCK_BYTES);
    int left = SecondaryIndex.BLOCK_BYTES - Items.HEADER_BYTES;
    while (count > 0
        && at < references.length()
        && Items.bytes(entries.buffer(), heap[0]) <= left) {
      left -= Items.bytes(entries.buffer(), heap[0]);
      references
          .buffer()
          .putLong(at, entries.buffer().getLong(heap[0] - SecondaryIndex.REFERENCE_BYTES));
      at += SecondaryIndex.REFERENCE_BYTES;
      removeFirst();
    }
    if (count == 0) {
      int row = out.extend(Items.HEADER_BYTES);
      Items.beginRow(out.buffer(), row, KeySpan.OPEN, references.length());
      Items.setHistory(out.buffer(), row, 0, 0);
      out.add(references.buffer(), 0, references.length());
    }
  }

  void removeFirst() {
    int last = heap[--count];
    int position = 0;
    for (int child = 1; child < count; child = 2 * position + 1) {
      child += child + 1 < count && isBefore(heap[child + 1], heap[child]) ? 1 : 0;
      if (!isBefore(heap[child], last)) {
        break;
      }
      heap[position] = heap[child];
      position = child;
    }
    heap[position] = last;
  }

  private boolean isBefore(int entry, int otherEntry) {
    one.set(entries.buffer(), entry);
    other.set(entries.buffer(), otherEntry);
    return schema.compareIndexed(one, other) < 0;
  }
}
