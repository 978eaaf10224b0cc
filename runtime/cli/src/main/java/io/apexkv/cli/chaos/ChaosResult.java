package io.apexkv.cli.chaos;

import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.cli.trial.TrialCluster.Fall;
import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a run.
 *
 * @param fall a node that ended by itself, or null
 * @param healed whether all nodes followed one leader at the end
 * @param loadAverage of the machine at the end, over the last minute; negative if it can't be told
 */
record ChaosResult(
    ChaosPlan plan,
    RunCounts counts,
    List<FailoverMeter.Failover> failovers,
    HistoryCheck check,
    @Nullable Fall fall,
    boolean healed,
    double loadAverage) {

  /** What had to happen at least. */
  ChaosMinimum floors() {
    return ChaosMinimum.of(plan.seconds(), plan.keys());
  }

  /** Why it failed, a sentence each; empty if it passed. */
  List<String> problems() {
    List<String> problems = new ArrayList<>();
    if (check.verdict() != Verdict.LINEARIZABLE) {
      problems.add("the history is " + check.verdictWords());
    }
    if (fall != null) {
      problems.add("node " + fall.node() + " ended by itself, with exit code " + fall.exitCode());
    }
    if (!healed) {
      problems.add("the cluster did not become whole again");
    }
    problems.addAll(floors().missed(counts));
    return problems;
  }
}
