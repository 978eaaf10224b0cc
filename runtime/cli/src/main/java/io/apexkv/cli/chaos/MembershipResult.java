package io.apexkv.cli.chaos;

import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.cli.chaos.ServerChanges.ServerChange;
import io.apexkv.cli.text.Amounts;
import io.apexkv.cli.trial.TrialCluster.Fall;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.ring.Shares;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a run with {@code --membership}.
 *
 * @param changeProblem why a change failed; empty if none did
 * @param servers at the end; empty if a change failed
 * @param firstFailure the message of the first request without a definite answer, or empty
 * @param fall a node that ended by itself, or null
 */
record MembershipResult(
    ChaosPlan plan,
    List<ServerChange> changes,
    String changeProblem,
    List<ServerShare> servers,
    RunCounts counts,
    long slowestNanos,
    String firstFailure,
    HistoryCheck check,
    @Nullable Fall fall) {

  /**
   * What a server has, and what it should have.
   *
   * @param share in the unit of {@link Shares}
   */
  record ServerShare(int server, long replicas, long share) {

    /** Of all servers of a map, by the configurations that the groups have reported. */
    static List<ServerShare> of(ClusterMap map) {
      Shares shares = Shares.of(map, server -> Liveness.READY);
      List<ServerShare> all = new ArrayList<>();
      for (ServerRow row : map.servers()) {
        long replicas =
            map.partitions().stream()
                .filter(one -> one.reported().onServer(row.id()) != null)
                .count();
        all.add(new ServerShare(row.id(), replicas, shares.ofServer(row.id())));
      }
      return all;
    }

    boolean isFair() {
      return Math.abs(replicas * Shares.ONE - share) < Shares.ONE;
    }

    double shareInReplicas() {
      return (double) share / Shares.ONE;
    }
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
    if (!changeProblem.isEmpty()) {
      problems.add(changeProblem);
    }
    long failures = counts.failed() + counts.unknown();
    if (failures > 0) {
      problems.add(
          Amounts.count(failures, "request") + " failed, the first with '" + firstFailure + "'");
    }
    for (ServerShare server : servers) {
      if (!server.isFair()) {
        problems.add("server " + server.server() + " is not within one replica of its share");
      }
    }
    problems.addAll(floors().missed(counts));
    return problems;
  }

  /** What had to happen at least. The changes have their own checks. */
  ChaosMinimum floors() {
    return new ChaosMinimum(
        0, 0, ChaosMinimum.of(plan.seconds(), plan.keys()).operations(), plan.keys());
  }
}
