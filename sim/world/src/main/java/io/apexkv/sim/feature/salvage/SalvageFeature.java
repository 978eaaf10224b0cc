package io.apexkv.sim.feature.salvage;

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
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a {@link SalvageDrill}, a {@link LaggingPeerDrill} and a {@link SnapshotDrill} after a run.
 * A drill has its own cluster, because a salvage deletes acknowledged keys and lets replicas
 * diverge, which the run's checks must never excuse.
 */
public final class SalvageFeature implements Feature {

  static final String NAME = "salvaged";

  private static final int SECTION = 660;

  public static final FeatureKind KIND =
      new FeatureKind(Needs.clients(ExtraWorkload.SALVAGE), SalvageFeature::new, NAME)
          .drawing(SwarmOption.SALVAGE, SalvageFeature::draw);

  private static final Mark GIVEN_UP =
      KIND.lateMark("keys given up", "a salvage deleted keys that had no intact copy");

  private final RunContext context;

  private SalvageFeature(RunContext context) {
    this.context = context;
  }

  private static Plan draw(Plan plan) {
    List<ExtraWorkload> activities = new ArrayList<>(plan.workload().activities());
    activities.add(ExtraWorkload.SALVAGE);
    return plan.with(plan.cluster(), plan.workload().withActivities(activities));
  }

  @Override
  public void verify() {
    Prng prng = Planner.section(context.plan(), SECTION);
    if (context.isOn(NAME)
        && new SalvageDrill(context.plan(), context.world().factory(), prng).run()) {
      context.world().mark(GIVEN_UP);
    }
    if (context.isOn(NAME)
        && new SnapshotDrill(context.plan(), context.world().factory(), prng).run()) {
      context.world().mark(GIVEN_UP);
    }
    if (context.isOn(NAME)) {
      new LaggingPeerDrill(context.plan(), context.world().factory(), prng).run();
    }
  }
}
