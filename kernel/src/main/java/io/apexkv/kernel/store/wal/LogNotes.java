package io.apexkv.kernel.store.wal;

import java.nio.ByteBuffer;

/**
 * What a superblock knows of the log, so that a node can go on when the log is damaged. It is
 * stored from level 2 on.
 *
 * @param segmentBytes the size of all segments, which tells a truncated file from a wrong option; 0
 *     if it is not known
 * @param skippedBlocks is added to the {@linkplain SuperblockNotes#logPosition position} of the
 *     log, so that a cut does not set that back
 * @param mapCommitTerm of the entry at {@link Superblock#mapCommitIndex}; 0 if it is not known
 * @param endedDoubts is stored behind the others, as a part of its own
 */
public record LogNotes(
    int segmentBytes, long skippedBlocks, long mapCommitTerm, EndedDoubts endedDoubts) {

  public static final LogNotes NONE = new LogNotes(0, 0, 0, EndedDoubts.NONE);

  static final int BYTES = 20;

  LogNotes withSegmentBytes(int bytes) {
    return new LogNotes(bytes, skippedBlocks, mapCommitTerm, endedDoubts);
  }

  LogNotes skipping(long moreBlocks) {
    return new LogNotes(segmentBytes, skippedBlocks + moreBlocks, mapCommitTerm, endedDoubts);
  }

  LogNotes withMapCommitTerm(long term) {
    return new LogNotes(segmentBytes, skippedBlocks, term, endedDoubts);
  }

  LogNotes with(EndedDoubts others) {
    return new LogNotes(segmentBytes, skippedBlocks, mapCommitTerm, others);
  }

  void encode(ByteBuffer out) {
    out.putInt(segmentBytes).putLong(skippedBlocks).putLong(mapCommitTerm);
  }

  static LogNotes decode(ByteBuffer in) {
    return new LogNotes(in.getInt(), in.getLong(), in.getLong(), EndedDoubts.NONE);
  }
}
