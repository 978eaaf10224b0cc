package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FaultShrinkerTest {
  private static final List<SeededFault> FAULTS =
      LongStream.range(0, 20)
          .mapToObj(
              nanos ->
                  SeededFault.ofClient(
                      new SeededFault.Trigger(0, "grant", 1), SeededFault.Kind.PAUSE_CLIENT, nanos))
          .toList();

  private final FaultShrinker shrinker = new FaultShrinker();

  @Test
  void keepsTheFaultsThatCauseTheFirstFailure() {
    List<SeededFault> needed = List.of(FAULTS.get(3), FAULTS.get(17));
    shrinker.ended(TestRun.ofSeed(1), null, FAULTS);
    shrinker.ended(TestRun.ofSeed(2), "first", FAULTS);
    shrinker.ended(TestRun.ofSeed(3), "another", FAULTS);
    List<TestRun> runs = new ArrayList<>();
    shrinker
        .replays()
        .forEach(
            run -> {
              runs.add(run);
              shrinker.ended(
                  run, run.faults().containsAll(needed) ? "first" : "another", run.faults());
            });
    assertEquals(new TestRun(TestRun.Kind.SHRUNK, 2, needed), runs.getLast());
  }

  @Test
  void endsIfNoTrialRuns() {
    shrinker.ended(TestRun.ofSeed(1), "first", FAULTS);
    assertEquals(FAULTS, shrinker.replays().toList().getLast().faults());
  }

  @Test
  void aPassedTestGetsNoFurtherRuns() {
    shrinker.ended(TestRun.ofSeed(1), null, FAULTS);
    assertEquals(List.of(), shrinker.replays().toList());
  }
}
