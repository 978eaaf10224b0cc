package io.apexkv.sim.mutants;

import java.util.concurrent.Executor;

/**
 * A thread that counts its hits of {@link LineProbes}, so that concurrent runs share one kernel.
 * The current thread is far cheaper to find than a thread-local or scoped value.
 */
public final class LineHits extends Thread {
  private final long[] hits;

  private LineHits(long[] hits, Runnable work) {
    super(work, "counted");
    this.hits = hits;
    setDaemon(true);
  }

  /** Runs each task on a new thread, which adds to these counters by probe. */
  public static Executor counting(long[] hits) {
    return work -> new LineHits(hits, work).start();
  }

  /** Called by instrumented code. */
  public static void hit(int probe) {
    if (Thread.currentThread() instanceof LineHits thread) {
      thread.hits[probe]++;
    }
  }
}
