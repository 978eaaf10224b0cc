package io.apexkv.kernel.node;

import io.apexkv.kernel.Timing;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupSet;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.raft.RoomLevel;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.store.wal.Wal;
import java.nio.ByteBuffer;

/**
 * Writes the last entries of a group again, at the end of the log, if they hold up its front. From
 * level 2 on, {@link LogParking} takes its place.
 *
 * <p>A group without a majority has entries that are not known to be committed. No snapshot can
 * cover them. But all groups share the log, and others go on writing: on the minority side of a
 * cut, the quorum keyspaces do. Without this, the log would reach its budget and refuse their
 * writes.
 *
 * <p>All these entries must fit into one batch. So a crash leaves them in the old place or in the
 * new one. Raft notices nothing.
 */
final class Relocation {
  private static final int MOST_BYTES = 2 << 20;
  private static final long FULL_PAUSE_NANOS = 1_000_000_000L;

  private final TraceQueue traces;
  private final Groups groups;
  private final Snapshots snapshots;
  private final DiskWatch diskWatch;
  private final Wal wal;
  private final long pauseNanos;

  /** By group: the first of the entries that were too many to move. */
  private final LongLongMap tooMany = new LongLongMap(0);

  private long lookAtNanos = Long.MIN_VALUE;
  private @Nullable Tail tail;
  private boolean isReading;

  /** The entries of a group behind its snapshot, as far as they are read. */
  private static final class Tail {
    final Group group;
    final long firstIndex;
    final long lastIndex;
    final long lastTerm;
    final ByteBuffer entries = ByteBuffer.allocate(MOST_BYTES);
    int count;
    int bytes;

    Tail(Group group) {
      this.group = group;
      firstIndex = group.view().commitIndex() + 1;
      lastIndex = group.view().lastIndex();
      lastTerm = group.view().termAt(lastIndex);
    }
  }

  Relocation(
      Timing timing,
      TraceQueue traces,
      Groups groups,
      Wal wal,
      Snapshots snapshots,
      DiskWatch diskWatch) {
    this.traces = traces;
    this.groups = groups;
    this.wal = wal;
    this.snapshots = snapshots;
    this.diskWatch = diskWatch;
    pauseNanos = timing.heartbeatNanos();
  }

  /** Does the next step. Nothing is staged yet. */
  void stage(long nowNanos) {
    if (tail == null && nowNanos >= lookAtNanos && wal.usedBytes() > wal.mostKeptBytes()) {
      lookAtNanos = nowNanos + pauseNanos;
      tail = find();
    }
    Tail moving = tail;
    if (moving == null || isReading || !wal.idle()) {
      return;
    }
    long id = moving.group.view().group();
    long next = moving.firstIndex + moving.count;
    if (!isUnchanged(moving)) {
      tail = null;
    } else if (next <= moving.lastIndex) {
      isReading = true;
      wal.read(
          id,
          next,
          MOST_BYTES,
          (first, count, buffer, offset, length) -> add(moving, count, buffer, offset, length));
    } else {
      tail = null;
      if (hasRoom(moving.bytes)
          && wal.relocate(id, moving.firstIndex, moving.count, moving.entries, moving.bytes)) {
        traces.add(Trace.ENTRIES_RELOCATED, id, moving.firstIndex, moving.count);
      } else if (wal.isFull()) {
        lookAtNanos = nowNanos + FULL_PAUSE_NANOS; // the disk may have room later
      } else {
        giveUp(moving);
      }
    }
  }

  /** The last room of a full disk is for deletions and elections. */
  private boolean hasRoom(int bytes) {
    return diskWatch.diskLevel() == RoomLevel.ENOUGH && diskWatch.takes(bytes);
  }

  private @Nullable Tail find() {
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      GroupView view = groups.at(place).view();
      SnapshotHeader snapshot = snapshots.newest(view.group());
      long covered = snapshot == null ? 0 : snapshot.index();
      if (view.leaderReplica() == 0
          && view.firstIndex() <= covered + 1
          && view.commitIndex() == covered
          && view.lastIndex() > covered
          && tooMany.get(view.group()) != covered + 1
          && wal.bytesBehind(view.group(), covered) > wal.budgetBytes() / 2) {
        return new Tail(groups.at(place));
      }
    }
    return null;
  }

  /** A log with the same last index and term has the same entries (Raft, Log Matching). */
  private boolean isUnchanged(Tail moving) {
    GroupView view = moving.group.view();
    return !groups.isDropped(moving.group)
        && !moving.group.wantsStage()
        && view.commitIndex() + 1 == moving.firstIndex
        && view.lastIndex() == moving.lastIndex
        && view.termAt(moving.lastIndex) == moving.lastTerm;
  }

  private void add(Tail moving, int count, ByteBuffer buffer, int offset, int length) {
    isReading = false;
    if (!isUnchanged(moving)) {
      tail = null;
    } else if (moving.bytes + length > MOST_BYTES) {
      giveUp(moving);
    } else {
      Bytes.copy(buffer, offset, moving.entries, moving.bytes, length);
      moving.count += count;
      moving.bytes += length;
    }
  }

  private void giveUp(Tail moving) {
    tooMany.put(moving.group.view().group(), moving.firstIndex);
    tail = null;
  }
}
