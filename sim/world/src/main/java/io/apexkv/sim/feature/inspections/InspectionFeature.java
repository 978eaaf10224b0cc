package io.apexkv.sim.feature.inspections;

import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.ExtraWorkload;

/** Tests the status commands and recordings of nodes, and the closing of sessions. */
public final class InspectionFeature implements Feature {
  public static final FeatureKind KIND =
      new FeatureKind(
          Needs.clients(ExtraWorkload.INSPECTIONS),
          InspectionFeature::new,
          StatusClient.NAME,
          ReplayCheck.NAME,
          ClosedSessionClient.NAME);

  static final Mark CLOSED_SESSION_REFUSED =
      KIND.mark("closed session refused", "a command came after its client had closed the session");

  private final ReplayCheck replay;

  private InspectionFeature(RunContext context) {
    replay = new ReplayCheck(context);
    context.add(new StatusClient(context.world(), context.isOn(StatusClient.NAME)));
    context.add(new ClosedSessionClient(context));
  }

  /** Precedes memory corruption, which no recording can reproduce. */
  @Override
  public void settle() {
    replay.check();
  }
}
