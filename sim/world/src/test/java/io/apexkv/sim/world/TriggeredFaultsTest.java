package io.apexkv.sim.world;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Trace;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.scenario.ScenarioReader;
import io.apexkv.sim.shrink.OwnPlanRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TriggeredFaultsTest {

  private static final long MILLI = 1_000_000;

  private final List<Fault> struck = new ArrayList<>();
  private long electedNanos;
  private long partitionElectedNanos;
  private int elected;

  private static String text(String lines) {
    return "# A test.\nelection 100ms\nsafety 600ms\nliveness 0s\n" + lines + "\n";
  }

  /** Runs a new cluster without clients, which elects its first leader and commits one entry. */
  private void run(String fault) {
    Plan plan = ScenarioReader.read("test.scenario", text(fault)).plan();
    World world = new World(plan, KernelSubject.FACTORY);
    world.observe(
        new WorldObserver() {
          @Override
          public void traced(SimNode node, Trace event, long group, long first, long second) {
            if (event == Trace.LEADER && elected == 0) {
              electedNanos = world.nowNanos();
              elected = 1 << (node.id() - 1);
            }
            if (event == Trace.LEADER && group == 1 && partitionElectedNanos == 0) {
              partitionElectedNanos = world.nowNanos();
            }
          }

          @Override
          public void struck(Fault fault, int nodes) {
            assertEquals(world.nowNanos(), fault.atNanos());
            struck.add(fault.on(nodes));
          }
        });
    world.runUntil(plan.safetyNanos());
    assertEquals(1, struck.size());
  }

  @Test
  void aFaultStrikesWhoGaveItsCueAndLastsAsPlanned() {
    run("fault pause on anyone from 0s until 30ms when elected");
    Fault fault = struck.getFirst();
    assertEquals(elected, fault.nodes());
    assertTrue(fault.atNanos() >= electedNanos && fault.atNanos() <= electedNanos + 4 * MILLI);
    assertEquals(30 * MILLI, fault.untilNanos() - fault.atNanos());
  }

  @Test
  void aCommitComesAfterTheElection() {
    run("fault pause on 1,2 from 0s until 30ms when committing");
    Fault fault = struck.getFirst();
    assertEquals(0b11, fault.nodes());
    long afterNanos = fault.atNanos() - partitionElectedNanos;
    assertTrue(afterNanos > 0 && afterNanos < 20 * MILLI);
  }

  @Test
  void withoutItsCueAFaultStrikesAfterFourElectionTimeouts() {
    run("fault pause on anyone from 50ms until 80ms when handing-over");
    assertEquals(450 * MILLI, struck.getFirst().atNanos());
  }

  @Test
  void shrinkingCanNameTheTimeAndTheNodeInPlaceOfTheCue() {
    String cued = text("fault pause on anyone from 0s until 30ms when elected");
    String aloud = new OwnPlanRunner().sayAloud(cued, Set.of());
    Fault fault = ScenarioReader.read("test.scenario", aloud).plan().faults().getFirst();
    assertTrue(!fault.waits() && !fault.strikesLeader() && fault.atNanos() > 0, aloud);
  }
}
