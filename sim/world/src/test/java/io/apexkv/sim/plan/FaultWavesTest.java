package io.apexkv.sim.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.plan.FaultPlanner.Intensity;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.scenario.ScenarioReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FaultWavesTest {

  private static final long SAFETY_NANOS = 10_000_000_000L;
  private static final int SEEDS = 20;
  private static final Cluster CLUSTER =
      ScenarioReader.read("test.scenario", "# A test.\nelection 100ms\nnodes 5\nspares 1\n")
          .plan()
          .cluster();

  private static List<Fault> drawn(long seed, Intensity intensity, FaultKind... kinds) {
    List<Fault> faults = new ArrayList<>();
    FaultPlanner planner = new FaultPlanner(new Prng(seed), CLUSTER, 3, SAFETY_NANOS, intensity);
    for (FaultKind kind : kinds) {
      planner.plan(kind, faults);
    }
    return faults;
  }

  private static List<Fault> blows(long seed, Intensity intensity, FaultKind... kinds) {
    return new FaultWaves(new Prng(seed), CLUSTER, intensity)
        .arrange(drawn(seed, intensity, kinds), SAFETY_NANOS).stream()
            .filter(FaultWaves::isDisruption)
            .sorted(Comparator.comparingLong(Fault::atNanos))
            .toList();
  }

  @ParameterizedTest
  @EnumSource(Intensity.class)
  void evenAllKindsTogetherLeaveTimeToWork(Intensity intensity) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      int gaps = 0;
      long overNanos = 0;
      for (Fault blow : blows(seed, intensity, FaultKind.values())) {
        gaps += blow.atNanos() - overNanos >= 3 * CLUSTER.timing().electionTimeoutNanos() ? 1 : 0;
        overNanos = Math.max(overNanos, blow.untilNanos());
      }
      assertTrue(gaps >= 3, "seed " + seed + " has " + gaps);
    }
  }

  @Test
  void inACalmSeedNoBlowMeetsAnother() {
    long overNanos = 0;
    for (Fault blow : blows(1, Intensity.CALM, FaultKind.PAUSE, FaultKind.STOP, FaultKind.DEPOSE)) {
      assertTrue(blow.atNanos() > overNanos, blow::toString);
      overNanos = blow.untilNanos();
    }
  }

  @Test
  void fewBlowsComeAgainUntilThePhaseIsOver() {
    List<Fault> blows = blows(1, Intensity.CALM, FaultKind.POWER_LOSS);
    assertTrue(blows.size() > 8 && blows.getLast().atNanos() > SAFETY_NANOS * 8 / 10);
  }

  @Test
  void theKindsTakeTurns() {
    List<Fault> blows =
        blows(1, Intensity.CALM, FaultKind.CONNECTION_RESET, FaultKind.STOP, FaultKind.POWER_LOSS);
    assertEquals(3, blows.stream().limit(3).map(Fault::kind).distinct().count());
  }

  @Test
  void everyCueIsUsed() {
    TreeSet<FaultTrigger> cues = new TreeSet<>();
    for (long seed = 1; seed <= SEEDS; seed++) {
      blows(seed, Intensity.USUAL, FaultKind.CRASH).forEach(blow -> cues.add(blow.cue()));
    }
    for (long seed = 1; seed <= 400; seed++) {
      Features.plan(seed)
          .faults()
          .forEach(fault -> cues.add(fault.cue())); // features have their own
    }
    assertEquals(List.of(FaultTrigger.values()), List.copyOf(cues));
  }

  @Test
  void otherFaultsKeepTheirTimes() {
    List<Fault> drawn = drawn(1, Intensity.WILD, FaultKind.DROP, FaultKind.DOWNTIME);
    assertEquals(
        drawn, new FaultWaves(new Prng(1), CLUSTER, Intensity.WILD).arrange(drawn, SAFETY_NANOS));
  }
}
