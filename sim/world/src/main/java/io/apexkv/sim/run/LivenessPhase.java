package io.apexkv.sim.run;

import io.apexkv.kernel.Trace;
import io.apexkv.sim.client.Journal;
import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.World;

/**
 * The time in which the healed core must serve. The check of the whole phase asks that a third of
 * the operations succeed. The phase ends before its deadline only if the core has shown far more:
 * for the plan's {@linkplain Plan#enoughServiceNanos time}, no leader changed and nine operations
 * of ten succeeded, and in all two of three did. Where no service is owed, none counts.
 */
final class LivenessPhase {

  private static final long STEP_NANOS = 20_000_000;

  /** Fewer operations show nothing. */
  private static final long LEAST_OPERATIONS = 50;

  /** Where a stretch of good service began. */
  private record Stretch(long atNanos, long leaders, Journal.Service service) {}

  private final Scene scene;
  private final World world;
  private final Plan plan;

  LivenessPhase(Scene scene) {
    this.scene = scene;
    world = scene.world();
    plan = scene.plan();
  }

  /** Lets it pass, and counts its operations. */
  void run() {
    long deadlineNanos = scene.livenessBeganNanos() + plan.livenessNanos();
    scene.journal().beginCounting(scene::areMostDisksFull);
    if (plan.enoughServiceNanos() == 0) {
      world.runUntil(deadlineNanos);
    } else {
      runUntilServed(deadlineNanos);
    }
    scene.journal().endCounting();
  }

  private void runUntilServed(long deadlineNanos) {
    Stretch stretch = begin();
    while (world.nowNanos() < deadlineNanos) {
      world.runUntil(Math.min(deadlineNanos, world.nowNanos() + STEP_NANOS));
      Journal.Service service = scene.serviceOwed();
      long all = service.all() - stretch.service.all();
      long ok = service.ok() - stretch.service.ok();
      boolean isLong = world.nowNanos() - stretch.atNanos >= plan.enoughServiceNanos();
      if (world.traced(Trace.LEADER) != stretch.leaders) {
        stretch = begin();
      } else if (isLong && all >= LEAST_OPERATIONS) {
        if (10 * ok >= 9 * all && 3 * service.ok() >= 2 * service.all()) {
          return;
        }
        stretch = begin();
      }
    }
  }

  private Stretch begin() {
    return new Stretch(world.nowNanos(), world.traced(Trace.LEADER), scene.serviceOwed());
  }
}
