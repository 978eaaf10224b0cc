package io.apexkv.sim.feature.scans;

import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.oracle.Oracle;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import java.util.ArrayList;
import java.util.List;

/** Part of {@code one-moment}: an atomic scan equals a state that existed while it ran. */
public final class AtomicScanFeature extends Oracle implements Feature {
  static final int SECTION = 840;

  private static final String NAME = "one-moment";

  public static final FeatureKind KIND =
      new FeatureKind(Needs.clients(ExtraWorkload.ATOMIC_SCANS), AtomicScanFeature::new, NAME)
          .drawing(AtomicScanFeature::addTo);

  static final Mark OVERTAKEN =
      KIND.mark("atomic scan overtaken", "an atomic scan has finished, with writes in between");
  static final Mark RESTARTED =
      KIND.mark(
          "atomic scan restarted", "an atomic scan lost its history of changes", Needs.CHANGES);

  private final RunContext context;
  private final AtomicScanClient client;

  private AtomicScanFeature(RunContext context) {
    super(NAME);
    this.context = context;
    client = context.add(new AtomicScanClient(context));
  }

  private static Plan addTo(Plan plan) {
    List<ExtraWorkload> activities = new ArrayList<>(plan.workload().activities());
    boolean fits =
        (activities.contains(ExtraWorkload.SCANS)
                || activities.contains(ExtraWorkload.CROSS_PARTITION))
            && !activities.contains(ExtraWorkload.ATOMIC_SCANS)
            && !plan.cluster().hasFewChunks();
    activities.add(ExtraWorkload.ATOMIC_SCANS);
    return fits && Planner.section(plan, SECTION).chance(1, 3)
        ? plan.with(plan.cluster(), plan.workload().withActivities(activities))
        : plan;
  }

  @Override
  public void verify() {
    if (client.anomaly != null && context.checksHistory(this)) {
      throw violation(client.anomaly);
    }
  }
}
