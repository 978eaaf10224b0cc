package io.apexkv.kernel.store.table;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.TierRules;
import io.apexkv.kernel.store.ValueRef;
import java.util.Arrays;

/** Collects the heads for a {@link TableList}, and writes them in their order, piece by piece. */
final class ListWriter {

  private final TierRules rules;
  private final GrowingBuffer heads = new GrowingBuffer();
  private final ValueRef one = new ValueRef();
  private final ValueRef other = new ValueRef();

  /** A binary heap of the places in {@link #heads}. So no flush has to sort them all. */
  private int[] heap = new int[0];

  private int count;
  private int longestBytes;
  private long renewFromMillis = Items.NEVER;
  private long renewToMillis;

  ListWriter(TierRules rules) {
    this.rules = rules;
  }

  int headsBytes() {
    return heads.length();
  }

  /** The most that the list takes in a table, if an item is added. */
  int mostBytes(ValueRef item) {
    int added = rules.isListed(item) ? headBytes(item) : 0;
    int bytes = heads.length() + added;
    int lostBytes = Items.HEADER_BYTES + Math.max(longestBytes, added);
    return bytes == 0
        ? 0
        : 1 + Items.HEADER_BYTES + bytes + bytes / (TableList.PIECE_BYTES - lostBytes) * lostBytes;
  }

  private static int headBytes(ValueRef item) {
    return item.itemBytes() - item.length();
  }

  void add(ValueRef item) {
    if (!rules.isListed(item)) {
      return;
    }
    int head = heads.length();
    heads.addWithoutValue(item);
    if (item.isRenewable()) {
      renewFromMillis = Math.min(renewFromMillis, item.expiresAtMillis());
      renewToMillis = Math.max(renewToMillis, item.expiresAtMillis());
    }
    longestBytes = Math.max(longestBytes, headBytes(item));
    heap = count < heap.length ? heap : Arrays.copyOf(heap, 2 * count + 64);
    int place = count++;
    for (; place > 0 && isBefore(head, heap[(place - 1) / 2]); place = (place - 1) / 2) {
      heap[place] = heap[(place - 1) / 2];
    }
    heap[place] = head;
  }

  boolean isEmpty() {
    return count == 0;
  }

  /** When the first head expires; {@link Items#NEVER} if there is none. */
  long firstMillis() {
    return count == 0 ? Items.NEVER : Items.expiresAtMillis(heads.buffer(), heap[0]);
  }

  /** The list, if it is written between two offsets. */
  TableList list(int offset, int end, long firstMillis) {
    return new TableList(offset, end, offset, firstMillis, renewFromMillis, renewToMillis);
  }

  /** Moves the first heads into a piece. */
  void writePiece(GrowingBuffer out) {
    int row = out.extend(Items.HEADER_BYTES);
    int end = row + TableList.PIECE_BYTES;
    while (count > 0 && out.length() + Items.bytes(heads.buffer(), heap[0]) <= end) {
      out.add(heads.buffer(), heap[0], Items.bytes(heads.buffer(), heap[0]));
      removeFirst();
    }
    int zeros = count == 0 ? 0 : end - out.length();
    int at = out.extend(zeros);
    Bytes.zero(out.buffer(), at, zeros);
    Items.beginRow(out.buffer(), row, KeySpan.OPEN, out.length() - row - Items.HEADER_BYTES);
    Items.setHistory(out.buffer(), row, 0, 0);
  }

  void removeFirst() {
    int last = heap[--count];
    int place = 0;
    for (int child = 1; child < count; child = 2 * place + 1) {
      child += child + 1 < count && isBefore(heap[child + 1], heap[child]) ? 1 : 0;
      if (!isBefore(heap[child], last)) {
        break;
      }
      heap[place] = heap[child];
      place = child;
    }
    heap[place] = last;
  }

  private boolean isBefore(int head, int otherHead) {
    one.set(heads.buffer(), head);
    other.set(heads.buffer(), otherHead);
    return rules.compareListed(one, other) < 0;
  }
}
