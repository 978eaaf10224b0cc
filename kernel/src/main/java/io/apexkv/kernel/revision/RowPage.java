package io.apexkv.kernel.revision;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionRow;
import java.nio.ByteBuffer;

/** Collects the answer to a read: see {@link RevisionAnswer} and {@link RevisionRow}. */
final class RowPage {

  /** A visit takes about as long as to apply an entry of this size. */
  private static final int VISIT_BYTES = 128;

  private final Knobs knobs;
  private final Ledger ledger;
  private final ItemFetch fetch;
  private final int mostBytes;
  private final GrowingBuffer bytes;
  private final ItemKey key = new ItemKey();
  private final ByteRange piece = new ByteRange();
  private int visits;

  /** What the value of the last row still lacks, and its next part. */
  private int owedBytes;

  private int part;

  RowPage(Ledger ledger, ItemFetch fetch, int mostBytes, Knobs knobs) {
    this.knobs = knobs;
    this.ledger = ledger;
    this.fetch = fetch;
    this.mostBytes = mostBytes;
    bytes = new GrowingBuffer(2 * mostBytes);
  }

  void clear() {
    bytes.clear();
    bytes.extend(RevisionAnswer.ROWS_AT);
    visits = 0;
    owedBytes = 0;
    setNumbers(0, 0);
  }

  void setHead(int status, long revision, long floor) {
    bytes
        .buffer()
        .put(0, (byte) status)
        .putLong(RevisionAnswer.REVISION_AT, revision)
        .putLong(RevisionAnswer.FLOOR_AT, floor);
  }

  void setNumbers(long number, int position) {
    bytes
        .buffer()
        .putLong(RevisionAnswer.NUMBER_AT, number)
        .putInt(RevisionAnswer.POSITION_AT, position);
  }

  /** From 0 to the position. */
  ByteBuffer payload() {
    return bytes.buffer();
  }

  boolean isEmpty() {
    return bytes.length() == RevisionAnswer.ROWS_AT;
  }

  /** Counts a look at an item. */
  void visit() {
    visits++;
  }

  boolean mayVisit() {
    return knobs.allows(Knob.MVCC_PAGE_VISITS, visits);
  }

  int workBytes() {
    return bytes.length() + visits * VISIT_BYTES;
  }

  /** Whether a row with so many bytes of key and value may begin or go on. The first always may. */
  boolean takes(int moreBytes) {
    boolean fits =
        isEmpty()
            || isInsideRow()
            || bytes.length() + RevisionRow.FIXED_BYTES + moreBytes <= mostBytes;
    if (!fits) {
      knobs.reached(Knob.MVCC_PAGE_BYTES);
    }
    return fits;
  }

  boolean isInsideRow() {
    return owedBytes > 0;
  }

  /** Adds a row without a value. */
  void add(int kind, long first, long second, long third, long fourth, ByteRange text) {
    int at = bytes.extend(1 + 4 * Long.BYTES);
    bytes
        .buffer()
        .position(at)
        .put((byte) kind)
        .putLong(first)
        .putLong(second)
        .putLong(third)
        .putLong(fourth);
    bytes.addInt(text.length());
    bytes.add(text.buffer(), text.offset(), text.length());
    bytes.addInt(owedBytes);
  }

  /** Adds a row that has only a key. */
  void add(int kind, ByteRange text) {
    add(kind, 0, 0, 0, 0, text);
  }

  /** A step that adds the row of a version. */
  boolean add(int kind, StoredVersion version, ByteRange text, boolean withValue) {
    if (!isInsideRow()) {
      owedBytes = withValue ? version.valueBytes : 0;
      part = 0;
      add(kind, version.place.revision, version.created, version.writes, version.lease, text);
    }
    while (isInsideRow() && fetch.fetch(key.part(ledger.id, version, part))) {
      ValueRef item = fetch.item();
      if (item == null) {
        fetch.fail();
      } else {
        version.partIn(item, piece);
        bytes.add(piece.buffer(), piece.offset(), piece.length());
        owedBytes -= piece.length();
        part++;
      }
    }
    return !isInsideRow();
  }
}
