package io.apexkv.sim.run;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Trace;
import io.apexkv.sim.client.Journal;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.World;
import java.util.ArrayList;
import java.util.List;

/**
 * The phase after the faults, in which the healed nodes must serve clients. A third of its
 * operations must succeed. It ends early only on much stronger evidence: for the plan's {@linkplain
 * Plan#enoughServiceNanos time}, no leader changed and 90% of operations succeeded, and two thirds
 * succeeded overall.
 */
final class LivenessPhase {

  private static final long STEP_NANOS = 20_000_000;

  /** The minimum sample size of a window. */
  private static final long MIN_OPERATIONS = 50;

  /** A session can be evicted once it has been idle for a tenth of its TTL. */
  private static final int EVICTION_TTL_DIVISOR = 10;

  private static final long MAX_EVICTION_NANOS = 1_000_000_000;

  /** The counters at the start of an observation window. */
  private record Window(long atNanos, long leaders, Journal.Service service) {}

  private final RunContext context;
  private final World world;
  private final Plan plan;

  LivenessPhase(RunContext context) {
    this.context = context;
    world = context.world();
    plan = context.plan();
  }

  /** Runs the phase, and counts its operations. */
  void run() {
    endSessionOverload();
    long deadlineNanos = context.livenessBeganNanos() + plan.livenessNanos();
    context.journal().beginCounting(context::areMostDisksFull);
    if (plan.enoughServiceNanos() == 0) {
      world.runUntil(deadlineNanos);
    } else {
      runUntilServed(deadlineNanos);
    }
    context.journal().endCounting();
  }

  /**
   * Stops the clients that exceed the session limit, and waits until their sessions can be evicted.
   * The cluster then owes service to all other clients. If that would take long, no service is
   * owed.
   */
  private void endSessionOverload() {
    Limits limits = plan.cluster().limits();
    int freeSessions = limits.sessions();
    List<SimClient> surplus = new ArrayList<>();
    for (SimClient client : context.clients()) {
      if (client.sessions() <= freeSessions) {
        freeSessions -= client.sessions();
      } else {
        surplus.add(client);
      }
    }
    if (surplus.isEmpty()) {
      return;
    }
    long evictionNanos = limits.sessionMillis() * 1_000_000 / EVICTION_TTL_DIVISOR;
    if (evictionNanos > MAX_EVICTION_NANOS) {
      context.waiveService();
      return;
    }

    world.mark(Exemption.SURPLUS_SESSIONS);
    surplus.forEach(SimClient::stop);
    world.runUntil(world.nowNanos() + evictionNanos);
    context.delayLiveness(evictionNanos);
  }

  private void runUntilServed(long deadlineNanos) {
    Window window = begin();
    while (world.nowNanos() < deadlineNanos) {
      world.runUntil(Math.min(deadlineNanos, world.nowNanos() + STEP_NANOS));
      Journal.Service service = context.requiredService();
      long all = service.all() - window.service.all();
      long ok = service.ok() - window.service.ok();
      boolean isLong = world.nowNanos() - window.atNanos >= plan.enoughServiceNanos();
      if (world.traced(Trace.LEADER) != window.leaders) {
        window = begin();
      } else if (isLong && all >= MIN_OPERATIONS) {
        if (10 * ok >= 9 * all && 3 * service.ok() >= 2 * service.all()) {
          return;
        }
        window = begin();
      }
    }
  }

  private Window begin() {
    return new Window(world.nowNanos(), world.traced(Trace.LEADER), context.requiredService());
  }
}
