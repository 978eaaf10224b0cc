package io.apexkv.console.shell;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The end of a timeout on the monotonic clock, for loops that poll or retry. */
public record Deadline(long nanoTime) {

  public static Deadline after(Duration timeout) {
    return new Deadline(System.nanoTime() + timeout.toNanos());
  }

  public boolean hasPassed() {
    return System.nanoTime() - nanoTime >= 0;
  }

  /** Pauses before the next attempt. False if the deadline has passed, or on an interrupt. */
  public boolean pause(Duration interval) {
    if (hasPassed()) {
      return false;
    }
    LockSupport.parkNanos(interval.toNanos());
    return !Thread.currentThread().isInterrupted();
  }

  /** Polls a condition, and returns whether it became true in time. */
  public boolean await(Duration interval, BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      if (!pause(interval)) {
        return false;
      }
    }
    return true;
  }
}
