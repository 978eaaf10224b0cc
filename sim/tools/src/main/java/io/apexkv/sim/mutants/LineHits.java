package io.apexkv.sim.mutants;

import java.util.function.Supplier;

/** The counters of {@link LineProbes}. Each run has its own, so threads share one kernel. */
public final class LineHits {
  private static final ScopedValue<long[]> HITS = ScopedValue.newInstance();

  private LineHits() {}

  /** Runs work on the calling thread, and counts its hits by probe. */
  public static <T> T count(long[] hits, Supplier<T> work) {
    return ScopedValue.where(HITS, hits).call(work::get);
  }

  /** Called by instrumented code. */
  public static void hit(int probe) {
    if (HITS.isBound()) {
      HITS.get()[probe]++;
    }
  }
}
