package io.apexkv.client;

import java.util.ArrayDeque;
import java.util.function.LongConsumer;

/**
 * Lets the {@link HistoryWatch}es of one client wait at the leader in turns. A node may take only
 * 32 requests of a connection at a time, so many that wait there would hold up all others.
 */
final class PollTurns {

  private static final int MOST_AT_ONCE = 16;

  /** If there are more, their waits are so short that each has a turn in about this time. */
  private static final long ROUND_MILLIS = 100;

  /** Whether the last poll of any watch has failed for want of a leader. */
  volatile boolean isCutOff;

  private final long usualMillis;
  private final ArrayDeque<LongConsumer> waiting = new ArrayDeque<>();
  private int underWay;
  private boolean isBeginning;

  PollTurns(long usualMillis) {
    this.usualMillis = usualMillis;
  }

  /** Tells a poll in its turn how long it may wait. It has to call {@link #end} afterwards. */
  void add(LongConsumer poll) {
    synchronized (this) {
      waiting.addLast(poll);
    }
    beginDue();
  }

  void end() {
    synchronized (this) {
      underWay--;
    }
    beginDue();
  }

  /** A poll may end at once, so one loop begins all, and not each the next. */
  private void beginDue() {
    for (boolean isFirst = true; ; isFirst = false) {
      LongConsumer poll;
      long millis;
      synchronized (this) {
        if (isFirst && isBeginning) {
          return;
        }
        isBeginning = underWay < MOST_AT_ONCE && !waiting.isEmpty();
        if (!isBeginning) {
          return;
        }
        int polls = underWay++ + waiting.size();
        millis =
            polls < MOST_AT_ONCE ? usualMillis : Math.max(1, ROUND_MILLIS * MOST_AT_ONCE / polls);
        poll = waiting.removeFirst();
      }
      poll.accept(Math.min(millis, usualMillis));
    }
  }
}
