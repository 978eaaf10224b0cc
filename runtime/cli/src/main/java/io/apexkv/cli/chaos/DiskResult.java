package io.apexkv.cli.chaos;

import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.cli.chaos.DiskNemesis.Strike;
import io.apexkv.cli.trial.TrialCluster.Fall;
import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a run with {@code --disks}.
 *
 * @param strikes the damages that have healed
 * @param failures what did not heal or was lost, a sentence each
 * @param coldKeys acknowledged keys that were written once
 * @param fall a node that ended by itself, or null
 */
record DiskResult(
    ChaosPlan plan,
    List<Strike> strikes,
    List<String> failures,
    RunCounts counts,
    int coldKeys,
    HistoryCheck check,
    @Nullable Fall fall) {

  private static final int DAMAGES_A_MINUTE = 10;

  /** Why it failed, a sentence each; empty if it passed. */
  List<String> problems() {
    List<String> problems = new ArrayList<>();
    if (check.verdict() != Verdict.LINEARIZABLE) {
      problems.add("the history is " + check.verdictWords());
    }
    problems.addAll(failures);
    if (fall != null) {
      problems.add("node " + fall.node() + " ended by itself, with exit code " + fall.exitCode());
    }
    if (problems.isEmpty()) { // else the run may have ended early
      ChaosMinimum.miss(problems, strikes.size(), leastDamages(), "files were damaged");
      ChaosMinimum.miss(problems, repaired(strikes), leastRepaired(), "damages were repaired");
      problems.addAll(floors().missed(counts));
    }
    return problems;
  }

  /** How many of these a node has found and repaired. It did not need the bytes of the others. */
  static long repaired(List<Strike> some) {
    return some.stream().filter(strike -> strike.found() > 0).count();
  }

  int leastDamages() {
    return DAMAGES_A_MINUTE * plan.seconds() / 60;
  }

  /** A run whose damages all miss what matters proves nothing. */
  int leastRepaired() {
    return leastDamages() / 3;
  }

  ChaosMinimum floors() {
    return new ChaosMinimum(
        0, 0, ChaosMinimum.of(plan.seconds(), plan.keys()).operations(), plan.keys());
  }
}
