package io.apexkv.kernel.quorum;

import java.nio.ByteBuffer;

/** The log of this server's local group, whose entries are {@link RegisterOp}s. */
public interface LocalLog {
  /** What {@link #append} answers if memory, log or disk have no room. */
  long NO_ROOM = 0;

  /** Whether all entries of earlier boots are applied, and further ones can be. */
  boolean isReady();

  /**
   * Appends a copy of an operation. It is {@linkplain QuorumNode#apply applied} when it is on disk.
   *
   * @return its index, or {@link #NO_ROOM}
   */
  long append(ByteBuffer buffer, int op);

  /** Bytes of memory that are left for clients' values; 0 if they are refused. */
  long freeBytes();

  /** Whether values are refused for lack of disk space. */
  boolean isDiskFull();

  /** The index of the last entry that was applied. */
  long appliedIndex();

  /** Whether a write of so many bytes should wait for memory that is being freed. */
  boolean awaitsMemory(int bytes);
}
