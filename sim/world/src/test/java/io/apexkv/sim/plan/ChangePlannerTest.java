package io.apexkv.sim.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.DurabilityMode;
import io.apexkv.sim.run.Features;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ChangePlannerTest {
  private static final int SEEDS = 300;

  private static boolean has(Plan plan, FaultKind kind) {
    return plan.faults().stream().anyMatch(fault -> fault.kind() == kind);
  }

  private static Plan changing(long seed) {
    return Features.plan(SwarmConfig.drawn(seed).with(SwarmOption.MEMBERSHIP));
  }

  @Test
  void everyChangeAndEveryDurabilityComesUp() {
    Set<FaultKind> kinds = new TreeSet<>();
    Set<DurabilityMode> modes = new TreeSet<>();
    for (long seed = 0; seed < SEEDS; seed++) {
      Plan plan = changing(seed);
      plan.faults().forEach(fault -> kinds.add(fault.kind()));
      modes.add(plan.cluster().durability());
    }
    assertEquals(Set.of(FaultKind.values()), kinds);
    assertEquals(Set.of(DurabilityMode.values()), modes);
  }

  @Test
  void serversDieForGoodOnlyWhereTheOthersCanElectALeader() {
    for (long seed = 0; seed < SEEDS; seed++) {
      Plan plan = changing(seed);
      if (has(plan, FaultKind.DESTROY)
          || has(plan, FaultKind.REPLACE)
          || has(plan, FaultKind.WIPE)) {
        assertFalse(plan.cluster().isUnsafe());
        assertTrue(
            plan.faults().stream()
                .noneMatch(fault -> fault.kind() == FaultKind.COPIES && fault.magnitude() < 3));
      }
    }
  }

  @Test
  void changesAreOfEnabledKindsAndWithinTheSafetyPhase() {
    for (long seed = 0; seed < SEEDS; seed++) {
      Plan plan = changing(seed);
      for (Fault fault : plan.faults()) {
        assertTrue(plan.enabled().contains(fault.kind()) && fault.atNanos() < plan.safetyNanos());
      }
    }
  }
}
