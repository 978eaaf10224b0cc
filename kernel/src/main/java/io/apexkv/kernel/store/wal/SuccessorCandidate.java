package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.store.io.Sectors;

/**
 * One of the two offsets at which the batch after the last intact one could start. Recovery uses it
 * to tell a torn write from corruption that may have destroyed a durable batch.
 *
 * <pre>
 * the first block has                  a durable successor would reach
 * -----------------------------------  ----------------------------------------------------
 * an older sector, or a blank          nowhere: it would have overwritten that sector
 * sector 0 of a successor              as far as that sector says
 * else, if a successor has any sector  as far as the longest batch
 * else                                 over the first block; it would have left no zeros there
 * </pre>
 */
final class SuccessorCandidate {

  private static final int NOWHERE = -1;

  private final int offset;
  private final int longestBytes;
  private int reachBytes;
  private boolean hasOlderSector;
  private int damagedAt = NOWHERE;

  /** Of the successor whose sector 0 is there; 0 if none is. */
  private long sequence;

  private int foundBytes;

  /**
   * @param isLikely false if a successor would have fitted into the place before this one
   */
  SuccessorCandidate(int offset, int longestBytes, boolean isLikely) {
    this.offset = offset;
    this.longestBytes = longestBytes;
    reachBytes = isLikely ? Sectors.BLOCK_BYTES : 0;
  }

  int offset() {
    return offset;
  }

  void damaged(int fileOffset) {
    damagedAt = damagedAt == NOWHERE ? fileOffset : damagedAt;
  }

  void older(int fileOffset) {
    hasOlderSector |= fileOffset - offset < Sectors.BLOCK_BYTES;
  }

  /** Sector 0 of a successor, which comes before {@link #torn} of the same sector. */
  void begins(long successor, int bytes) {
    sequence = successor;
    reachBytes = bytes;
  }

  void torn(long successor) {
    if (sequence == 0) {
      reachBytes = longestBytes;
    } else if (successor == sequence) {
      foundBytes += Sectors.SECTOR_BYTES;
    }
  }

  /** Whether a damaged sector may be one of a successor that was durable. */
  boolean mayHideBatch() {
    return !hasOlderSector && damagedAt != NOWHERE && damagedAt - offset < reachBytes;
  }

  /** The first damaged sector. */
  int damagedAt() {
    return damagedAt;
  }

  /** Whether all sectors of a successor are there. Then an earlier read of them was wrong. */
  boolean hasWholeBatch() {
    return sequence != 0 && foundBytes == reachBytes;
  }
}
