package io.apexkv.kernel.replica;

import io.apexkv.kernel.raft.Group;
import java.nio.ByteBuffer;

/** What replicas know of the node's log on disk. */
public interface LogView {

  /** Takes entries that were read. They stay where they are until {@link #endRead}. */
  interface Run {
    void answer(long firstIndex, int count, ByteBuffer buffer, int offset);
  }

  /** Reads entries of a group from this index on. Then the next flush visits the group. */
  void readForApply(Group group, long index, Run run);

  /** What was read last is not needed any more; until then nothing else is read. */
  void endRead();

  /** The version up to which the disk notes that a group's log is committed; 0 if it does not. */
  long committedVersion(long group);

  /** Bytes of the log so far. */
  long usedBytes();

  /** Its budget: the configured one, or less on a small disk. */
  long budgetBytes();

  /** The length from which it takes no entries with a value; or none without one. */
  long fullBytes(boolean hasValue);

  /** How far it may go beyond that now, because a snapshot advances that will shorten it. */
  long graceBytes();

  /** Whether its last file is used up, and a snapshot that advances will free another. */
  boolean awaitsFile();

  /** Bytes of values that the disk has room for, in its snapshots. */
  long valueRoomBytes();

  /** Whether the disk has no room for more log, or for more data. */
  boolean isFull();
}
