package io.apexkv.sim.campaign;

import static io.apexkv.sim.campaign.MadeUpSeeds.summary;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CampaignTest {

  private static final Campaign.Listener DEAF =
      new Campaign.Listener() {
        @Override
        public void ended(Totals some) {}

        @Override
        public void progressed(CampaignSummary summary) {}
      };

  private static Totals run(Campaign campaign, LongFunction<Totals> work, BooleanSupplier isOver)
      throws Exception {
    SeedQueue seeds = new SeedQueue(1, 50, campaign.summary().totals().seeds(), isOver);
    campaign.run(new LocalWorkers(3, work), seeds, DEAF, () -> false);
    return campaign.summary().totals();
  }

  private static String stored(Totals totals) {
    return SummaryFile.write(new CampaignSummary(MadeUpSeeds.BUILD, List.of(), totals, 0));
  }

  @Test
  void aCampaignThatIsResumedEqualsOneThatRanThrough() throws Exception {
    Campaign resumed = new Campaign(summary(LongStream.of(49, 7, 8, 30)));
    Totals totals = run(resumed, MadeUpSeeds::run, () -> false);
    assertEquals(stored(summary(1, 50).totals()), stored(totals));
  }

  @Test
  void whenTheTimeIsOverTheSeedsUnderWayStillCount() throws Exception {
    AtomicInteger asked = new AtomicInteger();
    Totals totals =
        run(new Campaign(summary(1, 0)), MadeUpSeeds::run, () -> asked.incrementAndGet() >= 9);
    assertEquals("1..9", totals.seeds().toString());
  }

  @Test
  void aCampaignWithoutSeedsHasNotPassed() {
    assertFalse(summary(1, 0).passed());
  }

  @Test
  void aSeedThatBreaksTheSimulatorFailsAndTheOthersRun() throws Exception {
    LongFunction<Totals> work =
        seed -> {
          if (seed == 5) {
            throw new StackOverflowError();
          }
          return Totals.of(seed, 0, 0, 0);
        };
    Totals totals = run(new Campaign(summary(1, 0)), work, () -> false);
    assertEquals("1..50", totals.seeds().toString());
    assertEquals("5", totals.failed().toString());
  }

  @Test
  void aSeedThatRunsOutOfMemoryFailsAndTheOthersRun() throws Exception {
    LongFunction<Totals> work =
        seed -> {
          if (seed == 5) {
            throw new OutOfMemoryError();
          }
          return Totals.of(seed, 0, 0, 0);
        };
    Totals totals = run(new Campaign(summary(1, 0)), work, () -> false);
    assertEquals("1..50", totals.seeds().toString());
    assertEquals("out-of-memory", totals.failures().getFirst().check());
  }

  @Test
  void noSeedCountsTwice() {
    Totals totals = summary(1, 5).totals();
    assertThrows(IllegalArgumentException.class, () -> totals.add(summary(5, 6).totals()));
    assertEquals(stored(summary(1, 5).totals()), stored(totals));
  }

  @Test
  void theHashKnowsWhichSeedHadWhichTrace() {
    Totals one = Totals.of(1, 10, 0, 0);
    one.add(Totals.of(2, 20, 0, 0));
    Totals swapped = Totals.of(1, 20, 0, 0);
    swapped.add(Totals.of(2, 10, 0, 0));
    assertNotEquals(one.hash(), swapped.hash());
  }

  @Test
  void ofManyFailuresTheLowestAreKeptInAnyOrder() {
    int count = Totals.MAX_FAILURES + 5;
    Totals up = summary(LongStream.rangeClosed(1, count).map(i -> 7 * i)).totals();
    Totals down = summary(LongStream.range(0, count).map(i -> 7 * (count - i))).totals();
    assertEquals(count, down.failed().size());
    assertEquals(7L * Totals.MAX_FAILURES, down.failures().getLast().seed());
    assertEquals(up.failures(), down.failures());
  }
}
