package io.apexkv.sim.mutants;

import java.util.concurrent.ThreadFactory;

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

  /** Creates threads that each have their own counters for so many probes. */
  public static ThreadFactory counting(int probes) {
    return work -> new LineHits(new long[probes], work);
  }

  /** By probe: a copy of the counters of the current thread, which must be of this class. */
  public static long[] soFar() {
    return ((LineHits) Thread.currentThread()).hits.clone();
  }

  /** Called by instrumented code. */
  public static void hit(int probe) {
    if (Thread.currentThread() instanceof LineHits thread) {
      thread.hits[probe]++;
    }
  }
}
