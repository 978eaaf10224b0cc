package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.FileId;
import java.nio.ByteBuffer;

/**
 * Gets what recovery finds, after it has told what snapshots there are: for each group a {@link
 * #start} before anything else of the group, then truncations and entries in the order of the log,
 * at the end one {@link #hardState} each, and then {@link #recovered}. Group 0 and the local group
 * are among them only if they have had a term.
 */
public interface RecoverySink {

  /**
   * The data directory has these files. Snapshots may be among them, which are to be found now.
   *
   * @param rows as {@link io.apexkv.kernel.Host#diskList} describes them, valid during the call
   * @param length bytes of all rows, from 0 on
   * @param then to be run when {@link #coveredIndex} knows the answer
   */
  void files(ByteBuffer rows, int length, Runnable then);

  /** The superblock is read. It says whether this node has ever applied a table of users. */
  default void superblockRead(boolean hasUsers) {}

  /**
   * The last entry of a group whose effect a durable snapshot holds, 0 if there is none. Recovery
   * may leave out entries up to there.
   */
  long coveredIndex(long group);

  /** The same if this node made the snapshot itself, so that its log was durable so far; else 0. */
  default long savedIndex(long group) {
    return 0;
  }

  /**
   * The log of a group begins here and is empty. What was shown of the group before is void.
   *
   * @param termBefore term of the entry before, 0 if there is none
   */
  void start(long group, long firstIndex, long termBefore);

  /**
   * Entries of the group at and above this index are void; it is one of those shown, or the next.
   */
  void truncate(long group, long fromIndex);

  /**
   * Consecutive entries of a group behind those shown, whole, in their encoded form; valid during
   * the call.
   *
   * @param offset of the first entry's header in the buffer
   * @param length bytes of all of them
   */
  void entries(long group, long firstIndex, int count, ByteBuffer buffer, int offset, int length);

  /**
   * The batch here is damaged, and had only plain entries. They follow as {@link #entries}: a
   * {@linkplain io.apexkv.kernel.wire.EntryCodec#PLACEHOLDER placeholder} for each.
   */
  default void batchLost(FileId file, long offset) {}

  /** Entries that were shown as placeholders, if at all; valid during the call. */
  default void filled(long group, long firstIndex, int count, ByteBuffer buffer, int offset) {}

  /**
   * Parked entries stand directly before the first one that the group has so far. They come when
   * the log is read, the last file first. They need not be committed.
   */
  default void parked(long group, ParkedFileIndex run) {}

  /** An entry of the last {@link #parked} file is a placeholder, and the log has no fill for it. */
  default void parkedHole(long group, long index) {}

  /** The hard state of a group (Raft, figure 2); {@code votedFor} is 0 for none. */
  void hardState(long group, long term, long votedFor);

  /** The {@code Life} of a group, if it is not the first; after its hard state. */
  default void life(long group, long life) {}

  /** Draws the {@code BootRecord.firstBootId} of a directory that has none. */
  default long firstBootId(long bootCounter) {
    return 0;
  }

  /** What a crash left of a batch that was never acknowledged begins here; it is not used. */
  void tornTailCut(long file, long offset);

  /**
   * Recovery ended, and everything shown is durable; the node may serve, vote and campaign.
   *
   * @param bootCounter this boot's, above every earlier one, durable
   * @param entries how many log entries there are, of all groups
   */
  void recovered(long bootCounter, long entries);
}
