package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * The body of STATE_WANTED: a snapshot request from a replica that has lost its state.
 *
 * @param index the entry that the snapshot has to cover
 * @param term that entry's term in the sender's log
 * @param isCommitted whether the sender knows that the entry is committed
 */
public record StateWanted(long group, long index, long term, boolean isCommitted) {

  public static final int BYTES = 32;

  /** Whether a snapshot covers the entry, or proves that it was never committed. */
  public boolean isMetBy(long snapshotIndex, long snapshotTerm) {
    return snapshotIndex >= index || snapshotTerm > term;
  }

  public void encode(ByteBuffer buffer, int body) {
    buffer.putLong(body, group).putLong(body + 8, index).putLong(body + 16, term);
    buffer.putLong(body + 24, isCommitted ? 1 : 0);
  }

  /** Decodes a body; null if it is invalid for a replica in {@code senderTerm}. */
  public static @Nullable StateWanted decode(
      ByteBuffer buffer, int body, int length, long senderTerm) {
    if (length != BYTES) {
      return null;
    }
    long index = buffer.getLong(body + 8);
    long term = buffer.getLong(body + 16);
    return index < 0 || term < 0 || term > senderTerm
        ? null
        : new StateWanted(buffer.getLong(body), index, term, buffer.getLong(body + 24) == 1);
  }
}
