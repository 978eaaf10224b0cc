package io.apexkv.sim.campaign;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.RarePath;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Profile;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.RunResult;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CampaignMinimumTest {

  private static final Plan PLAN = Features.plan(SwarmConfig.of(1));

  private long writes = 500;
  private long reads = 250;
  private long leaders = 10;
  private long ok = 90;
  private boolean undecided;
  private long injected = 1;
  private long marked = 1;
  private List<? extends Mark> counted = Features.MARKS;

  /** A path that nobody can go. */
  private record Closed(boolean isEnabled) implements Mark {
    @Override
    public String label() {
      return "closed";
    }

    @Override
    public String story() {
      return "nobody comes here";
    }

    @Override
    public boolean isEnabledBy(Plan plan) {
      return isEnabled;
    }

    @Override
    public int withinSeeds() {
      return 150;
    }
  }

  /** What so many equal seeds miss. */
  private List<String> missing(int seeds) {
    SortedMap<String, Long> faults = new TreeMap<>();
    for (FaultKind kind : PLAN.enabled()) {
      faults.put(kind.label(), injected);
    }
    SortedMap<String, Long> marks = new TreeMap<>();
    for (Mark path : Features.MARKS) {
      marks.put(path.label(), marked);
    }
    RunResult result =
        ExampleResults.of(
            PLAN, null, 1, 1, 1, writes, reads, 0, 0, leaders, 100, ok, undecided, faults, marks);
    return CoverageThresholds.missing(times(seeds, result, counted));
  }

  /** As if so many seeds had the same result. */
  private static Totals times(int seeds, RunResult result, List<? extends Mark> counted) {
    Totals one = Totals.of(result, counted);
    Totals totals = new Totals();
    totals.seeds.add(1, seeds);
    totals.undecided.addAll(one.undecided);
    for (int i = 0; i < seeds; i++) {
      one.tables.forEach(totals::count);
      one.marks.forEach((label, tally) -> totals.marks.merge(label, tally, MarkTally::plus));
    }
    return totals;
  }

  private void assertMissing(String what) {
    List<String> missing = missing(200);
    assertEquals(1, missing.size(), missing::toString);
    assertTrue(missing.getFirst().contains(what), missing::toString);
  }

  @Test
  void aFullCampaignMissesNothing() {
    assertEquals(List.of(), missing(200));
    assertEquals(List.of(), missing(10));
  }

  @Test
  void tooFewWritesReadsOrLeaderChangesAreMissed() {
    writes = 499;
    assertMissing("writes");
    writes = 500;
    reads = 249;
    assertMissing("reads");
    reads = 250;
    leaders = 4;
    assertMissing("leader changes");
  }

  @Test
  void aFewQuietSeedsAreNoSign() {
    writes = 0;
    reads = 0;
    leaders = 0;
    ok = 0;
    assertEquals(List.of(), missing(19));
    assertEquals(4, missing(20).size());
  }

  @Test
  void aFaultIsRequiredOnceEnoughPlansHaveItOrTheCampaignIsFull() {
    assertFalse(missesFault(199, 14));
    assertTrue(missesFault(20, 15));
    assertTrue(missesFault(200, 1));
  }

  private static boolean missesFault(long seeds, long plans) {
    Totals totals = new Totals();
    totals.seeds.add(1, seeds);
    totals.count("faults", Map.of("wipe", 0L));
    totals.count("faultSeeds", Map.of("wipe", plans));
    return CoverageThresholds.missing(totals).stream().anyMatch(each -> each.contains("wipe"));
  }

  @Test
  void twoThirdsOfTheLivenessPhaseMustBeOk() {
    ok = 66;
    assertMissing("liveness");
  }

  @Test
  void anUndecidedVerdictIsMissed() {
    undecided = true;
    assertMissing("undecided");
  }

  @Test
  void aFaultThatNeverStruckIsMissed() {
    injected = 0;
    assertEquals(PLAN.enabled().size(), missing(200).size());
    assertEquals(PLAN.enabled().size(), missing(20).size());
  }

  @Test
  void everyEnabledMarkThatWasNeverHitIsMissedInALargeCampaign() {
    marked = 0;
    long enabled =
        Features.MARKS.stream()
            .filter(path -> path.isEnabledBy(PLAN) && path.withinSeeds() <= 200)
            .count();
    assertTrue(enabled > 20);
    assertEquals(enabled, missing(200).size());
    assertEquals(List.of(), missing(50));
  }

  @Test
  void aMarkThatCannotBeHitFailsTheCampaignThatEnablesItOftenEnough() {
    counted = List.of(new Closed(true));
    assertMissing("mark 'closed' was never hit, though 200 seeds enable it: nobody comes here");
    assertEquals(List.of(), missing(120));
  }

  @Test
  void aThirdOfAProfilesSeedsMustHitItsMarksLessOne() {
    assertEquals(List.of(), missingOfElections(5, 0));
    assertEquals(List.of(), missingOfElections(18, 5));
    assertEquals(
        List.of(
            "mark 'leader gone before first commit' of the profile elections was hit in 4 of 18"
                + " seeds, expected at least 5"),
        missingOfElections(18, 4));
  }

  private static List<String> missingOfElections(int seeds, int hitting) {
    Profile profile = Profile.ELECTIONS;
    Totals sum = new Totals();
    for (int seed = 0; seed < seeds; seed++) {
      SortedMap<String, Long> marks = new TreeMap<>();
      marks.put(profile.marks().getFirst(), seed < hitting ? 1L : 0L);
      Plan plan = Features.plan(profile.config(seed));
      Totals one =
          Totals.of(
              ExampleResults.of(
                  plan, null, 1, 1, 1, 1, 1, 0, 0, 1, 1, 1, false, new TreeMap<>(), marks),
              Features.MARKS);
      one.countProfile(profile);
      sum.add(one);
    }
    return CoverageThresholds.missingForVariants(sum);
  }

  @Test
  void aMarkThatNoSeedEnablesIsNotAskedFor() {
    counted = List.of(new Closed(false));
    assertEquals(List.of(), missing(200));
  }

  @Test
  void talliesSayHowManySeedsEnabledAndHitAMarkTheRarestFirst() {
    SortedMap<String, Long> marks = new TreeMap<>(Map.of(RarePath.LEADER.label(), 7L));
    RunResult result =
        ExampleResults.of(PLAN, null, 1, 1, 1, 1, 1, 0, 0, 1, 1, 1, false, new TreeMap<>(), marks);
    Totals totals = times(2, result, List.of(RarePath.LEADER, new Closed(true)));
    assertEquals(
        List.of("closed 2 0 0", "leader 2 2 14"),
        totals.marks().stream()
            .map(
                mark -> mark.label() + " " + mark.enabled() + " " + mark.runs() + " " + mark.hits())
            .toList());
  }
}
