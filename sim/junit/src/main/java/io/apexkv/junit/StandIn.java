package io.apexkv.junit;

import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.kernel.base.Nullable;
import java.util.ArrayDeque;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Lets time pass for a thread that has sent requests and now waits for something that is not ours:
 * the future of {@code allOf}, a latch, a queue, a monitor.
 *
 * <p>It keeps the cluster's lock until all requests have ended. So the thread goes on at the same
 * simulated moment in every run, however soon it wakes up.
 *
 * <p>For a thread in {@link Object#wait} that would be a deadlock: it wakes up with a monitor that
 * the next callback needs. So that turn ends with the event that notifies the thread. If the thread
 * sends a request before that event is over, it does not wait for the lock, but leaves the request
 * here.
 */
final class StandIn {

  /** Real time between two looks at the thread. */
  private static final long LOOK_NANOS = 1_000_000L;

  /** A short sleep must not move time, or runs would differ. A thread that polls sleeps on. */
  private static final int LOOKS_AT_A_SLEEPER = 500;

  /** Simulated time after which the thread may go on, even if callbacks still send requests. */
  private static final long TURN_NANOS = 30_000_000_000L;

  private record Left(Runnable send, Completion completion) {}

  private final SimulatedCluster cluster;
  private final SimulatedTime time;

  // Guarded by the cluster's lock.
  private Thread asker = Thread.currentThread();
  private @Nullable Thread looker;
  private int underWay;
  private int sleepyLooks;

  // Guarded by this.
  private final ArrayDeque<Left> left = new ArrayDeque<>();
  private boolean isInMonitorTurn;
  private int senders;

  StandIn(SimulatedCluster cluster, SimulatedTime time) {
    this.cluster = cluster;
    this.time = time;
  }

  /** Sends a request under the cluster's lock: now, or when the current event is over. */
  void send(Runnable send, Completion completion) {
    if (cluster.scheduler().currentTask() != null) {
      cluster.scheduler().run(send);
      return;
    }
    synchronized (this) {
      if (isInMonitorTurn && !Thread.holdsLock(cluster)) {
        left.add(new Left(send, completion));
        return;
      }
      senders++;
    }
    try {
      synchronized (cluster) {
        send.run();
      }
    } finally {
      synchronized (this) {
        senders--;
      }
    }
  }

  /** A request begins, under the cluster's lock; returns the completion to submit with it. */
  Completion asked(Completion completion) {
    began();
    return outcome -> {
      ended();
      completion.completed(outcome);
    };
  }

  /** A request or a task begins, under the cluster's lock. */
  void began() {
    underWay++;
    if (Thread.holdsLock(cluster)
        && !time.isInCallback()
        && !Thread.currentThread().equals(looker)) {
      asker = Thread.currentThread();
      sleepyLooks = 0;
    }
    if (looker == null) {
      looker = Thread.ofVirtual().name("apexkv-time").start(this::look);
    }
  }

  void ended() {
    underWay--;
  }

  private void look() {
    long pauseNanos = LOOK_NANOS;
    while (true) {
      LockSupport.parkNanos(pauseNanos);
      synchronized (cluster) {
        if (underWay == 0) {
          looker = null;
          return;
        }
        WaitState waiting = WaitState.of(asker);
        if (waiting == WaitState.AT_MONITOR) {
          takeMonitorTurn();
        } else if (waiting == WaitState.PARKED
            || (waiting == WaitState.ASLEEP && ++sleepyLooks > LOOKS_AT_A_SLEEPER)) {
          takeTurn(() -> underWay == 0);
        }
        // Such a turn may end after each answer.
        pauseNanos = waiting == WaitState.AT_MONITOR ? LOOK_NANOS / 20 : LOOK_NANOS;
      }
    }
  }

  private void takeMonitorTurn() {
    synchronized (this) {
      if (senders > 0) {
        return;
      }
      isInMonitorTurn = true;
    }
    takeTurn(
        () -> {
          boolean waitsOn = WaitState.isWaiting(asker);
          sendWhatWasLeft(false);
          return !waitsOn || underWay == 0;
        });
    sendWhatWasLeft(true);
  }

  private void sendWhatWasLeft(boolean endsTurn) {
    for (Left next = takeLeft(endsTurn); next != null; next = takeLeft(endsTurn)) {
      try {
        next.send().run();
      } catch (AssertionError failed) {
        next.completion().completed(new Outcome.Failed("CLOSED: " + failed.getMessage()));
      }
    }
  }

  private synchronized @Nullable Left takeLeft(boolean endsTurn) {
    isInMonitorTurn = !(endsTurn && left.isEmpty());
    return left.poll();
  }

  private void takeTurn(BooleanSupplier isOver) {
    try {
      time.waitFor(isOver, TURN_NANOS);
    } catch (AssertionError _) {
      cluster.close(); // ends the requests, so the thread wakes up, and the extension tells the
      // failure
    }
  }
}
