package io.apexkv.kernel.replica;

import io.apexkv.kernel.raft.Group;
import java.nio.ByteBuffer;

/** The replicas' read-only view of the node's WAL: its entries, size and limits. */
public interface LogView {

  /** Receives entries that were read. The buffer is valid until {@link #endRead}. */
  interface Run {
    void answer(long firstIndex, int count, ByteBuffer buffer, int offset);
  }

  /** Reads entries of a group from this index on. Then the next flush visits the group. */
  void readForApply(Group group, long index, Run run);

  /** Releases the last read. No other read starts before this call. */
  void endRead();

  /** The version up to which the disk notes that a group's log is committed; 0 if it does not. */
  long committedVersion(long group);

  /** Bytes of the log so far. */
  long usedBytes();

  /** The log's size budget: as configured, or less on a small disk. */
  long budgetBytes();

  /** The log size at which entries with a value, or those without, are rejected. */
  long fullBytes(boolean hasValue);

  /**
   * How far the log may exceed {@link #fullBytes} while a snapshot that will shorten it progresses.
   */
  long graceBytes();

  /**
   * Whether the last log file is full, and a snapshot in progress will free another; or whether a
   * full disk waits for a compaction's next table.
   */
  boolean awaitsFile();

  /** How many more value bytes fit on disk, in snapshots. */
  long valueHeadroomBytes();

  /** How many value bytes a full disk may still take, if that lets it free more. */
  long overdraftBytes();

  /** Whether the disk has no space for more log, or for more data. */
  boolean isFull();
}
