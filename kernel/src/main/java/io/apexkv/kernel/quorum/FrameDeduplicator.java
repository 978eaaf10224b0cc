package io.apexkv.kernel.quorum;

import io.apexkv.kernel.base.LongLongMap;

/**
 * Deduplicates ASK and ASK_ANSWER frames by sequence number. Each send of a write then has at most
 * one answer, so a write with as many rejections as sends is stored nowhere.
 */
final class FrameDeduplicator {

  /** By peer: the last number that it was sent. */
  private final LongLongMap sent = new LongLongMap(0);

  /** By peer: the highest number received. */
  private final LongLongMap highest = new LongLongMap(0);

  /** By peer: bit n is set if the number n below the highest was received. */
  private final LongLongMap window = new LongLongMap(0);

  private long first = 1;

  /** Numbers are above those of earlier boots. */
  void booted(long bootCounter) {
    first = bootCounter << 40;
  }

  long next(int peer) {
    long number = Math.max(first, sent.get(peer) + 1);
    sent.put(peer, number);
    return number;
  }

  /** Whether a frame is new. A frame older than the window is treated as lost. */
  boolean isNew(int peer, long number) {
    if (number <= 0) {
      return true;
    }
    long behind = highest.get(peer) - number;
    long seen = window.get(peer);
    if (behind < 0) {
      highest.put(peer, number);
      window.put(peer, (-behind < Long.SIZE ? seen << -behind : 0) | 1);
      return true;
    }
    if (behind >= Long.SIZE || (seen & 1L << behind) != 0) {
      return false;
    }
    window.put(peer, seen | 1L << behind);
    return true;
  }

  /** No frame outlives its connection, and a peer may come back with an older disk. */
  void peerDown(int peer) {
    highest.remove(peer);
    window.remove(peer);
  }
}
