package io.apexkv.sim.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.campaign.CoverageThresholds;
import io.apexkv.sim.campaign.OverlapTally;
import io.apexkv.sim.campaign.Totals;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.scenario.ScenarioReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class OverlapReportTest {

  private final Totals totals = new Totals();

  private void add(Map<String, Long> met, Map<String, Long> idle) {
    String text = "# A test.\nseed " + totals.runs() + "\n";
    Plan plan = ScenarioReader.read("test.scenario", text).plan();
    RunResult result =
        new RunResult(
            plan,
            null,
            1,
            1,
            1,
            1,
            1,
            0,
            0,
            1,
            1,
            1,
            false,
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(met),
            new TreeMap<>(idle));
    totals.add(Totals.of(result, List.of()));
  }

  private String printed() {
    StringWriter text = new StringWriter();
    OverlapReport.print(new PrintWriter(text), totals.pairs());
    return text.toString();
  }

  private List<String> missing() {
    return CoverageThresholds.missing(totals).stream()
        .filter(each -> each.contains("met"))
        .toList();
  }

  @Test
  void theReportNamesWhatNeverMetAndWhatStruckNothing() {
    add(Map.of("plain/crash", 2L, "locks/crash", 0L), Map.of("crash", 1L));
    add(Map.of("plain/crash", 0L, "plain/pause", 1L), Map.of("crash", 1L, "pause", 3L));
    assertEquals(
        """
        pairs of feature and fault: 2 met, of 3 that plans held
          never met:
            locks: crash
          in no plan together:
            locks: pause
        faults that struck while nothing was under way: 5
          pause 3, crash 2
        """,
        printed());
    assertTrue(totals.pairs().all().contains(new OverlapTally("plain", "crash", 2, 1, 2)));
  }

  @Test
  void allThatNeverMetIsNamedAndOtherLongListsAreCut() {
    Map<String, Long> met = new TreeMap<>();
    for (FaultKind kind : FaultKind.values()) {
      met.put("locks/" + kind.label(), 0L);
    }
    add(met, Map.of());
    String named = printed().replace(",\n      ", ", ");
    assertEquals(met.size(), named.lines().toList().get(2).split(",", -1).length, named);
    assertTrue(printed().lines().allMatch(each -> each.length() <= 80), printed());

    add(Map.of("plain/crash", 1L), Map.of());
    String line = printed().lines().filter(each -> each.contains("plain:")).findFirst().get();
    int others = met.size() - 1 - line.split(",", -1).length;
    assertTrue(line.length() <= 80 && line.endsWith(" and " + others + " more"), line);
  }

  @Test
  void onlyAPairThatManyPlansHeldIsDemanded() {
    add(Map.of("plain/pause", 1L), Map.of());
    for (int seed = 1; seed < OverlapTally.REQUIRED_FROM; seed++) {
      add(Map.of("locks/crash", 0L), Map.of());
    }
    assertEquals(List.of(), missing());
    add(Map.of("locks/crash", 0L), Map.of());
    assertEquals(List.of("locks never met the fault crash, though 300 seeds hold both"), missing());
    add(Map.of("locks/crash", 1L), Map.of());
    assertEquals(List.of(), missing());
  }
}
