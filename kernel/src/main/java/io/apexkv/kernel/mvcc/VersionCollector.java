package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;

/**
 * Garbage collects compacted versions, a bounded batch in each tick. For each change up to the GC
 * revision, it deletes the version that the change replaced. A tombstone is then deleted too, with
 * its key's head. The changes of the GC revision itself stay, because a watch may start there.
 */
final class VersionCollector {

  // A tick examines twice as many changes as were written since the last tick, and at least these.
  private static final int MIN_CHANGES = 256;

  private final ApplyContext context;
  private final KeyspaceMetadata metadata;
  private final MvccKey item = new MvccKey();
  private final ByteRange key = new ByteRange();
  private final VersionHeader change = new VersionHeader();
  private final VersionHeader other = new VersionHeader();
  private int left;

  VersionCollector(ApplyContext context, KeyspaceMetadata metadata) {
    this.context = context;
    this.metadata = metadata;
  }

  void begin() {
    left =
        Math.clamp(
            Math.max(2 * metadata.recentChanges, MIN_CHANGES),
            1,
            context.knobs.get(Knob.MVCC_GC_CHANGES));
    metadata.recentChanges = 0;
    context.cursor.beginChanges(metadata.id, metadata.gcProgress, metadata.gcRevision);
  }

  /** Returns whether this tick's batch is done. */
  boolean resume() {
    for (; context.hasItem(); context.cursor.advance(), left--) {
      change.read(context.cursor.item());
      Check.that(change.id.revision <= metadata.gcRevision, "a readable version is not collected");
      VersionHeader.keyOfChange(context.cursor.item(), key);
      metadata.gcProgress.set(change.id);
      if (!context.knobs.hasLeft(Knob.MVCC_GC_CHANGES, left)) {
        return true;
      }
      if (!collectPrevious() || !collectTombstone()) {
        context.cursor.lookAhead(this::readAhead);
        return false;
      }
      context.endStep();
    }
    metadata.isCollecting = !context.isAtEnd();
    return !metadata.isCollecting;
  }

  /** Releases the pins, which would otherwise be stale if the next step waits. */
  private boolean collectPrevious() {
    if (change.previous.isNone() || change.previous.revision >= metadata.gcRevision) {
      return true;
    }
    if (!context.pinForWrite(item.change(metadata.id, change.previous))) {
      return false;
    }
    other.read(context.get(item));
    for (int part = 0; part < metadata.parts(other); part++) {
      if (!context.pinForDelete(item.value(metadata.id, other.id, part))) {
        return false;
      }
    }
    if (!other.id.isNone()) {
      remove(other);
      context.endStep();
    }
    return true;
  }

  private boolean collectTombstone() {
    if (change.isLive() || change.id.revision >= metadata.gcRevision) {
      return true;
    }
    context.pinItem(context.cursor.item());
    if (!context.pinForWrite(item.change(metadata.id, change.id))
        || !context.pinForWrite(item.head(metadata.id, key))) {
      return false;
    }
    other.read(context.get(item));
    if (!change.id.isBefore(other.id)) {
      context.delete(item);
    }
    remove(change);
    return true;
  }

  private void remove(VersionHeader version) {
    for (int part = 0; part < metadata.parts(version); part++) {
      context.delete(item.value(metadata.id, version.id, part));
    }
    context.delete(item.change(metadata.id, version.id));
    metadata.versions--;
    metadata.bytes -= key.length() + version.valueBytes;
  }

  private void readAhead(ValueRef later) {
    other.read(later);
    if (!other.previous.isNone()) {
      context.readAhead(item.change(metadata.id, other.previous));
      context.readAheadForDelete(item.value(metadata.id, other.previous, 0));
    }
    if (!other.isLive()) {
      context.readAhead(item.head(metadata.id, VersionHeader.keyOfChange(later, key)));
    }
  }
}
