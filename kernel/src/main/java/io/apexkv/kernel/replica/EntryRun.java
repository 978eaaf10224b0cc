package io.apexkv.kernel.replica;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.log.EntryRef;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;

/**
 * Entries that have left memory, on their way to be applied: a run that was read from the log.
 *
 * <p>They stay where the log has read them, and the log reads nothing else meanwhile. So appliers
 * that are behind take turns, and need no memory of their own. One that can't go on has to {@link
 * #release} its run, and reads it again later.
 *
 * <p>What the disk has is not always what the log is: behind the committed entries a leader may
 * have others in their place by the time at which the read ends, and the disk may still have the
 * old ones even of those that are committed in memory. So a read is good for the entries only that
 * were durable and committed when it was asked for. Those stay.
 */
final class EntryRun implements LogView.Run {

  private final LogView log;

  /** Where the run is; null if there is none. */
  private @Nullable ByteBuffer entries;

  private long firstIndex;
  private int count;
  private int position;
  private boolean asked;

  /** The last entry that the read under way is good for. */
  private long lastAsked;

  EntryRun(LogView log) {
    this.log = log;
  }

  /**
   * Points {@code out} at a group's entry, in this run or in memory; or else asks the log for it.
   */
  boolean find(Group group, long index, EntryRef out) {
    if (entry(index, out)) {
      return true;
    }
    if (group.entryInTail(index, out)) {
      release();
      return true;
    }
    if (!asked) {
      release(); // it is of before a snapshot
      asking(Math.min(group.view().commitIndex(), group.view().durableIndex()));
      log.readForApply(group, index, this);
    }
    return false;
  }

  /** Whether a read is under way. */
  boolean asked() {
    return asked;
  }

  /**
   * A read begins.
   *
   * @param lastIndex the last entry that is durable and committed
   */
  void asking(long lastIndex) {
    asked = true;
    lastAsked = lastIndex;
  }

  @Override
  public void answer(long newFirstIndex, int newCount, ByteBuffer buffer, int offset) {
    asked = false;
    entries = buffer;
    firstIndex = newFirstIndex;
    count = (int) Math.min(newCount, lastAsked - newFirstIndex + 1);
    position = offset;
    if (count == 0) {
      release();
    }
  }

  /** Points {@code out} at an entry if it is the next of the run. */
  boolean entry(long index, EntryRef out) {
    ByteBuffer buffer = entries;
    if (buffer == null || index != firstIndex) {
      return false;
    }
    out.set(buffer, position);
    return true;
  }

  /** How many entries are left, from the one that {@link #entry} points at. */
  int count() {
    return entries == null ? 0 : count;
  }

  /** Steps behind the entry that {@link #entry} pointed at. */
  void next() {
    ByteBuffer buffer = entries;
    if (buffer != null) {
      position += EntryCodec.bytes(buffer, position);
      firstIndex++;
      count--;
      if (count == 0) {
        release();
      }
    }
  }

  /** Whether no entry of a run is left. */
  boolean isEmpty() {
    return entries == null;
  }

  /** Lets the log read something else. */
  void release() {
    if (entries != null) {
      entries = null;
      log.endRead();
    }
  }
}
