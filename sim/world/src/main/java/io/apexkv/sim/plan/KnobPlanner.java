package io.apexkv.sim.plan;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.base.Prng;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Lowers a random subset of the kernel's knobs. Some values apply to only some nodes, so replicas
 * diverge if a node-local limit influences what an entry does.
 */
public final class KnobPlanner {

  private static final int SECTION = 700;

  private KnobPlanner() {}

  /** Adds overrides for the knobs that {@code isUsed} accepts. */
  public static Plan addTo(Plan plan, SwarmConfig config, Predicate<Knob> isUsed) {
    Prng swarm = Planner.section(config.luckOf(PlanParameter.KNOBS), SECTION);
    int onOfFour = 1 + (int) swarm.below(3);
    long salt = swarm.next();
    List<KnobOverride> overrides = new ArrayList<>();
    for (Knob knob : Knob.values()) {
      // Seeded by name, so that adding a knob does not change the others.
      Prng prng = new Prng(Mix.mix64(salt + knob.name().hashCode()));
      boolean isWanted = config.overrides().profile().focus().lowers(knob);
      if (config.overrides().profile() != Profile.MIXED && knob.scope() == Knob.Scope.NODE) {
        int nodes =
            isWanted
                ? plan.cluster().everyNode()
                : someNodes(plan.cluster().nodes(), onOfFour, prng);
        if (isUsed.test(knob) && nodes != 0) {
          overrides.add(new KnobOverride(knob, value(knob, prng), nodes));
        }
      } else if (isUsed.test(knob) && (prng.chance(onOfFour, 4) || isWanted)) {
        boolean isUneven = knob.scope() == Knob.Scope.NODE && prng.chance(1, 4);
        int nodes =
            isUneven ? (int) prng.below(plan.cluster().everyNode()) : KnobOverride.ALL_NODES;
        overrides.add(new KnobOverride(knob, value(knob, prng), nodes));
      }
    }
    return plan.with(plan.cluster().withKnobs(overrides), plan.workload());
  }

  /**
   * A profile has few seeds, so each of its nodes draws its own subset: about a quarter, a half or
   * three quarters of the knobs.
   */
  private static int someNodes(int count, int offset, Prng prng) {
    int nodes = 0;
    for (int node = 0; node < count; node++) {
      nodes |= prng.chance(1 + (node + offset) % 3, 4) ? 1 << node : 0;
    }
    return nodes;
  }

  /** The floor, plus a log-uniform part of up to about the square root of the default. */
  private static int value(Knob knob, Prng prng) {
    if (knob == Knob.TXN_SLICE_CLAUSES) {
      return 1 + (int) prng.below(2);
    }
    if (knob == Knob.LOG_RETENTION_CHUNKS || knob == Knob.PENDING_REQUESTS) {
      return floor(knob); // plans would hardly reach a higher value
    }
    int bits = (Integer.SIZE - Integer.numberOfLeadingZeros(knob.defaultValue())) / 2;
    return floor(knob) + (int) prng.below(1L << prng.below(bits + 1));
  }

  /**
   * These knobs limit the work per network round trip or per frame. At their minimum, a run would
   * take millions of events, and a scrub would miss its deadline.
   */
  private static int floor(Knob knob) {
    return switch (knob) {
      case DIGEST_PAGE_KEYS -> 16;
      case DIGEST_PAGE_BYTES -> 16 << 10;
      case READ_PLAN_BYTES, TXN_COORDINATOR_BYTES -> 2 << 10; // about two requests
      case WATCH_TURN_BYTES -> 128;
      case PENDING_REQUESTS -> 32;
      case BACKUP_BACKLOG_BYTES -> 2 << 10;
      case TTL_RESET_OUTAGES -> 2; // else no reset takes several steps
      case SNAPSHOT_FETCH_QUEUE -> 2; // one download's window; else each piece needs a timeout
      default -> knob.minValue();
    };
  }
}
