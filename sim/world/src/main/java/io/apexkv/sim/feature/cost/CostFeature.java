package io.apexkv.sim.feature.cost;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.plan.SwarmOption;
import io.apexkv.sim.world.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs some cost probes after a run. Each probe gets its own fault-free cluster, whose size,
 * latency and data the seed draws. The run's cluster is unsuitable: it has too few keys, its
 * clients share the counters, and a fault may delay any request.
 */
public final class CostFeature implements Feature {

  static final String NAME = "cost";

  private static final int SECTION = 650;
  private static final int PROBES_PER_RUN = 2;

  private static final List<Consumer<ProbeCluster>> PROBES =
      List.of(
          KeyProbes::manyKeys,
          KeyProbes::queue,
          KeyProbes::largeValues,
          KeyProbes::largeQuorumValues,
          KeyProbes::expiringLeases,
          MvccProbes::ranges,
          MvccProbes::expiringLeases);

  public static final FeatureKind KIND =
      new FeatureKind(Needs.clients(ExtraWorkload.COST), CostFeature::new, NAME)
          .drawing(SwarmOption.COST, CostFeature::draw);

  private static final Mark PROBED =
      KIND.lateMark("cost probed", "requests kept within their budgets");

  private final RunContext context;

  private CostFeature(RunContext context) {
    this.context = context;
  }

  private static Plan draw(Plan plan) {
    List<ExtraWorkload> activities = new ArrayList<>(plan.workload().activities());
    activities.add(ExtraWorkload.COST);
    return plan.with(plan.cluster(), plan.workload().withActivities(activities));
  }

  @Override
  public void verify() {
    if (!context.isOn(NAME)) {
      return;
    }
    Prng prng = Planner.section(context.plan(), SECTION);
    List<String> excesses = new ArrayList<>();
    int first = (int) prng.below(PROBES.size());
    for (int i = 0; i < PROBES_PER_RUN; i++) {
      PROBES
          .get((first + i) % PROBES.size())
          .accept(new ProbeCluster(context.world(), new Prng(prng.next()), excesses::add));
    }
    if (!excesses.isEmpty()) {
      throw new Violation(NAME, String.join("; ", excesses));
    }
    context.world().mark(PROBED);
  }
}
