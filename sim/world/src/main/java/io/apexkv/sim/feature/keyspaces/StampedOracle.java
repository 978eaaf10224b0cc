package io.apexkv.sim.feature.keyspaces;

import io.apexkv.sim.oracle.Oracle;
import java.util.List;

/** A check of the history of a quorum keyspace, at the end of a run. */
abstract class StampedOracle extends Oracle {

  StampedOracle(String name) {
    super(name);
  }

  /** All of them. The others rely on what the first one checks. */
  static List<StampedOracle> all() {
    return List.of(
        new OnlyWritten(),
        new NoReturn(),
        new NewestWrite(),
        new NoGoingBack(),
        new KeyOrder(),
        new ScannedKeys());
  }

  /** Throws a violation if the history breaks the promise. */
  abstract void check(StampedHistory history);

  /** Ends the run, and names the keyspace. */
  final void fail(StampedHistory history, String what) {
    throw violation("in '" + history.settings().name() + "', " + what);
  }
}
