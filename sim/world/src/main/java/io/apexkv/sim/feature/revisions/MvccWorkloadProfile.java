package io.apexkv.sim.feature.revisions;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import java.util.ArrayList;
import java.util.List;

/**
 * The randomized parameters of one seed's MVCC workload.
 *
 * @param keys the keys in use; the first is hot
 * @param bulkSets the number of additional sets of many short keys
 * @param longOneIn one in this many values may have the maximum size
 * @param compactNanos the mean time between two compactions
 */
record MvccWorkloadProfile(
    List<String> keys,
    int bulkSets,
    int longOneIn,
    int maxValueBytes,
    long thinkNanos,
    long compactNanos,
    long graceMillis) {
  static final long MILLI = 1_000_000;

  /** Longer than any run, but shorter than most downtimes. */
  static final long LONG_LEASE_MILLIS = 1_000_000;

  private static final int SECTION = 93;
  private static final String LETTERS = "\0\0\1a\377";

  static MvccWorkloadProfile of(Plan plan) {
    Prng prng = Planner.section(plan, SECTION);
    return new MvccWorkloadProfile(
        keys(prng),
        prng.chance(1, 4) ? 1 + (int) prng.below(8) : 0,
        8 << prng.below(4),
        RevisionRequest.maxMvccValueBytes(plan.cluster().limits().maxValueBytes()),
        (10 * MILLI) << prng.below(4),
        (100 * MILLI) << prng.below(7),
        prng.chance(1, 3) ? 0 : prng.below(600));
  }

  /** Generates the keys. Most have another key as their prefix. */
  private static List<String> keys(Prng prng) {
    List<String> keys = new ArrayList<>();
    for (long count = 3 + prng.below(30); keys.size() < count; ) {
      String stem =
          keys.isEmpty() || prng.chance(1, 4) ? "" : keys.get((int) prng.below(keys.size()));
      String key = stem + letter(prng).repeat(prng.chance(1, 5) ? 1 + (int) prng.below(14) : 1);
      if (!keys.contains(key)) {
        keys.add(key);
      }
    }
    if (prng.chance(1, 6)) {
      keys.add(letter(prng).repeat(RevisionRequest.MAX_KEY_BYTES));
    }
    return keys;
  }

  private static String letter(Prng prng) {
    return String.valueOf(LETTERS.charAt((int) prng.below(LETTERS.length())));
  }
}
