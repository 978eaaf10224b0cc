package io.apexkv.sim.feature.validation;

import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.world.SubjectFactory;

/**
 * The check {@code fault-free}: without faults, a cluster gives no transient error, waits for no
 * timer, and wastes no I/O. Retries and heartbeats hide such bugs from the checks of a run, so this
 * drill has its own cluster.
 */
public final class FaultFreeFeature implements Feature {
  static final String NAME = "fault-free";

  private static final int SELECTION_SECTION = 680;
  private static final int DRILL_SECTION = 681;

  public static final FeatureKind KIND =
      new FeatureKind(
          Needs.clients(ExtraWorkload.UNCOMMON_REQUESTS)
              .and(plan -> Planner.section(plan, SELECTION_SECTION).chance(1, 5)),
          FaultFreeFeature::new,
          NAME);

  private final RunContext context;

  private FaultFreeFeature(RunContext context) {
    this.context = context;
  }

  @Override
  public void verify() {
    if (context.isOn(NAME)) {
      drill(context.plan(), context.world().factory());
    }
  }

  static void drill(Plan plan, SubjectFactory factory) {
    FaultFreeCluster cluster =
        new FaultFreeCluster(plan, factory, Planner.section(plan, DRILL_SECTION));
    OperatorDrill operator = new OperatorDrill(cluster);
    operator.sendInvalidRequests();
    operator.transferLeadership();
    operator.stop(cluster.follower());
    operator.stop(cluster.leader());
    new ExpiryDrill(cluster).run();
    new RequestBudgets(cluster).check();
    operator.changeMap();
    new SlowLinkDrill(plan, factory, cluster.prng).run();
  }
}
