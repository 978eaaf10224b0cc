package io.apexkv.kernel.store.superblock;

import java.nio.ByteBuffer;

/**
 * The superblock's metadata about the write-ahead log, with which a node recovers from log
 * corruption. It is stored from level 2 on.
 *
 * @param segmentBytes the size of all segments, which tells a truncated file from a wrong option; 0
 *     if it is not known
 * @param skippedBlocks is added to the {@linkplain SuperblockNotes#logPosition position} of the
 *     log, so that a cut does not set that back
 * @param mapCommitTerm of the entry at {@link Superblock#mapCommitIndex}; 0 if it is not known
 * @param endedDoubts is stored behind the others, as a part of its own
 * @param restrictionIndex only a user table after this entry of group 0 can end {@link
 *     Superblock#ACCESS_RESTRICTED}. Unlike the commit index, it outlasts a truncation of the log.
 *     A part of its own from level 4 on; 0 without one
 * @param fenceIndex the node serves no client before it has applied group 0 up to this entry. It is
 *     stored likewise
 */
public record LogMetadata(
    int segmentBytes,
    long skippedBlocks,
    long mapCommitTerm,
    RecoveredGroups endedDoubts,
    long restrictionIndex,
    long fenceIndex) {

  public static final LogMetadata NONE = new LogMetadata(0, 0, 0, RecoveredGroups.NONE, 0, 0);

  static final int BYTES = 20;

  public LogMetadata withSegmentBytes(int bytes) {
    return new LogMetadata(
        bytes, skippedBlocks, mapCommitTerm, endedDoubts, restrictionIndex, fenceIndex);
  }

  public LogMetadata skipping(long moreBlocks) {
    return new LogMetadata(
        segmentBytes,
        skippedBlocks + moreBlocks,
        mapCommitTerm,
        endedDoubts,
        restrictionIndex,
        fenceIndex);
  }

  LogMetadata withMapCommitTerm(long term) {
    return new LogMetadata(
        segmentBytes, skippedBlocks, term, endedDoubts, restrictionIndex, fenceIndex);
  }

  LogMetadata with(RecoveredGroups others) {
    return new LogMetadata(
        segmentBytes, skippedBlocks, mapCommitTerm, others, restrictionIndex, fenceIndex);
  }

  LogMetadata withRestrictionIndex(long index) {
    return new LogMetadata(
        segmentBytes, skippedBlocks, mapCommitTerm, endedDoubts, index, fenceIndex);
  }

  LogMetadata withFenceIndex(long index) {
    return new LogMetadata(
        segmentBytes, skippedBlocks, mapCommitTerm, endedDoubts, restrictionIndex, index);
  }

  void encode(ByteBuffer out) {
    out.putInt(segmentBytes).putLong(skippedBlocks).putLong(mapCommitTerm);
  }

  static LogMetadata decode(ByteBuffer in) {
    return new LogMetadata(in.getInt(), in.getLong(), in.getLong(), RecoveredGroups.NONE, 0, 0);
  }
}
