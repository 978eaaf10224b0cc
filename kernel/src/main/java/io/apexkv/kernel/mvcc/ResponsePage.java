package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionRow;
import java.nio.ByteBuffer;

/** Encodes one page of a read's response: see {@link RevisionAnswer} and {@link RevisionRow}. */
final class ResponsePage {

  /** A visit takes about as long as to apply an entry of this size. */
  private static final int VISIT_BYTES = 128;

  private final Knobs knobs;
  private final KeyspaceMetadata metadata;
  private final PointReader reader;
  private final int maxBytes;
  private final GrowingBuffer bytes;
  private final MvccKey key = new MvccKey();
  private final ByteRange piece = new ByteRange();
  private int visits;

  /** The visits before the current budget. */
  private int earlierVisits;

  /** What the value of the last row still lacks, and its next part. */
  private int missingBytes;

  private int part;

  ResponsePage(KeyspaceMetadata metadata, PointReader reader, int maxBytes, Knobs knobs) {
    this.knobs = knobs;
    this.metadata = metadata;
    this.reader = reader;
    this.maxBytes = maxBytes;
    bytes = new GrowingBuffer(2 * maxBytes);
  }

  void clear() {
    bytes.clear();
    bytes.extend(RevisionAnswer.ROWS_AT);
    visits = 0;
    earlierVisits = 0;
    missingBytes = 0;
    setNumbers(0, 0);
  }

  void setHeader(int status, long revision, long compactRevision) {
    bytes
        .buffer()
        .put(0, (byte) status)
        .putLong(RevisionAnswer.REVISION_AT, revision)
        .putLong(RevisionAnswer.COMPACT_REVISION_AT, compactRevision);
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

  /** Counts an examined item. */
  void visit() {
    visits++;
  }

  void visit(int count) {
    visits += count;
  }

  boolean mayVisit() {
    return knobs.allows(Knob.MVCC_PAGE_VISITS, (long) visits - earlierVisits);
  }

  void renewVisits() {
    earlierVisits = visits;
  }

  /** Completes the RESULTS of a read-only transaction, which end before their marks. */
  void setResults(TxnPlanner plan) {
    bytes.buffer().put(0, (byte) plan.status());
    if (plan.status() == RevisionAnswer.OK) {
      int at = bytes.extend(plan.size() * Integer.BYTES);
      plan.putMarks(bytes.buffer().position(at));
    }
  }

  int workBytes() {
    return bytes.length() + visits * VISIT_BYTES;
  }

  /** Whether a row with this much key and value fits. The first row always fits. */
  boolean fits(int moreBytes) {
    boolean fits =
        isEmpty()
            || isInsideRow()
            || bytes.length() + RevisionRow.FIXED_BYTES + moreBytes <= maxBytes;
    if (!fits) {
      knobs.reached(Knob.MVCC_PAGE_BYTES);
    }
    return fits;
  }

  boolean isInsideRow() {
    return missingBytes > 0;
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
    bytes.addInt(missingBytes);
  }

  /** Adds a row that has only a key. */
  void add(int kind, ByteRange text) {
    add(kind, 0, 0, 0, 0, text);
  }

  /** A step that adds the row of a version. */
  boolean add(int kind, VersionHeader version, ByteRange text, boolean withValue) {
    if (!isInsideRow()) {
      missingBytes = withValue ? version.valueBytes : 0;
      part = 0;
      add(kind, version.id.revision, version.created, version.writes, version.lease, text);
    }
    while (isInsideRow() && reader.fetch(key.part(metadata.id, version, part))) {
      ValueRef item = reader.item();
      if (item == null) {
        reader.fail();
      } else {
        version.partIn(item, piece);
        bytes.add(piece.buffer(), piece.offset(), piece.length());
        missingBytes -= piece.length();
        part++;
      }
    }
    return !isInsideRow();
  }
}
