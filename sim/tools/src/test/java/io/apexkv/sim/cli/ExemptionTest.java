package io.apexkv.sim.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.campaign.BuildIdentity;
import io.apexkv.sim.campaign.CampaignSummary;
import io.apexkv.sim.campaign.Totals;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.mutants.Mutants;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.RunResult;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ExemptionTest {
  private static Totals seed(long seed, Exemption... used) {
    RunResult result = RunResult.notRun(Features.plan(seed));
    Stream.of(used).forEach(exemption -> result.marks().put(exemption.label(), 5L));
    return Totals.of(result, List.of());
  }

  private static String mutantName(int number) {
    return number == 0
        ? "none"
        : number + " " + Mutants.find(Integer.toString(number)).orElseThrow().name();
  }

  private static CampaignSummary summary(Totals totals) {
    return new CampaignSummary(new BuildIdentity("01", "abc", ""), List.of(), totals, 0);
  }

  private static String textAndJson(Totals totals) {
    CampaignSummary summary = summary(totals);
    StringWriter text = new StringWriter();
    CampaignReport.print(new PrintWriter(text), summary);
    return text + CampaignReport.json(summary);
  }

  @Test
  void aCampaignCountsEachSeedOnce() {
    Totals totals = seed(1, Exemption.LOST_WRITES, Exemption.STOPPED_CLUSTER);
    totals.add(seed(2, Exemption.LOST_WRITES));
    totals.add(seed(3, Exemption.SHORT_PAGES));
    totals.add(seed(4));
    String report = textAndJson(totals);
    for (String expected :
        List.of(
            "lost writes 2",
            "a whole class of checks: 2 of 4 (50.0 %)",
            "\"short pages\":1",
            "\"seedsSkippingCheckClass\":2")) {
      assertTrue(report.contains(expected), report);
    }
  }

  @Test
  void theCampaignPageListsTheUsedExemptions() {
    Totals totals = seed(1, Exemption.LOST_WRITES, Exemption.SHORT_PAGES);
    totals.add(seed(2, Exemption.SHORT_PAGES));
    String page = CampaignPage.of(summary(totals));
    assertTrue(page.contains("1 of 2 seeds skipped a whole class of checks."));
    assertTrue(page.contains("lost writes: 1 seed") && page.contains("short pages: 2 seeds"));
    assertTrue(page.contains(Exemption.LOST_WRITES.story()));
    assertFalse(page.contains("stopped cluster: "));
    assertFalse(CampaignPage.of(summary(new Totals())).contains("whole class"));
  }

  @Test
  void aCampaignThatCountedNoExemptionsClaimsNoShare() {
    String report = textAndJson(new Totals());
    assertFalse(report.contains("exemption") || report.contains("whole class"), report);
  }

  @Test
  @Tag("check")
  void theTableHasEachExemptionAndItsMutant() throws IOException {
    Path page = Path.of("..", "exemptions.md");
    String text = Files.readString(page);
    StringBuilder expected = new StringBuilder(text.substring(0, text.indexOf("| exemption |")));
    expected.append("| exemption | condition and effect | mutant |\n|---|---|---|\n");
    for (Exemption each : Exemption.values()) {

      expected.append(
          "| "
              + Mark.labelOf(each)
              + " | "
              + each.story()
              + " | "
              + mutantName(each.mutant())
              + " |\n");
    }
    if (Boolean.getBoolean("apex.updateManual")) {
      Files.writeString(page, expected);
    }
    assertEquals(
        expected.toString(),
        Files.readString(page),
        "sim/exemptions.md is out of date. Run this test with -Dapex.updateManual=true.");
  }
}
