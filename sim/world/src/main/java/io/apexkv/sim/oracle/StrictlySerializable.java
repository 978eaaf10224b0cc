package io.apexkv.sim.oracle;

import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.checker.transactions.Partitions;
import io.apexkv.checker.transactions.SerializabilityChecker;
import io.apexkv.checker.transactions.Submission;
import java.util.List;

/**
 * Transactions, and plain operations on their keys, are strictly serializable. So each is atomic,
 * is applied once, and a retry has the results of that one time. Keys expire neither early nor
 * late.
 */
public final class StrictlySerializable extends Oracle {

  private static final int MOST_POSITIONS = 1_000_000;

  private final int mostPositions;

  /** Ready to judge histories. */
  public StrictlySerializable() {
    this(MOST_POSITIONS);
  }

  /** With another budget than a run's, for tests. */
  public StrictlySerializable(int mostPositions) {
    super("serializable");
    this.mostPositions = mostPositions;
  }

  /** Judges a whole history; true if it was decided, false if the budget ran out. */
  public boolean check(List<Submission> submissions) {
    return check(submissions, _ -> 0);
  }

  /** Judges a history whose transactions may span partitions. */
  public boolean check(List<Submission> submissions, Partitions partitions) {
    SerializabilityChecker.Finding finding =
        SerializabilityChecker.check(submissions, partitions, mostPositions);
    if (finding.verdict() == Verdict.NOT_LINEARIZABLE) {
      throw violation("no order of the transactions explains " + finding.culprit().orElseThrow());
    }
    return finding.verdict() == Verdict.LINEARIZABLE;
  }
}
