package io.apexkv.tools.etcdsim;

import java.util.ArrayDeque;
import java.util.Queue;

/** A simulated thread or connection: it runs tasks in order, with a delay, and can be paused. */
final class OrderedQueue {

  private final Simulation sim;
  private final int maxDelayNanos;
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private long pausedUntil;
  private boolean isScheduled;
  private boolean isRunning;
  private boolean isClosed;

  OrderedQueue(Simulation sim, int maxDelayNanos) {
    this.sim = sim;
    this.maxDelayNanos = maxDelayNanos;
  }

  void add(Runnable task) {
    tasks.add(task);
    if (!isScheduled) {
      isScheduled = true;
      sim.world.after(sim.random.nextInt(maxDelayNanos), this::drain);
    }
  }

  void pause(long millis) {
    pausedUntil = Math.max(pausedUntil, sim.now() + millis);
  }

  /** Drops all present and later tasks. */
  void close() {
    isClosed = true;
  }

  boolean isRunning() {
    return isRunning;
  }

  private void drain() {
    isRunning = true;
    while (!isClosed && !tasks.isEmpty() && sim.now() >= pausedUntil) {
      tasks.remove().run();
    }
    isRunning = false;
    isScheduled = !tasks.isEmpty();
    if (isScheduled && !isClosed) {
      sim.after(pausedUntil - sim.now(), this::drain);
    }
  }
}
