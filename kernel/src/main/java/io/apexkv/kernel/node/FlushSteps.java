package io.apexkv.kernel.node;

import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.cluster.ShutdownSequence;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * The steps of a flush, in order. Each step also says when it must run next, so a step that is
 * skipped cannot request a flush, and one that runs cannot be left out of the deadline.
 */
final class FlushSteps {

  /** The deadline of a step that only reacts to inputs and to earlier steps. */
  static final LongSupplier NO_TIMER = () -> TimerQueue.NONE;

  /**
   * @param work takes the time of the flush
   */
  record Step(boolean runsInShutdown, LongConsumer work, LongSupplier deadlineNanos) {}

  private final ShutdownSequence shutdown;
  private final Step[] steps;

  FlushSteps(ShutdownSequence shutdown, Step... steps) {
    this.shutdown = shutdown;
    this.steps = steps.clone();
  }

  static Step always(LongConsumer work, LongSupplier deadlineNanos) {
    return new Step(true, work, deadlineNanos);
  }

  /** A step that may write to the log, which a shutdown closes. */
  static Step untilShutdown(LongConsumer work, LongSupplier deadlineNanos) {
    return new Step(false, work, deadlineNanos);
  }

  void run(long nowNanos) {
    for (Step step : steps) {
      if (isOn(step)) {
        step.work.accept(nowNanos);
      }
    }
  }

  long nextDeadlineNanos() {
    long deadline = TimerQueue.NONE;
    for (Step step : steps) {
      if (isOn(step)) {
        deadline = Math.min(deadline, step.deadlineNanos.getAsLong());
      }
    }
    return deadline;
  }

  private boolean isOn(Step step) {
    return step.runsInShutdown || !shutdown.hasBegun();
  }
}
