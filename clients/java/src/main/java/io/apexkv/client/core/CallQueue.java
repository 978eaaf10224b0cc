package io.apexkv.client.core;

import io.apexkv.kernel.base.Nullable;

/**
 * A first-in first-out queue of calls, linked through the calls themselves, so that one whose time
 * is over leaves from the middle at once. A call is in one queue at most.
 */
final class CallQueue {

  private @Nullable Call first;
  private @Nullable Call last;
  private int size;

  boolean isEmpty() {
    return first == null;
  }

  void addLast(Call call) {
    call.queue = this;
    call.queueBefore = last;
    if (last == null) {
      first = call;
    } else {
      last.queueAfter = call;
    }
    last = call;
    size++;
  }

  /** Removes and returns the first call, or null if there is none. */
  @Nullable
  Call poll() {
    Call call = first;
    if (call != null) {
      remove(call);
    }
    return call;
  }

  /**
   * Like {@link #poll}, but takes the last call if more than {@code backlog} wait, and the first
   * one's deadline is too near (adaptive LIFO). Under overload, strict FIFO would serve only calls
   * that are about to time out.
   */
  @Nullable
  Call pollViable(int backlog, long minDeadlineNanos) {
    Call newest = last;
    if (size <= backlog
        || first == null
        || newest == null
        || first.deadlineNanos >= minDeadlineNanos) {
      return poll();
    }
    remove(newest);
    return newest;
  }

  /** Removes a call that is in this queue. */
  void remove(Call call) {
    Call before = call.queueBefore;
    Call after = call.queueAfter;
    if (before == null) {
      first = after;
    } else {
      before.queueAfter = after;
    }
    if (after == null) {
      last = before;
    } else {
      after.queueBefore = before;
    }
    size--;
    call.queue = null;
    call.queueBefore = null;
    call.queueAfter = null;
  }
}
