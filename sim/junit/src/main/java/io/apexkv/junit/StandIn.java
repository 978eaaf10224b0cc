package io.apexkv.junit;

import io.apexkv.client.core.Completion;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets time pass for a thread that has sent requests and now waits for something that is not ours:
 * the future of {@code allOf}, a latch, a queue.
 *
 * <p>It keeps the cluster's lock until all requests have ended. So the thread goes on at the same
 * simulated moment in every run, however soon it wakes up.
 */
final class StandIn {

  /** Real time between two looks at the thread. */
  private static final long LOOK_NANOS = 1_000_000L;

  /** Simulated time after which the thread may go on, even if callbacks still send requests. */
  private static final long TURN_NANOS = 30_000_000_000L;

  private final SimulatedCluster cluster;
  private final SimulatedTime time;
  private Thread asker = Thread.currentThread();
  private int underWay;
  private boolean isLooking;

  StandIn(SimulatedCluster cluster, SimulatedTime time) {
    this.cluster = cluster;
    this.time = time;
  }

  /** A request begins, under the cluster's lock; returns the completion to submit with it. */
  Completion asked(Completion completion) {
    underWay++;
    if (!time.isInCallback()) {
      asker = Thread.currentThread();
    }
    if (!isLooking) {
      isLooking = true;
      Thread.ofVirtual().name("apexkv-time").start(this::look);
    }
    return outcome -> {
      underWay--;
      completion.completed(outcome);
    };
  }

  private void look() {
    while (true) {
      LockSupport.parkNanos(LOOK_NANOS);
      synchronized (cluster) {
        if (underWay == 0) {
          isLooking = false;
          return;
        }
        if (!asker.isAlive() || LockSupport.getBlocker(asker) != null) {
          takeTurn();
        }
      }
    }
  }

  private void takeTurn() {
    try {
      time.waitFor(() -> underWay == 0, TURN_NANOS);
    } catch (AssertionError _) {
      cluster.close(); // ends the requests, so the thread wakes up, and the extension tells the
      // failure
    }
  }
}
