package io.apexkv.sim.feature.downtimes;

import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.FaultKind;

/** Tests that TTLs keep running while the whole cluster is down. */
public final class DowntimeFeature implements Feature {

  public static final FeatureKind KIND =
      new FeatureKind(Needs.any(FaultKind.DOWNTIME), DowntimeFeature::new, "time-to-live")
          .drawing(DowntimePlanner::arrange);

  // Kernels report this mark as the Trace event of the same name.
  static {
    KIND.mark(
        "long outage",
        "a leader warned that keys with a time to live have lost ten minutes or more");
  }

  private final RunContext context;
  private final TtlClient client;

  private DowntimeFeature(RunContext context) {
    this.context = context;
    client = context.add(new TtlClient(context.world()));
  }

  @Override
  public void verify() {
    TtlOracle timeToLive = new TtlOracle();
    if (context.checksHistory(timeToLive)) {
      timeToLive.check(client.samples());
    }
  }
}
