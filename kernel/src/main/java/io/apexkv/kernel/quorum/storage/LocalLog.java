package io.apexkv.kernel.quorum.storage;

import java.nio.ByteBuffer;

/** The log of this server's local group, whose entries are {@link RegisterOp}s. */
public interface LocalLog {
  /** What {@link #append} answers if memory, log or disk have no room. */
  long NO_ROOM = 0;

  /** Whether all entries of earlier boots are applied, and further ones can be. */
  boolean isReady();

  /**
   * Appends a copy of an operation. It is {@linkplain io.apexkv.kernel.quorum.QuorumNode#apply
   * applied} when it is on disk.
   *
   * @return its index, or {@link #NO_ROOM}
   */
  default long append(ByteBuffer buffer, int op) {
    return append(buffer, op, false);
  }

  /**
   * @param overdraws whether a full disk takes the value, after {@link #mayOverdraw} allowed it
   */
  long append(ByteBuffer buffer, int op, boolean overdraws);

  /** Whether the disk is full, but its reserves can spare a value of this size. */
  boolean mayOverdraw(int bytes);

  /** Bytes of memory that are left for clients' values; 0 if they are refused. */
  long freeBytes();

  /** Whether values are refused for lack of disk space. */
  boolean isDiskFull();

  /** The index of the last entry that was applied. */
  long appliedIndex();

  /** Whether a write of so many bytes should wait for memory that is being freed. */
  boolean awaitsMemory(int bytes);
}
