package io.apexkv.kernel.txn;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.base.Check;

/**
 * Limits the holds of cuts to a quarter of the time, because they delay all writers of a key range.
 * The cuts that wait when a <i>turn</i> begins share it. A rest follows, three times as long.
 *
 * <p>One node coordinates all cuts. If each leader had its own turns, they might never overlap.
 */
final class HoldTurns {
  private static final int REST_FACTOR = 3;

  /** Writers also need time to fill their pipelines again. */
  private static final long EXTRA_REST_NANOS = 10_000_000;

  private final KernelClock clock;
  private final long maxTurnNanos;
  private final long holdNanos;
  private int holders;
  private long beganNanos = Long.MIN_VALUE;
  private long nextNanos = Long.MIN_VALUE;
  private long heldNanos;

  /**
   * @param holdNanos the longest delay of a write that leaves no intent
   */
  HoldTurns(KernelClock clock, long maxTurnNanos, long holdNanos) {
    this.holdNanos = holdNanos;
    this.clock = clock;
    this.maxTurnNanos = maxTurnNanos;
  }

  /** Whether a cut that started at this time may {@link #join} now. */
  boolean admits(long startedNanos) {
    return holders == 0 ? clock.nowNanos() >= nextNanos : startedNanos <= beganNanos && !isOver();
  }

  void join() {
    if (holders++ == 0) {
      Check.that(clock.nowNanos() >= beganNanos + 4 * heldNanos, "turns take a quarter at most");
      beganNanos = clock.nowNanos();
    }
  }

  /** Whether the holders must give up the current turn. */
  boolean isOver() {
    return clock.nowNanos() - beganNanos >= maxTurnNanos;
  }

  void leave() {
    if (--holders == 0) {
      // A longer turn has waited for intents or a silent leader, and let most writers pass.
      heldNanos = Math.min(clock.nowNanos() - beganNanos, holdNanos);
      nextNanos = clock.nowNanos() + REST_FACTOR * heldNanos + EXTRA_REST_NANOS;
    }
  }

  /** When the last rest ends. */
  long nextNanos() {
    return nextNanos;
  }

  void audit(int cutsWithTurn) {
    Check.that(holders == cutsWithTurn, "a turn ends with its last cut", holders);
  }
}
