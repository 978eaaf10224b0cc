package io.apexkv.kernel.replica;

import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.store.Slabs;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;

/**
 * The order in which a node applies, after a restart, what its log held: that of the log, across
 * groups.
 *
 * <p>Why: memory for an entry was promised when it was appended, so all that stands before any
 * point of the log fits into memory together. Other selections need not. If groups that were large
 * one after the other become large at once, each waits for memory that only deletions of another
 * one would free, forever.
 *
 * <p>So the log is divided into <em>stretches</em>. A group begins the next one when all groups
 * have finished this one; within a stretch they go on side by side. Its entries are so few that the
 * reserve ({@link Slabs#reservedBytes}) has room for them in any order. The first stretch is
 * longer, since it begins with empty memory: a log that is much smaller than memory is one stretch,
 * and has no order.
 *
 * <p>A state that is loaded from a snapshot has its place in this order too: that of its last
 * entry. It may be larger than a stretch, and then has one of its own. So has a parked file, before
 * all others.
 *
 * <p>Two kinds of groups don't hold up others. One is stalled: where leaders are on several nodes,
 * an entry may stand in this log before the deletions that made room for it. The other isn't known
 * to be committed, after the others have waited for it for {@value #PATIENCE} election timeouts:
 * its leader may be out of reach.
 */
public final class ReplayOrder {

  /** A stretch has at most one part in so many of the memory that is free for it. */
  private static final int PARTS = 4;

  /** Election timeouts. */
  private static final int PATIENCE = 20;

  /** By place. */
  private @Nullable GroupView[] groups = new @Nullable GroupView[1];

  private final long stretchBytes;
  private final long patienceNanos;

  /**
   * For each stretch that is not finished, in the order of the log: the last index of each group.
   */
  private final ArrayDeque<long[]> stretches = new ArrayDeque<>();

  /** When groups that wait for one without committed entries go on; 0 if none has waited yet. */
  private long patienceEndsNanos;

  /** By place: the index of the state that will be loaded, and its bytes; 0 if none. */
  private long[] snapshotIndexes = new long[1];

  private long[] snapshotBytes = new long[1];

  // While the log is read, the stretch at its end:
  private long[] lastIndexes = new long[1];
  private long bytesLeft;

  public ReplayOrder(Slabs slabs, Timing timing) {
    stretchBytes = slabs.reservedBytes() / PARTS;
    patienceNanos = PATIENCE * timing.electionTimeoutNanos();
    bytesLeft = slabs.mostBytes() / PARTS;
  }

  /** The node has a group at a place. Groups that are not added have no place in the order. */
  void add(int place, GroupView group) {
    if (place >= groups.length) {
      groups = Arrays.copyOf(groups, 2 * place);
      lastIndexes = Arrays.copyOf(lastIndexes, 2 * place);
      snapshotIndexes = Arrays.copyOf(snapshotIndexes, 2 * place);
      snapshotBytes = Arrays.copyOf(snapshotBytes, 2 * place);
      for (int left = stretches.size(); left > 0; left--) {
        stretches.addLast(Arrays.copyOf(stretches.removeFirst(), 2 * place));
      }
    }
    groups[place] = group;
    lastIndexes[place] = 0;
  }

  /**
   * The group at a place is dropped, or its log is: nobody waits for it, and it waits for nobody.
   */
  public void remove(int place) {
    if (!has(place)) {
      return;
    }
    groups[place] = null;
    for (long[] stretch : stretches) {
      stretch[place] = Long.MAX_VALUE;
    }
  }

  private boolean has(int place) {
    return place < groups.length && groups[place] != null;
  }

  // Recovery: what the log holds, in its order.

  /**
   * The state of the group at a place after an entry will be loaded; what is before is not applied.
   */
  public void snapshot(int place, long index, long bytes) {
    if (has(place)) {
      snapshotIndexes[place] = index;
      snapshotBytes[place] = bytes;
    }
  }

  /** The log of that group begins at an index. */
  public void begins(int place, long firstIndex) {
    if (firstIndex == 1) {
      truncate(place, 1); // what came before was of a replica that was dropped
    }
    if (has(place)
        && snapshotIndexes[place] < firstIndex
        && lastIndexes[place] < snapshotIndexes[place]) {
      add(place, snapshotIndexes[place], snapshotBytes[place]);
    }
  }

  /** Entries of that group, up to an index. */
  public void entries(int place, long lastIndex, int bytes) {
    if (has(place) && lastIndex >= snapshotIndexes[place]) {
      boolean isLoadedHere = lastIndexes[place] < snapshotIndexes[place];
      add(place, lastIndex, bytes + (isLoadedHere ? snapshotBytes[place] : 0));
    }
  }

  private void add(int place, long lastIndex, long bytes) {
    if (bytes > bytesLeft) {
      stretches.addLast(lastIndexes.clone());
      bytesLeft = stretchBytes;
    }
    bytesLeft -= bytes;
    lastIndexes[place] = lastIndex;
  }

  /** Entries of that group at and above an index are void; others may come instead. */
  public void truncate(int place, long fromIndex) {
    if (!has(place)) {
      return;
    }
    // Before the place of a snapshot there is nothing to apply.
    long left = fromIndex > snapshotIndexes[place] ? fromIndex - 1 : 0;
    lastIndexes[place] = Math.min(lastIndexes[place], left);
    Iterator<long[]> latest = stretches.descendingIterator();
    while (latest.hasNext()) {
      long[] stretch = latest.next();
      if (stretch[place] < fromIndex) {
        return;
      }
      stretch[place] = left;
    }
  }

  /** Parked entries of that group, up to an index. They are older than all that the log holds. */
  public void parked(int place, long lastIndex, long bytes) {
    if (!has(place)) {
      return;
    }
    lastIndexes[place] = Math.max(lastIndexes[place], lastIndex);
    for (long[] stretch : stretches) {
      stretch[place] = Math.max(stretch[place], lastIndex);
    }
    if (stretches.isEmpty() && bytes <= bytesLeft) {
      bytesLeft -= bytes;
    } else {
      long[] own = new long[lastIndexes.length];
      own[place] = lastIndex;
      stretches.addFirst(own);
    }
  }

  /** This was all. */
  public void recovered() {
    if (!stretches.isEmpty()) {
      stretches.addLast(lastIndexes.clone());
    }
  }

  // Replay.

  /** The last entry that the group at a place may apply now. */
  long lastIndex(int place) {
    long[] first = stretches.peekFirst();
    return first == null || !has(place) ? Long.MAX_VALUE : first[place];
  }

  /**
   * Whether groups may have become able to go on since they were last tried.
   *
   * @param moved whether one of them did something then: it may have freed memory for another one
   */
  boolean goesOn(boolean moved, long nowNanos) {
    if (stretches.isEmpty()) {
      return false;
    }
    if (moved) {
      return true;
    }
    boolean isFinished = isFinished(nowNanos);
    if (isFinished) {
      stretches.removeFirst();
    }
    return isFinished;
  }

  private boolean isFinished(long nowNanos) {
    boolean isAwaited = false;
    boolean othersWait = false;
    for (int place = 0; place < groups.length; place++) {
      GroupView view = groups[place];
      if (view == null) {
        continue;
      }
      boolean hasCommitted = view.appliedIndex() < view.commitIndex();
      if (view.appliedIndex() >= Math.min(lastIndex(place), view.lastIndex())) {
        othersWait |= hasCommitted;
      } else if (!hasCommitted) {
        isAwaited = true;
      } else if (!view.isStalled()) {
        return false;
      }
    }
    return !isAwaited || (othersWait && isPatienceOver(nowNanos));
  }

  private boolean isPatienceOver(long nowNanos) {
    if (patienceEndsNanos == 0) {
      patienceEndsNanos = nowNanos + patienceNanos;
    }
    return nowNanos >= patienceEndsNanos;
  }
}
