package io.apexkv.sim.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.world.World;
import java.util.List;
import org.junit.jupiter.api.Test;

class CostBudgetTest {
  private static final Plan PLAN = Features.plan(1);

  private static SimClient clientAfter(Plan plan, long cost) {
    World world = World.idle(plan, KernelSubject.FACTORY);
    while (world.traceHash().cost() < cost) {
      world.traceHash().fold(0, 0, 0, 0);
    }
    return new SimClient(world) {
      @Override
      public void start() {}
    };
  }

  @Test
  void clientsOfAnExpensiveRunPauseUntilTheLivenessPhase() {
    assertEquals(0, clientAfter(PLAN, 300_000).budgetPauseNanos());
    SimClient client = clientAfter(PLAN, 900_000);
    assertTrue(client.budgetPauseNanos() > clientAfter(PLAN, 600_000).budgetPauseNanos());
    client.endBudget();
    assertEquals(0, client.budgetPauseNanos());
  }

  @Test
  void aPlanThatWasSavedWithoutTheBudgetKeepsItsPace() {
    Plan saved = PLAN.with(PLAN.cluster(), PLAN.workload().withActivities(List.of()));
    assertEquals(0, clientAfter(saved, 900_000).budgetPauseNanos());
  }
}
