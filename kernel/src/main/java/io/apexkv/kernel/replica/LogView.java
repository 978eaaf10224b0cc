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

  /** Whether the disk has no room for more log. */
  boolean isFull();
}
