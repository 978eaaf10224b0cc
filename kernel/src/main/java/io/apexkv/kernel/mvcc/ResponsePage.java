package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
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

  /** Values lie in revision order, so each may need a disk read. Batches make those cheap. */
  private static final int MAX_PENDING_PARTS = 256;

  /** The lookups of all pages of a store. They share one batch, because other reads wait for it. */
  static final class Lookups {
    private int parts;

    /** The pages that wait for parts. */
    private int pages;
  }

  private final Lookups lookups;
  private final Knobs knobs;
  private final KeyspaceMetadata metadata;
  private final Engine engine;
  private final int maxBytes;
  private final GrowingBuffer bytes;
  private final MvccKey key = new MvccKey();
  private final ValueRef item = new ValueRef();
  private int visits;

  /** The visits before the current budget. */
  private int earlierVisits;

  /** Identifies the page, so that the late parts of an earlier page are ignored. */
  private int pageId;

  private int pendingParts;
  private boolean hasFailed;

  ResponsePage(
      KeyspaceMetadata metadata, Engine engine, int maxBytes, Knobs knobs, Lookups lookups) {
    this.lookups = lookups;
    this.knobs = knobs;
    this.metadata = metadata;
    this.engine = engine;
    this.maxBytes = maxBytes;
    bytes = new GrowingBuffer(2 * maxBytes);
  }

  void clear() {
    bytes.clear();
    bytes.extend(RevisionAnswer.ROWS_AT);
    visits = 0;
    earlierVisits = 0;
    pageId++;
    addPending(-pendingParts);
    hasFailed = false;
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
    boolean fits = isEmpty() || bytes.length() + RevisionRow.FIXED_BYTES + moreBytes <= maxBytes;
    if (!fits) {
      knobs.reached(Knob.MVCC_PAGE_BYTES);
    }
    return fits;
  }

  /** Whether all values have arrived. */
  boolean isComplete() {
    return pendingParts == 0 && !hasFailed;
  }

  /** Whether a value is corrupt or absent. */
  boolean hasFailed() {
    return hasFailed;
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
    bytes.addInt(0);
  }

  /** Adds a row that has only a key. */
  void add(int kind, ByteRange text) {
    add(kind, 0, 0, 0, 0, text);
  }

  /** Adds the row of a version, with space for a value. Returns the offset of that space. */
  int addRow(int kind, VersionHeader version, ByteRange text, int valueBytes) {
    add(kind, version.id.revision, version.created, version.writes, version.lease, text);
    bytes.buffer().putInt(bytes.length() - Integer.BYTES, valueBytes);
    return bytes.extend(valueBytes);
  }

  /** A step that adds the row of a version. A value on disk arrives later. */
  boolean add(int kind, VersionHeader version, ByteRange text, boolean withValue) {
    if (pendingParts > 0
        && Math.max(lookups.parts, pendingParts * lookups.pages) >= MAX_PENDING_PARTS) {
      return false;
    }
    int at = addRow(kind, version, text, withValue ? version.valueBytes : 0);
    int skip = version.isInline ? VersionHeader.BYTES + text.length() : 0;
    for (int part = 0; at < bytes.length(); part++, at += metadata.partBytes) {
      int length = Math.min(metadata.partBytes, bytes.length() - at);
      long hash = key.part(metadata.id, version, part).hash(engine);
      if (engine.mayWait(hash, key.buffer(), 0, key.length())) {
        lookups.parts++;
        addPending(1);
        engine.read(
            key.buffer(), 0, key.length(), Long.MIN_VALUE, new Part(skip, at, length), pageId);
      } else {
        copy(engine.get(hash, key.buffer(), 0, key.length(), item) ? item : null, skip, at, length);
      }
    }
    return true;
  }

  private void addPending(int parts) {
    lookups.pages += Integer.signum(pendingParts + parts) - Integer.signum(pendingParts);
    pendingParts += parts;
  }

  private void copy(@Nullable ValueRef part, int skip, int at, int length) {
    if (part == null || part.length() != skip + length) {
      hasFailed = true;
    } else {
      Bytes.copy(part.buffer(), part.offset() + skip, bytes.buffer(), at, length);
    }
  }

  /** Copies a part of a value from its disk block into the page. */
  private final class Part implements Engine.ReadCallback {
    private final int skip;
    private final int at;
    private final int length;

    Part(int skip, int at, int length) {
      this.skip = skip;
      this.at = at;
      this.length = length;
    }

    @Override
    public void found(int cookie, @Nullable ValueRef part) {
      lookups.parts--;
      if (cookie == pageId) {
        addPending(-1);
        copy(part, skip, at, length);
      }
    }

    @Override
    public void failed(int cookie) {
      found(cookie, null);
    }
  }
}
