package io.apexkv.junit;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.event.Luck;
import io.apexkv.sim.event.Purpose;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Gives one thread at a time access to the simulation, and runs tasks in a seeded order.
 *
 * <p>A thread of the test takes the cluster's lock. While it lets time pass, it is the
 * <i>driver</i>: between two events it lends its access to a task, until that task blocks.
 */
final class Scheduler {

  /** Real time between two checks of a running task. */
  private static final long POLL_NANOS = 200_000;

  /** The JVM wakes a monitor's waiter asynchronously, so it gets this many polls to continue. */
  private static final int MONITOR_POLLS = 100;

  /** Tasks that sleep this long in total probably poll for something that needs simulated time. */
  private static final long MAX_SLEEP_NANOS = 10_000_000_000L;

  private final Object lock;
  private final Luck luck;
  private final List<TaskThread> tasks = new CopyOnWriteArrayList<>();
  private long turns;
  private long sleptNanos;

  Scheduler(Object lock, Luck luck) {
    this.lock = lock;
    this.luck = luck;
  }

  /** Runs an action with exclusive access to the simulation. */
  <T> T call(Supplier<T> action) {
    TaskThread task = currentTask();
    if (task != null) {
      task.enter();
      return action.get();
    }
    synchronized (lock) {
      return action.get();
    }
  }

  /** Like {@link #call}, without a result. */
  void run(Runnable action) {
    boolean _ =
        call(
            () -> {
              action.run();
              return true;
            });
  }

  @Nullable
  TaskThread currentTask() {
    TaskThread task = TaskThread.current();
    return task != null && task.scheduler.equals(this) ? task : null;
  }

  /** Whether this thread holds the cluster's lock. A task never does. */
  boolean holdsLock() {
    return Thread.holdsLock(lock);
  }

  TaskThread add(String name, BooleanSupplier mayStart, Runnable body) {
    TaskThread task = new TaskThread(this, name, mayStart, body);
    tasks.add(task);
    return task;
  }

  /** Gives one ready task a turn; false if none is ready. */
  boolean runNext() {
    if (tasks.isEmpty()) {
      return false;
    }
    awaitBlocked(0); // the last event may have woken a task
    tasks.removeIf(TaskThread::hasEnded);
    List<TaskThread> ready = tasks.stream().filter(TaskThread::isReady).toList();
    if (ready.isEmpty()) {
      return false;
    }
    TaskThread task = ready.get((int) luck.below(ready.size(), Purpose.WORKLOAD, -1, ++turns, 1));
    task.beginTurn();
    try {
      awaitBlocked(MONITOR_POLLS);
    } finally {
      task.endTurn();
    }
    return true;
  }

  /** Stops all tasks. Unless a task calls this, it also waits until they have unwound. */
  void stopAll() {
    do {
      tasks.forEach(TaskThread::stop);
    } while (currentTask() == null && runNext());
  }

  /**
   * Waits until no task runs. A task that sleeps or does I/O still runs, so that real time never
   * decides the order.
   */
  private void awaitBlocked(int monitorPolls) {
    // One pass is not atomic: a task may wake another one that the pass has seen already.
    for (int quietPasses = 0; quietPasses < 2; ) {
      List<WaitState> states = statesInApplication();
      boolean isAsleep = states.contains(WaitState.ASLEEP);
      if (isAsleep
          || states.contains(WaitState.NOT)
          || (states.contains(WaitState.AT_MONITOR) && monitorPolls-- > 0)) {
        long startNanos = System.nanoTime();
        LockSupport.parkNanos(POLL_NANOS);
        sleptNanos += isAsleep ? System.nanoTime() - startNanos : 0;
        quietPasses = 0;
      } else {
        quietPasses++;
      }
      if (isAsleep && sleptNanos > MAX_SLEEP_NANOS) {
        throw new AssertionError(
            "The test is stuck: its tasks have slept for 10 real seconds, while simulated time"
                + " stood still. Call cluster.advance instead of Thread.sleep.");
      }
    }
  }

  private List<WaitState> statesInApplication() {
    List<WaitState> states = new ArrayList<>();
    for (TaskThread task : tasks) {
      if (task.isInApplication()) {
        WaitState state = WaitState.ofTask(task.thread);
        states.add(state == WaitState.ASLEEP && task.isStopped() ? WaitState.PARKED : state);
      }
    }
    return states;
  }
}
