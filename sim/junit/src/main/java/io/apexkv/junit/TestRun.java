package io.apexkv.junit;

import java.util.List;

/**
 * One invocation of a test method.
 *
 * @param faults the faults to replay, unless the seed draws them
 */
record TestRun(Kind kind, long seed, List<SeededFault> faults) {

  enum Kind {
    SEED,
    /** Finds out whether some faults cause the failure. It never fails the test. */
    TRIAL,
    /** Reports the failure with the faults that it needs. */
    SHRUNK
  }

  static TestRun ofSeed(long seed) {
    return new TestRun(Kind.SEED, seed, List.of());
  }

  String name() {
    return switch (kind) {
      case SEED -> "seed " + seed;
      case TRIAL -> "seed " + seed + ", shrinking";
      case SHRUNK -> "seed " + seed + ", shrunk";
    };
  }
}
