package io.apexkv.server.node;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Counts changes, and wakes the threads that wait for one. Read the count before the state that it
 * stands for, so that no change is missed.
 */
public final class Signal {

  private long count;

  public synchronized long count() {
    return count;
  }

  public synchronized void raise() {
    count++;
    notifyAll();
  }

  /** Waits until the count has left a value, or the timeout or an interrupt comes first. */
  public synchronized void await(long seen, Duration timeout) {
    long endNanos = System.nanoTime() + timeout.toNanos();
    try {
      while (count == seen && endNanos - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }
}
