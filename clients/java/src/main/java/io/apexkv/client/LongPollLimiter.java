package io.apexkv.client;

import java.util.ArrayDeque;
import java.util.function.LongConsumer;

/**
 * Limits the concurrent long polls of one client's {@link HistoryWatch}es. A node may accept only
 * 32 in-flight requests per connection, so too many long polls would block all other requests.
 */
final class LongPollLimiter {

  private static final int MAX_AT_ONCE = 16;

  /** Above the limit, polls are shortened so that each watch polls about once in this time. */
  private static final long ROUND_MILLIS = 100;

  /** Whether the last poll of any watch has failed for want of a leader. */
  volatile boolean isCutOff;

  private final long defaultWaitMillis;
  private final ArrayDeque<LongConsumer> waiting = new ArrayDeque<>();
  private int inFlight;
  private boolean isDispatching;

  LongPollLimiter(long defaultWaitMillis) {
    this.defaultWaitMillis = defaultWaitMillis;
  }

  /**
   * Queues a poll. When started, it receives its maximum wait, and must later call {@link #end}.
   */
  void add(LongConsumer poll) {
    synchronized (this) {
      waiting.addLast(poll);
    }
    dispatch();
  }

  void end() {
    synchronized (this) {
      inFlight--;
    }
    dispatch();
  }

  /** Starts queued polls. A poll may complete synchronously, so this loops to avoid recursion. */
  private void dispatch() {
    for (boolean isFirst = true; ; isFirst = false) {
      LongConsumer poll;
      long millis;
      synchronized (this) {
        if (isFirst && isDispatching) {
          return;
        }
        isDispatching = inFlight < MAX_AT_ONCE && !waiting.isEmpty();
        if (!isDispatching) {
          return;
        }
        int polls = inFlight++ + waiting.size();
        millis =
            polls < MAX_AT_ONCE
                ? defaultWaitMillis
                : Math.max(1, ROUND_MILLIS * MAX_AT_ONCE / polls);
        poll = waiting.removeFirst();
      }
      poll.accept(Math.min(millis, defaultWaitMillis));
    }
  }
}
