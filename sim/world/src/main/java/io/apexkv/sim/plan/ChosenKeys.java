package io.apexkv.sim.plan;

import io.apexkv.kernel.base.Prng;

/**
 * Clients that attack the hash table of a group. They store more keys than one of its pages holds.
 * The keys are chosen so that a predictable hash would put all of them into the same page.
 */
public final class ChosenKeys {

  /** Keys with this number or a greater one are chosen; those below are like anybody's. */
  public static final int FIRST = 512;

  /** A page holds 1,023 entries, and some keys are never written or deleted again. */
  private static final int LEAST = 1300;

  private static final long MOST_THINK_NANOS = 5_000_000;

  private ChosenKeys() {}

  /** The same clients, who write more, and on more keys. */
  static Workload workload(Prng prng, Workload usual) {
    return new Workload(
        usual.sessionClients(),
        usual.rawClients(),
        0,
        8,
        FIRST + LEAST + (int) prng.below(300),
        Math.min(usual.thinkNanos(), MOST_THINK_NANOS),
        10,
        80,
        (int) prng.below(3),
        usual.valueBytes(),
        usual.largePerMillion(),
        usual.forwardPerMillion(),
        KeyShape.UNIFORM,
        Arrival.STEADY,
        usual.valueShape(),
        usual.transactionClients(),
        usual.keyspaceClients(),
        usual.activities(),
        usual.pace());
  }

  /** Whether a workload is such an attack. */
  public static boolean isIn(Workload workload) {
    return workload.keys() >= FIRST + LEAST;
  }
}
