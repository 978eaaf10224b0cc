package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Accounts for the disk space that the snapshots of all groups need, and finds files to delete.
 *
 * <p>A group needs only the file of its newest snapshot. Its other file is <em>idle</em> unless it
 * is being written. Groups are saved in turn, so the node needs space for one file of each group,
 * plus one.
 */
public final class SnapshotSpace {
  private final List<GroupState> groups;
  private final SnapshotFiles files;
  private final LongPredicate isWritten;

  /** Cached by group, because counting visits all sessions. */
  private final LongLongMap sessionBytes = new LongLongMap(-1);

  private long usualBytes;
  private long minBytes;
  private long roundBytes;
  private long promisedBytes;
  private long inFlightBytes;

  /**
   * @param isWritten whether a group's next file is in use
   */
  SnapshotSpace(List<GroupState> groups, SnapshotFiles files, LongPredicate isWritten) {
    this.groups = groups;
    this.files = files;
    this.isWritten = isWritten;
  }

  /** Counts the sessions again, for the next {@link #measure}. */
  public void measureSessions() {
    for (int i = 0; i < groups.size(); i++) {
      GroupState state = groups.get(i);
      if (!state.isChanging()) {
        sessionBytes.put(state.group(), state.sessions().mostSavedBytes());
      }
    }
  }

  /** Looks at the data of all groups. */
  public void measure() {
    usualBytes = 0;
    promisedBytes = 0;
    inFlightBytes = 0;
    long newestBytes = 0;
    long largestUsual = 0;
    long largestLeast = 0;
    long largestTwice = 0;
    for (int i = 0; i < groups.size(); i++) {
      GroupState state = groups.get(i);
      long payloadBytes = payloadBytes(state);
      long newest = files.newestBytes(state.group());
      long usual = SnapshotFiles.newFileBytes(payloadBytes);
      long min = SnapshotFiles.leastFileBytes(payloadBytes);
      promisedBytes += state.promisedBytes();
      if (isWritten.test(state.group())) {
        inFlightBytes += Math.max(0, files.nextBytes(state.group()) - Math.max(newest, min));
      }
      usualBytes += Math.max(newest, usual);
      newestBytes += Math.max(newest, min);
      largestUsual = Math.max(largestUsual, usual);
      largestLeast = Math.max(largestLeast, min);
      largestTwice = Math.max(largestTwice, Math.min(newest, min));
    }
    usualBytes += largestUsual;
    minBytes = newestBytes + largestLeast;
    roundBytes = newestBytes + largestTwice;
  }

  /** The space in which all groups can be saved again and again. */
  public long usualBytes() {
    return usualBytes;
  }

  /** Like {@link #usualBytes}, with files that have almost no headroom. */
  public long minBytes() {
    return minBytes;
  }

  /** How much {@link #minBytes} grows when the snapshots that are being written complete. */
  public long inFlightBytes() {
    return inFlightBytes;
  }

  /** See {@link GroupState#promisedBytes}. */
  public long promisedBytes() {
    return promisedBytes;
  }

  /** The space in which each group can be saved once more, in such files. */
  public long roundBytes() {
    return roundBytes;
  }

  /** A group that is still to be loaded will have what its snapshot has. */
  private long payloadBytes(GroupState state) {
    SnapshotHeader newest = files.newest(state.group());
    return newest != null && state.appliedIndex() < newest.index()
        ? newest.payloadBytes()
        : SnapshotSave.itemBytes(state) + Math.max(0, sessionBytes.get(state.group()));
  }

  /** By how much the data would grow if a group had this payload; 0 if it would not. */
  public long growthBytes(long group, long payloadBytes) {
    for (GroupState state : groups) {
      if (state.group() == group) {
        return Math.max(0, payloadBytes - payloadBytes(state));
      }
    }
    return 0;
  }

  /** Whether the next file of any group is in use. */
  public boolean isAnyWritten() {
    for (GroupState state : groups) {
      if (isWritten.test(state.group())) {
        return true;
      }
    }
    return false;
  }

  /**
   * The largest file of a group beside which any group's snapshot can still be replaced by one of
   * its size. A larger one could stay for ever.
   *
   * @param spaceBytes for all snapshots
   */
  public long replaceableBytes(long group, long spaceBytes) {
    long leftBytes = spaceBytes;
    long largestOther = 0;
    for (GroupState state : groups) {
      long newest = state.group() == group ? 0 : files.newestBytes(state.group());
      leftBytes -= newest;
      largestOther = Math.max(largestOther, newest);
    }
    return Math.max(files.newestBytes(group), Math.min(leftBytes / 2, leftBytes - largestOther));
  }

  /** Bytes of the files that {@link #deleteIdle} can delete. */
  public long idleBytes() {
    return idleBytes(/* group= */ -1);
  }

  /** Bytes of the files that a new file of this group may take the place of. */
  public long idleBytes(long group) {
    long bytes = 0;
    for (GroupState state : groups) {
      long other = state.group();
      if (other == group || (!isWritten.test(other) && !files.keepsNext(other))) {
        bytes += files.nextBytes(other);
      }
    }
    return bytes;
  }

  /** Begins to delete an idle file; false if there is none. */
  public boolean deleteIdle(Runnable then) {
    for (int i = 0; i < groups.size(); i++) {
      long group = groups.get(i).group();
      if (!isWritten.test(group) && files.deleteNext(group, then)) {
        return true;
      }
    }
    return false;
  }

  /** A group whose data has shrunk, so that a new snapshot would give space back; or null. */
  @Nullable
  GroupState shrunk(LongPredicate maySave) {
    for (int i = 0; i < groups.size(); i++) {
      GroupState state = groups.get(i);
      long group = state.group();
      if (files.wouldShrink(group, payloadBytes(state)) && maySave.test(group)) {
        return state;
      }
    }
    return null;
  }
}
