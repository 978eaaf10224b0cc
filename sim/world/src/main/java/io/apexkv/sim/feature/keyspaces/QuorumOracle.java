package io.apexkv.sim.feature.keyspaces;

import io.apexkv.sim.oracle.Oracle;
import java.util.List;

/** A check of the history of a quorum keyspace, at the end of a run. */
abstract class QuorumOracle extends Oracle {

  QuorumOracle(String name) {
    super(name);
  }

  /** All quorum keyspace checks. The later checks rely on the first. */
  static List<QuorumOracle> all() {
    return List.of(
        new OnlyWritten(),
        new NoReturn(),
        new NewestWrite(),
        new NoGoingBack(),
        new KeyOrder(),
        new QuorumScanOracle());
  }

  /** Throws a violation if the history breaks this check's guarantee. */
  abstract void check(StampedHistory history);

  /** Throws a violation that names the keyspace. */
  final void fail(StampedHistory history, String what) {
    throw violation("in '" + history.settings().name() + "', " + what);
  }
}
