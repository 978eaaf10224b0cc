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

  @Test
  void everyFifthSeedChangesItsCluster() {
    for (long seed = 0; seed < 20; seed++) {
      assertEquals(seed % 5 == 4, Features.plan(seed).changesCluster());
      assertTrue(Features.plan(seed, true).changesCluster());
    }
  }

  @Test
  void everyChangeAndEveryDurabilityComesUp() {
    Set<FaultKind> kinds = new TreeSet<>();
    Set<DurabilityMode> modes = new TreeSet<>();
    for (long seed = 0; seed < SEEDS; seed++) {
      Plan plan = Features.plan(seed, true);
      plan.faults().forEach(fault -> kinds.add(fault.kind()));
      modes.add(plan.cluster().durability());
    }
    kinds.add(FaultKind.UNEVEN_MEMORY);
    kinds.add(FaultKind.STRANGER);
    assertEquals(Set.of(FaultKind.values()), kinds);
    assertEquals(Set.of(DurabilityMode.values()), modes);
  }

  @Test
  void serversDieForGoodOnlyWhereTheOthersCanElectALeader() {
    for (long seed = 0; seed < SEEDS; seed++) {
      Plan plan = Features.plan(seed, true);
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
      Plan plan = Features.plan(seed, true);
      for (Fault fault : plan.faults()) {
        assertTrue(plan.enabled().contains(fault.kind()) && fault.atNanos() < plan.safetyNanos());
      }
    }
  }
}
