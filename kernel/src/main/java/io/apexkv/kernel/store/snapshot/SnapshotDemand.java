package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.wal.Wal;
import java.util.List;

/**
 * Which group is to be saved next: the one that needs the log furthest back, once that is too far.
 * So busy groups and idle ones follow one rule: an idle group is saved once, and then needs
 * nothing. Bytes of log count, never entries or time. But a group comes first if its snapshot is
 * damaged, or if a repair waits for a newer one.
 */
final class SnapshotDemand {

  /** Nodes begin at lengths that differ by one part in so many in all, lest all save at once. */
  private static final int SPREAD_PARTS = 8;

  /** Whoever fetches asks again sooner, or not at all. */
  private static final int KEPT_ELECTION_TIMEOUTS = 4;

  /**
   * A peer in the middle of a fetch gets so many times as long: it may have lost its connection.
   */
  private static final int MIDWAY_TIMES = 8;

  /** Bounds the log that a restart replays. Lower values cost write throughput. */
  private static final long REPLAY_BYTES = 256L << 20;

  private final Wal wal;
  private final Limits limits;
  private final Knobs knobs;
  private final int place;
  private final int members;
  private final long keptNanos;

  /** By group: until when its newest snapshot should stay the newest. */
  private final LongLongMap keptUntilNanos = new LongLongMap(Long.MIN_VALUE);

  private final LongMap<SnapshotRetention> clientKeeps = new LongMap<>();

  /** By group: an applied entry that a repair wants to be in a snapshot. */
  private final LongLongMap wantedIndexes = new LongLongMap(0);

  /** The groups that shall be saved even without a new entry, because their tables have changed. */
  private final LongLongMap wantedAgain = new LongLongMap(0);

  /** Those of them whose newest snapshot is not worth keeping for anybody. */
  private final LongLongMap outdated = new LongLongMap(0);

  /** How long disk and budget let the log become; 0 if it takes no more writes as it is. */
  private long mostLogBytes;

  /** Before the log has grown to this length no group can be due. */
  private long nextAtBytes;

  /** Whether the log's far end is needed by a group that has nothing new to save. */
  private boolean isLogHeld;

  SnapshotDemand(Config config, Wal wal) {
    this.wal = wal;
    limits = config.limits();
    knobs = config.knobs();
    members = config.members().size();
    keptNanos = KEPT_ELECTION_TIMEOUTS * config.timing().electionTimeoutNanos();
    int before = 0;
    while (config.members().get(before).node() != config.node()) {
      before++;
    }
    place = before;
  }

  /** Of a group for which some client has asked. */
  SnapshotRetention ofClients(long group) {
    SnapshotRetention known = clientKeeps.get(group);
    if (known == null) {
      known = new SnapshotRetention(keptNanos);
      clientKeeps.put(group, known);
    }
    return known;
  }

  /** The newest snapshot of a group should stay the newest for a while. */
  void keep(long nowNanos, long group) {
    keptUntilNanos.put(group, Math.max(keptUntilNanos.get(group), nowNanos + keptNanos));
  }

  /** The same for a peer, which asks for the last piece or for an earlier one. */
  void keepForPeer(long nowNanos, long group, boolean isLast) {
    keptUntilNanos.put(group, nowNanos + (isLast ? 1 : MIDWAY_TIMES) * keptNanos);
  }

  /** Whether somebody may still be fetching the newest snapshot of a group. */
  boolean isKept(long nowNanos, long group) {
    return nowNanos < keptUntilNanos.get(group);
  }

  /** The newest snapshot of a group has to cover an entry that is applied. */
  void want(long group, long index) {
    wantedIndexes.put(group, Math.max(wantedIndexes.get(group), index));
  }

  void wantAgain(long group) {
    wantedAgain.put(group, 1);
  }

  /** A peer without room for a large snapshot asks for it for ever, though a new one would fit. */
  void outdate(long group) {
    outdated.put(group, 1);
  }

  /** A snapshot of a group begins. */
  void begins(long group) {
    outdated.remove(group);
    wantedAgain.remove(group);
  }

  /** The snapshots of a group count no more. */
  void forget(long group) {
    begins(group);
    wantedIndexes.remove(group);
    nextAtBytes = 0;
  }

  /** The log between two snapshots. More may be retained for followers, but a restart skips it. */
  static long intervalBytes(Limits limits, long dataBytes, long maxLogBytes) {
    return Math.min(
        limits.logToKeep(dataBytes, maxLogBytes), Math.max(2 * dataBytes, REPLAY_BYTES));
  }

  /** See {@link Snapshots#indexForLearner}. */
  long indexForLearner(GroupState group, long savedIndex) {
    if (isLongToReplay(group, savedIndex)) {
      return group.appliedIndex();
    }
    return isLongToReplay(group, 0) ? savedIndex : 0;
  }

  private boolean isLongToReplay(GroupState group, long afterIndex) {
    long bytes = wal.bytesBehind(group.group(), afterIndex);
    return bytes > 2 * SnapshotSave.itemBytes(group)
        && !knobs.allows(Knob.LEARNER_REPLAY_BYTES, bytes);
  }

  /** Whether no snapshot could shorten the log, when {@link #next} last looked. */
  boolean isLogHeld() {
    return isLogHeld;
  }

  /**
   * The group to save now, or null.
   *
   * @param reservedGroup can't be saved now
   */
  @Nullable
  GroupState next(long nowNanos, List<GroupState> groups, SnapshotFiles files, long reservedGroup) {
    long newMostBytes =
        wal.usedBytes() < Math.min(limits.logBudgetBytes(), wal.limit().budgetBytes())
            ? wal.mostBytes()
            : 0;
    if (newMostBytes != mostLogBytes) {
      mostLogBytes = newMostBytes;
      nextAtBytes = 0;
    }
    if (wal.writtenBytes() < nextAtBytes
        && !files.isAnySpoiled()
        && wantedIndexes.isEmpty()
        && wantedAgain.isEmpty()) {
      return null;
    }
    long mostKeptBytes = Math.min(wal.mostKeptBytes(), mostLogBytes);
    long dataBytes = 0;
    long furthest = 0;
    long furthestOfAll = 0; // a group that has applied nothing yet may do so at any moment
    long furthestOfNew = 0;
    GroupState next = null;
    GroupState urgent = null;

    for (GroupState group : groups) {
      dataBytes += SnapshotSave.itemBytes(group);
      SnapshotHeader newest = files.newest(group.group());
      long savedIndex = newest == null ? 0 : newest.index();
      long neededBytes = wal.bytesBehind(group.group(), savedIndex);
      furthestOfAll = Math.max(furthestOfAll, neededBytes);
      if (files.isLost(group.group())) {
        continue;
      }

      if (wantedIndexes.get(group.group()) <= savedIndex) {
        wantedIndexes.remove(group.group());
      }
      if (group.appliedIndex() > savedIndex) {
        furthestOfNew = Math.max(furthestOfNew, neededBytes);
      }
      boolean mayBegin = group.group() != reservedGroup && !group.isChanging();
      boolean isKept = isKept(nowNanos, group.group()) && neededBytes < mostKeptBytes;
      boolean isFree = (!isKept || outdated.containsKey(group.group())) && mayBegin;
      boolean isDamaged = files.isDamaged(group.group()) && mayBegin;
      boolean isWanted =
          wantedIndexes.containsKey(group.group())
              || (wantedAgain.containsKey(group.group())
                  && group.appliedIndex() >= Math.max(1, savedIndex));
      if (isDamaged || (isFree && isWanted)) {
        urgent = group;
      }
      if (isFree && neededBytes > furthest && group.appliedIndex() > savedIndex) {
        furthest = neededBytes;
        next = group;
      }
    }
    isLogHeld = furthestOfAll > furthestOfNew;
    long mostBytes = intervalBytes(limits, dataBytes, mostLogBytes);
    mostBytes -= mostBytes / SPREAD_PARTS * place / members;
    if (furthest > mostBytes) {
      return urgent == null ? next : urgent;
    }
    nextAtBytes = wal.writtenBytes() + mostBytes - furthestOfAll;
    return urgent;
  }
}
