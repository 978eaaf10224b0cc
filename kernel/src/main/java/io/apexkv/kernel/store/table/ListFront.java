package io.apexkv.kernel.store.table;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/** The first head in a table's list of expiring keys whose item is not known to be outdated. */
final class ListFront {

  private final SortedTable table;
  private final GrowingBuffer copy = new GrowingBuffer();
  private final ValueRef head = new ValueRef();
  private int at;
  private long millis;

  /** The keys of the heads before this offset were asked for. */
  int aheadAt;

  /** Whether its piece is on the way from the disk, or has failed to come. */
  boolean isReading;

  boolean hasFailed;

  ListFront(SortedTable table) {
    this.table = table;
    at = table.list().front();
    millis = table.list().frontMillis();
  }

  SortedTable table() {
    return table;
  }

  /** The list, as a snapshot would name it now. */
  TableList list() {
    return table.list().from(at, millis);
  }

  int at() {
    return at;
  }

  int piece() {
    return table.list().pieceOf(at);
  }

  /** The head expires no earlier; {@link Items#NEVER} at the end. */
  long millis() {
    return millis;
  }

  boolean hasHead() {
    return copy.length() > 0;
  }

  ValueRef head() {
    return head;
  }

  /** Takes the head from its piece. If that has no more, it moves on to the next one. */
  void read(ByteBuffer buffer, int piece) {
    TableList list = table.list();
    int begin = list.pieceOffset(piece());
    int bytes = list.pieceBytes(piece());
    at = Math.max(at, begin + Items.HEADER_BYTES);
    if (TableList.hasHead(buffer, piece + at - begin, piece + bytes)) {
      copy.add(buffer, piece + at - begin, Items.bytes(buffer, piece + at - begin));
      head.set(copy.buffer(), 0);
      millis = head.expiresAtMillis();
    } else {
      moveTo(begin + bytes);
    }
  }

  /** The head's item is outdated. */
  void pass() {
    moveTo(at + copy.length());
    copy.clear();
  }

  private void moveTo(int next) {
    at = next;
    millis = at == table.list().end() ? Items.NEVER : millis;
  }

  /** Whether the head stands for the present item of its key. */
  boolean standsFor(@Nullable ValueRef present) {
    return present != null
        && present.expiresAtMillis() == millis
        && present.changed() == head.changed();
  }

  /** A head that is not read yet may be the first one of its time. */
  static int compare(ListFront one, ListFront other) {
    int order = Long.compare(one.millis, other.millis);
    order = order != 0 ? order : Boolean.compare(one.hasHead(), other.hasHead());
    order = order != 0 || !one.hasHead() ? order : one.head.compareExpiry(other.head);
    return order != 0 ? order : Long.compare(one.table.sequence(), other.table.sequence());
  }
}
