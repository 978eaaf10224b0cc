package io.apexkv.sim.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.campaign.BuildIdentity;
import io.apexkv.sim.campaign.CampaignSummary;
import io.apexkv.sim.campaign.CoverageThresholds;
import io.apexkv.sim.campaign.ExampleResults;
import io.apexkv.sim.campaign.FailedSeed;
import io.apexkv.sim.campaign.KernelWork;
import io.apexkv.sim.campaign.PlanOptions;
import io.apexkv.sim.campaign.Totals;
import io.apexkv.sim.marks.RarePath;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.RunResult;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The lines to paste do what was done. */
class ReportsTest {

  private static RunResult result(
      long seed, RunResult.@Nullable Failure failure, boolean undecided) {
    return ExampleResults.of(
        Features.plan(seed),
        failure,
        0,
        1,
        2,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        undecided,
        new TreeMap<>(),
        new TreeMap<>());
  }

  private static String printed(Consumer<PrintWriter> print) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    print.accept(out);
    out.flush();
    return text.toString();
  }

  private static String report(Totals totals) {
    CampaignSummary summary =
        new CampaignSummary(new BuildIdentity("0", "0", ""), List.of(), totals, 1);
    return printed(out -> CampaignReport.print(out, summary));
  }

  @Test
  void aHistoryThatNobodyCanJudgeIsUnknownAndNotPassed() {
    RunResult undecided = result(5, null, true);
    String text = printed(out -> Reports.print(out, undecided, List.of()));
    assertTrue(text.endsWith("verdict: unknown\n"), text);
    assertEquals(1, SimCommand.exitCode(undecided));
    assertEquals(0, SimCommand.exitCode(result(5, null, false)));
  }

  @Test
  void aSeedThatNobodyCanJudgeFailsItsCampaign() {
    Totals totals = Totals.of(result(5, null, true), List.of());
    List<String> missing = CoverageThresholds.missing(totals);
    assertTrue(missing.contains("linearizability is undecided for seeds [5]"), missing::toString);
    String text = report(totals);
    assertTrue(text.contains("TESTED TOO LITTLE: linearizability is undecided for"), text);
    assertTrue(text.contains("verdict: FAILED"), text);
  }

  @Test
  void aMarkSaysFromHowManySeedsItIsRequired() {
    Totals totals = Totals.of(result(1, null, false), List.of(RarePath.LEADER));
    String text = report(totals);
    String row = "leader +1 +" + RarePath.LEADER.withinSeeds() + " +0 +0";
    assertTrue(text.contains("ENABLED IN  REQUIRED FROM  HIT IN"), text);
    assertTrue(text.lines().anyMatch(line -> line.matches(row)), text);
    assertTrue(text.contains("Rare paths are required only from 100 seeds on."), text);
    for (int seed = 2; seed <= 100; seed++) {
      totals.add(Totals.of(result(seed, null, false), List.of(RarePath.LEADER)));
    }
    text = report(totals);
    assertFalse(text.contains("Rare paths are required"), text);
  }

  @Test
  void aSeedIsReplayedWithTheChecksThatWereOff() {
    RunResult failed = result(5, new RunResult.Failure("durability", "lost", 1, 2), false);
    List<String> options = KernelWork.options(PlanOptions.NONE, Set.of("linearizable"));
    String text = Reports.failure(FailedSeed.of(failed), options);
    assertTrue(text.contains("replay: ./apex sim --seed 5 --without-check linearizable\n"), text);
    assertTrue(text.contains("shrink: ./apex sim --seed 5 --without-check linearizable --shrink"));
  }
}
