package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.base.LongLongMap;
import java.util.ArrayList;
import java.util.List;

/**
 * Moves a running node's write-ahead log off its corrupt (<em>spoiled</em>) files:
 *
 * <pre>
 * leave    if the log ends in it, the next batch begins the next segment
 * cover    snapshots cover the entries up to there; the node sees to that
 * forget   the log gives up the segment, and a superblock says so
 * renew    the file is filled with blanks (SegmentReset); the log does not enter it before
 * </pre>
 *
 * <p>After the last step no restart meets the corruption. Progress is not persisted: after a crash,
 * recovery or the next scrub finds the corruption again.
 */
public final class LogSalvage {

  /** A damaged file; it is lost if it is missing or has another size. */
  private record Spoiled(FileId file, long offset, boolean isLost) {}

  private final GroupLog[] groups;
  private final Segments segments;
  private final SegmentReset renewal;
  private final RepairTracker repairs;
  private final Runnable changed;

  private final List<Spoiled> spoiled = new ArrayList<>();

  /** By group: an entry that a read could not get. */
  private final LongLongMap unreadable = new LongLongMap(0);

  /**
   * @param changed called when a file is spoiled, or is no more
   */
  LogSalvage(
      GroupLog[] groups,
      Segments segments,
      SegmentReset renewal,
      RepairTracker repairs,
      Runnable changed) {
    this.groups = groups;
    this.segments = segments;
    this.renewal = renewal;
    this.repairs = repairs;
    this.changed = changed;
  }

  /** A file of the log does not hold what was written at this offset, or can't be read there. */
  public void damaged(FileId file, long offset) {
    if (!segments.isSpoiled(file)) {
      spoil(new Spoiled(file, offset, false));
    }
  }

  /** A file of the log is missing, or has another size. */
  public void lost(FileId file) {
    spoiled.removeIf(each -> each.file().equals(file));
    spoil(new Spoiled(file, 0, true));
  }

  private void spoil(Spoiled damage) {
    spoiled.add(damage);
    segments.spoil(damage.file());
    repairs.found(DamagedPart.LOG, 0, damage.file(), damage.offset());
    changed.run();
  }

  /** A read has met such damage on its way to an entry. */
  void unreadable(long group, long index) {
    unreadable.put(group, Math.max(index, unreadable.get(group)));
  }

  /** The last such entry of a group, or 0. */
  public long unreadableIndex(long group) {
    return unreadable.get(group);
  }

  /** Nobody will ask for that entry any more. */
  public void settled(long group) {
    unreadable.remove(group);
  }

  /** Whether there is nothing to do. */
  public boolean isIdle() {
    return spoiled.isEmpty() && unreadable.isEmpty();
  }

  /** The last entry of a group that stands in a spoiled file or before one; 0 if none does. */
  long lastSpoiledIndex(long group, long lastSegment) {
    GroupLog log = GroupLog.of(groups, group);
    long index = log.index.lastIndexBefore(segments.firstUnspoiled(lastSegment));
    return log.covers(index) ? 0 : index;
  }

  /**
   * Takes the next step with the files that the log has left.
   *
   * @param lastSegment where the log ends, or will when the batch in flight is durable
   */
  void resume(long lastSegment) {
    for (Spoiled damage : List.copyOf(spoiled)) {
      FileId file = damage.file();
      long segment = segments.recordedSegment(file);
      if (segment == 0 || segment > lastSegment) {
        renewal.begin(file, damage.isLost(), () -> renewed(damage));
      } else if (segment < segments.begin()) {
        segments.recordBegin();
      }
    }
  }

  private void renewed(Spoiled damage) {
    if (spoiled.remove(damage)) {
      segments.renewed(damage.file());
      repairs.repaired(DamagedPart.LOG, 0, damage.file());
      changed.run();
    }
  }
}
