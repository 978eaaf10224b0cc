package io.apexkv.kernel.store.wal;

import java.nio.ByteBuffer;

/**
 * Gets the records of intact batches as they are, in the order of the log. Each method does nothing
 * by itself.
 */
public interface LogVisitor {

  /** The {@code Life} of a group. If it is a later one, all entries of the group are void. */
  default void life(long group, long life) {}

  /** The hard state of a group (Raft, figure 2); {@code votedFor} is 0 for none. */
  default void hardState(long group, long term, long votedFor) {}

  /**
   * Where a segment begins, the log of a group ends with this entry, 0 for none. If earlier
   * segments are gone, what is left of the group's log begins behind it.
   */
  default void head(long group, long lastIndex, long lastTerm) {}

  /**
   * Entries of the group at and above this index are void.
   *
   * @param termBefore term of the entry before, 0 if there is none; that entry itself may be gone
   */
  default void truncate(long group, long fromIndex, long termBefore) {}

  /** What the log has of the group is void: it begins here, behind an entry of this term. */
  default void start(long group, long firstIndex, long termBefore) {}

  /**
   * Consecutive entries of a group, whole, in their encoded form; valid during the call.
   *
   * @param offset of the first entry's header in the buffer
   * @param length bytes of all of them
   */
  default void entries(
      long group, long firstIndex, int count, ByteBuffer buffer, int offset, int length) {}

  /** Entries that a damaged batch had are here again, from a peer. */
  default void fill(long group, long firstIndex, int count) {}
}
