package io.apexkv.sim.search;

import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.plan.SwarmOption;
import io.apexkv.sim.plan.Workload;
import io.apexkv.sim.run.Features;
import java.util.Comparator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Picks one of several candidates without running any. Planning takes far less time than a run, and
 * a plan shows which {@linkplain Mark marks} it enables. The best candidate enables marks that few
 * earlier plans enabled, and has a long fault phase for its expected cost.
 */
final class CandidateRanking {
  /** By position in {@link Features#MARKS}: how many picked plans enabled the mark. */
  private final int[] enabled = new int[Features.MARKS.size()];

  private record Candidate(SwarmConfig config, int[] marks, double score) {}

  SwarmConfig pick(Stream<SwarmConfig> configs) {
    Candidate best =
        configs.map(this::rate).max(Comparator.comparingDouble(Candidate::score)).orElseThrow();
    IntStream.of(best.marks).forEach(mark -> enabled[mark]++);
    return best.config;
  }

  private Candidate rate(SwarmConfig config) {
    Plan plan = Features.plan(config);
    int[] marks =
        IntStream.range(0, enabled.length)
            .filter(mark -> Features.MARKS.get(mark).isEnabledBy(plan))
            .toArray();
    // Marks with one precondition have equal counts. They count once, or the features with the
    // most marks would always win.
    double novelty =
        IntStream.of(marks)
            .map(mark -> enabled[mark])
            .distinct()
            .mapToDouble(plans -> 1 / StrictMath.pow(2 + plans, 2))
            .sum();
    // After a permitted loss of committed writes, the checks of clients' results are off.
    boolean mayLoseWrites = plan.cluster().isUnsafe() || config.has(SwarmOption.LOST_MAJORITY);
    double value = novelty * plan.safetyNanos() / (mayLoseWrites ? 2 : 1);
    return new Candidate(config, marks, value / expectedCost(plan));
  }

  /** The relative CPU time of a plan. The factors are rough, and come from measured runs. */
  private static double expectedCost(Plan plan) {
    Cluster cluster = plan.cluster();
    Workload workload = plan.workload();
    double plainRate = 1e9 * workload.clients() * workload.window() / workload.thinkNanos();
    double load =
        1
            + cluster.groups() / 5.0
            + (plan.changesCluster() ? 1 : 0)
            + plainRate / 600
            + workload.transactionClients() / 3.0
            + workload.keyspaceClients() / 4.0
            + (Needs.HISTORY.test(plan) ? 0.5 : 0);
    // With tables, a client writes ten times the size of a small memory.
    double storage = !Needs.TABLES.test(plan) ? 1 : cluster.hasFewChunks() ? 2 : 1.4;
    // The liveness phase ends early only after some dozen plain operations.
    double livenessSeconds =
        plan.enoughServiceNanos() == 0 ? plan.livenessNanos() / 1e9 : 50 / plainRate;
    double probeSeconds = workload.has(ExtraWorkload.COST) ? 20 : 0;
    double seconds = 1 + probeSeconds + plan.safetyNanos() / 1e9 + livenessSeconds;
    return load * storage * (2 + Math.max(3, cluster.founders())) * seconds;
  }
}
