package io.apexkv.sim.feature.downtimes;

import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.FaultKind;

/** Times to live go on while all machines are off. */
public final class DowntimeFeature implements Feature {

  public static final FeatureKind KIND =
      new FeatureKind(Needs.any(FaultKind.DOWNTIME), DowntimeFeature::new, "time-to-live")
          .drawing(ClearDowntime::arrange);

  // Kernels report this, as the event of Trace that has its name.
  static {
    KIND.mark(
        "long outage",
        "a leader warned that keys with a time to live have lost ten minutes or more");
  }

  private final Scene scene;
  private final DeadlineClient client;

  private DowntimeFeature(Scene scene) {
    this.scene = scene;
    client = scene.add(new DeadlineClient(scene.world()));
  }

  @Override
  public void judge() {
    TimeToLive timeToLive = new TimeToLive();
    if (scene.judgesHistory(timeToLive)) {
      timeToLive.check(client.looks());
    }
  }
}
