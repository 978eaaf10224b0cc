package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionRow;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Writes the versions of the next revision, each in one step. The value of a head is
 *
 * <pre>
 *   version · entry u64 · count u64 · skip targets
 * </pre>
 *
 * <p>{@code entry} is the group's version of the log entry that wrote the head, and {@code count}
 * is the number of versions of the key. The skip targets are the changes that are reachable through
 * skip pointers, oldest first. So the next version gets its skip pointer without another lookup.
 */
final class VersionWriter {

  private static final int ENTRY_AT = VersionHeader.BYTES;
  private static final int COUNT_AT = ENTRY_AT + Long.BYTES;
  private static final int SKIP_TARGETS_AT = COUNT_AT + Long.BYTES;

  /** The newest version of the key that was {@linkplain #find found} last. */
  final VersionHeader old = new VersionHeader();

  private final ApplyContext context;
  private final KeyspaceMetadata metadata;
  private final KeyCountCache counts;
  private final MvccKey item = new MvccKey();
  private final VersionHeader next = new VersionHeader();
  private final ByteRange noValue = new ByteRange();

  // From the head of that key.
  private final ByteBuffer skipTargets = ByteBuffer.allocate(Long.SIZE * ChangeId.BYTES);
  private long count;

  private long entry;
  private int changes;

  VersionWriter(ApplyContext context, KeyspaceMetadata metadata, KeyCountCache counts) {
    this.counts = counts;
    this.context = context;
    this.metadata = metadata;
  }

  /** Starts a log entry, which has this version in its group. */
  void begin(long version) {
    entry = version;
    changes = 0;
  }

  long entry() {
    return entry;
  }

  /** The version of the log entry that wrote a head. */
  static long entryOf(ValueRef head) {
    return head.buffer().getLong(head.offset() + ENTRY_AT);
  }

  /** The number of changes in the next revision so far. */
  int changes() {
    return changes;
  }

  /** Commits these changes as a revision, if there are any. */
  void endRevision() {
    metadata.revision += changes > 0 ? 1 : 0;
    metadata.recentChanges += changes;
    changes = 0;
  }

  /** Reads the head of a key into {@link #old}; false if it has to wait. */
  boolean find(ByteRange key) {
    if (!context.pinForRead(item.head(metadata.id, key))) {
      return false;
    }
    ValueRef head = context.get(item);
    old.read(head);
    count = head == null ? 0 : head.buffer().getLong(head.offset() + COUNT_AT);
    if (head != null) {
      int bytes = head.length() - SKIP_TARGETS_AT;
      Bytes.copy(head.buffer(), head.offset() + SKIP_TARGETS_AT, skipTargets, 0, bytes);
      old.id.write(skipTargets.position(bytes));
    }
    return true;
  }

  /** A step that sets a key. A null value keeps the current value. */
  boolean put(ByteRange key, @Nullable ByteRange value, long lease, boolean keepsLease) {
    if (!find(key)) {
      return false;
    }
    ByteRange bytes = value == null ? copyOfValue(old) : value;
    if (bytes == null) {
      return false;
    }
    if (bytes.length() < old.valueBytes && value == null) {
      return endStep(); // the value was given up, so a KeyspaceSalvage removes the key
    }
    long created = old.isLive() ? old.created : metadata.revision + 1;
    next.set(created, old.writes + 1, keepsLease ? old.lease : lease, bytes.length());
    return change(key, bytes);
  }

  /** A step that deletes a key, if it exists. */
  boolean delete(ByteRange key) {
    next.set(0, 0, 0, 0);
    return find(key) && (old.isLive() ? change(key, noValue) : endStep());
  }

  /** Like {@link #delete}, for a member of a lease. A salvaged membership may be outdated. */
  boolean deleteMember(ByteRange key, long lease) {
    if (!context.isSalvaging()) {
      return delete(key);
    }
    return find(key) && (old.lease == lease ? delete(key) : endStep());
  }

  /** A step that imports a row with its original revisions, unless its key exists. */
  boolean load(RevisionRow row) {
    next.id.set(row.number(0), (int) metadata.keys);
    next.set(row.number(1), row.number(2), row.number(3), row.value().length());
    return find(row.key()) && (old.isLive() ? endStep() : write(row.key(), row.value()));
  }

  /** Null if it has to wait; empty if it is lost. Few requests need it, so they may allocate. */
  private @Nullable ByteRange copyOfValue(VersionHeader version) {
    int parts = version.isInline ? 1 : metadata.parts(version);
    for (int part = 0; part < parts; part++) {
      if (!context.pinForRead(item.part(metadata.id, version, part))) {
        return null;
      }
      if (context.get(item) == null) {
        return noValue;
      }
    }
    ByteBuffer value = ByteBuffer.allocate(version.valueBytes);
    ByteRange piece = new ByteRange();
    for (int part = 0; part < parts; part++) {
      version.partIn(
          Objects.requireNonNull(context.get(item.part(metadata.id, version, part))), piece);
      Bytes.copy(piece.buffer(), piece.offset(), value, part * metadata.partBytes, piece.length());
    }
    return new ByteRange().set(value, 0, version.valueBytes);
  }

  private boolean endStep() {
    context.endStep();
    return true;
  }

  private boolean change(ByteRange key, ByteRange value) {
    next.id.set(metadata.revision + 1, changes);
    boolean isWritten = write(key, value);
    changes += isWritten ? 1 : 0;
    return isWritten;
  }

  private boolean write(ByteRange key, ByteRange value) {
    next.isInline = metadata.inlines(value);
    if (!pinAll(key)) {
      return false;
    }
    for (int part = 0; part < metadata.parts(next); part++) {
      int done = part * metadata.partBytes;
      int bytes = Math.min(metadata.partBytes, value.length() - done);
      context.put(
          item.value(metadata.id, next.id, part), value.buffer(), value.offset() + done, bytes);
    }
    chain(key, next.isInline ? value : noValue);
    if (leavesLease()) {
      context.delete(item.member(metadata.id, old.lease, key));
    }
    if (joinsLease()) {
      context.beginItem(item.member(metadata.id, next.lease, key));
      context.endItem();
    }
    long moreKeys = (long) Long.signum(next.writes) - Long.signum(old.writes);
    if (moreKeys != 0) {
      counts.update(item.head(metadata.id, key), next.id.revision, next.isLive());
    }
    metadata.keys += moreKeys;
    metadata.keyBytes += moreKeys * key.length();
    metadata.versions++;
    metadata.bytes += key.length() + value.length();
    return endStep();
  }

  private boolean pinAll(ByteRange key) {
    for (int part = 0; part < metadata.parts(next); part++) {
      if (!context.pinNew(item.value(metadata.id, next.id, part))) {
        return false;
      }
    }
    return context.mayChange(item.head(metadata.id, key))
        && context.pinNew(item.change(metadata.id, next.id))
        && (!leavesLease() || context.pinEmpty(item.member(metadata.id, old.lease, key), true))
        && (!joinsLease() || context.pinEmpty(item.member(metadata.id, next.lease, key), false));
  }

  private boolean leavesLease() {
    return old.lease != 0 && old.lease != next.lease;
  }

  private boolean joinsLease() {
    return next.lease != 0 && next.lease != old.lease;
  }

  /** Stores the change, and the head that leads to it. */
  private void chain(ByteRange key, ByteRange inline) {
    int targetsBytes = (Long.bitCount(count + 1) - 1) * ChangeId.BYTES;
    Check.that(old.id.isBefore(next.id), "the versions of a key ascend", next.id.revision);
    next.previous.set(old.id);
    next.skip.set(0, 0);
    if (targetsBytes > 0) {
      next.skip.read(skipTargets, targetsBytes - ChangeId.BYTES);
    }
    next.write(context.beginItem(item.change(metadata.id, next.id)));
    context.add(key.buffer(), key.offset(), key.length());
    context.add(inline.buffer(), inline.offset(), inline.length());
    context.endItem();
    next.write(context.beginItem(item.head(metadata.id, key))).putLong(entry).putLong(count + 1);
    context.add(skipTargets, 0, targetsBytes);
    context.endItem();
  }
}
