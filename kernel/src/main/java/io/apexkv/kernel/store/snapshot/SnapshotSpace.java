package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Accounts for the disk space that the snapshots of all groups need, and finds files to delete.
 *
 * <p>A group needs only the file of its newest snapshot. Its other file is <em>idle</em> unless it
 * is being written.
 */
public final class SnapshotSpace {
  private final List<GroupState> groups;
  private final SnapshotFiles files;
  private final LongPredicate isWritten;

  /** Cached by group, because counting visits all sessions. */
  private final LongLongMap sessionBytes = new LongLongMap(-1);

  private final SnapshotNeeds needs = new SnapshotNeeds();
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
    needs.clear();
    promisedBytes = 0;
    inFlightBytes = 0;
    for (int i = 0; i < groups.size(); i++) {
      GroupState state = groups.get(i);
      long payloadBytes = payloadBytes(state);
      long newest = files.newestBytes(state.group());
      needs.add(payloadBytes, newest);
      promisedBytes += state.promisedBytes();
      if (isWritten.test(state.group())) {
        long min = SnapshotFiles.leastFileBytes(payloadBytes);
        inFlightBytes += Math.max(0, files.nextBytes(state.group()) - Math.max(newest, min));
      }
    }
  }

  /** As of the last {@link #measure}. */
  public SnapshotNeeds needs() {
    return needs;
  }

  /**
   * How much {@link SnapshotNeeds#minBytes} grows when the snapshots that are being written
   * complete.
   */
  public long inFlightBytes() {
    return inFlightBytes;
  }

  /** See {@link GroupState#promisedBytes}. */
  public long promisedBytes() {
    return promisedBytes;
  }

  /** Estimates the current data in the newest snapshots. */
  public long liveBytes() {
    long bytes = 0;
    for (GroupState state : groups) {
      SnapshotHeader newest = files.newest(state.group());
      bytes += newest == null ? 0 : Math.min(newest.payloadBytes(), payloadBytes(state));
    }
    return bytes;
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
