package io.apexkv.sim.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.campaign.ExampleResults;
import io.apexkv.sim.campaign.SeedQueue;
import io.apexkv.sim.campaign.SeedSet;
import io.apexkv.sim.campaign.Totals;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.RunResult;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CampaignProgressTest {

  private static final long SECOND = 1_000_000_000L;

  private final StringWriter text = new StringWriter();
  private long nowNanos = 77;

  private CampaignProgress progress(boolean isTerminal, long seeds) {
    return new CampaignProgress(
        new PrintWriter(text), isTerminal, () -> nowNanos, seeds, CampaignProgress.UNLIMITED);
  }

  private void ended(CampaignProgress progress, int seconds, boolean passed) {
    nowNanos += seconds * SECOND;
    RunResult.Failure failure = passed ? null : new RunResult.Failure("durability", "lost", 1, 2);
    RunResult result =
        ExampleResults.of(
            Features.plan(5),
            failure,
            0,
            8_000_000,
            400 * SECOND,
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            false,
            new TreeMap<>(),
            new TreeMap<>());
    progress.ended(Totals.of(result, List.of()));
    progress.show();
  }

  @Test
  void aLongSilenceNamesTheSeedsUnderWayOnce() {
    SeedQueue queue = new SeedQueue(7, 9, new SeedSet(), () -> false);
    queue.take(2);
    CampaignProgress progress = progress(false, 3);
    nowNanos += 119 * SECOND;
    progress.showStall(queue);
    assertEquals("", text.toString());
    nowNanos += SECOND;
    progress.showStall(queue);
    progress.showStall(queue);
    assertTrue(text.toString().matches(".* under way: \\[7..8].*\n"), text::toString);
  }

  @Test
  void aLogGetsALineEveryHalfMinuteAndNoneAtTheEnd() {
    CampaignProgress progress = progress(false, 5);
    ended(progress, 29, true);
    assertEquals("", text.toString());
    ended(progress, 11, false);
    assertEquals("2/5 seeds, 1 failed, 400k events/s, 20 simulated s/s, 40 s\n", text.toString());
    ended(progress, 29, true);
    assertEquals(1, text.toString().lines().count(), text.toString());
    ended(progress, 2, true);
    assertEquals(2, text.toString().lines().count(), text.toString());
    ended(progress, 60, true);
    progress.clear();
    assertEquals(2, text.toString().lines().count(), text.toString());
  }

  @Test
  void withATimeLimitTheBarShowsTheTime() {
    CampaignProgress progress =
        new CampaignProgress(
            new PrintWriter(text), true, () -> nowNanos, CampaignProgress.UNLIMITED, 60 * SECOND);
    ended(progress, 30, true);
    assertTrue(text.toString().contains("#---------------] 1 seeds"), text::toString);
    assertTrue(text.toString().contains("30/60 s"), text::toString);
  }

  @Test
  void aTerminalHasABarThatIsGoneInTheEnd() {
    CampaignProgress progress = progress(true, 2);
    ended(progress, 1, true);
    assertTrue(
        text.toString().contains("[###############---------------] 1/2 seeds"), text::toString);
    progress.clear();
    assertTrue(text.toString().endsWith("\r\u001b[K"));
  }
}
