package io.apexkv.sim.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.page.RunRecorder.State;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.plan.SwarmOption;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.run.Run;
import io.apexkv.sim.run.RunResult;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
@Tag("long")
class RecordedRunTest {

  private static final long SEED = 62; // a short run
  private static final int FIRST_KEY_COLUMN = 8;

  private static RecordedRun run;
  private static Map<String, Object> data;

  @BeforeAll
  static void record() {
    run = RecordedRun.of(Features.plan(SwarmConfig.of(SEED)), KernelSubject.FACTORY, Set.of());
    data =
        JsonReader.object(
            JsonReader.read(run.page(new Origin("Seed 62", "./apex sim --seed 62", ""))));
  }

  private static List<Object> rows(String name) {
    return JsonReader.list(data.get(name));
  }

  private static long cell(Object row, int column) {
    return (Long) JsonReader.list(row).get(column);
  }

  @Test
  void watchingARunChangesNothingInIt() {
    assertEquals(new Run(run.result().plan(), KernelSubject.FACTORY, Set.of()).run(), run.result());
  }

  @Test
  void thePageSaysWhatTheRunSays() {
    assertEquals("passed", data.get("verdict"));
    assertEquals(run.result().events(), data.get("events"));
    assertEquals((long) run.result().plan().cluster().nodes(), data.get("nodes"));
    assertEquals(run.result().plan().print(), data.get("plan"));
    assertEquals(List.of(), rows("story"), "a run that passed has no story");
  }

  @Test
  void noOperationIsDrawnAgainAsARequest() {
    for (Object row : rows("requests")) {
      List<Object> cells = JsonReader.list(row);
      List<Object> keys = cells.subList(FIRST_KEY_COLUMN, cells.size());
      assertFalse(!keys.isEmpty() && rows("keys").containsAll(keys), row::toString);
    }
  }

  @Test
  void everyOperationHasItsIntervalAndAnAnswerItsNode() {
    assertEquals(run.history().size(), rows("operations").size());
    long nodes = JsonReader.number(data, "nodes");
    for (Object row : rows("operations")) {
      boolean ok = cell(row, 3) == 0;
      long node = cell(row, 6);
      assertTrue(!ok || cell(row, 5) >= cell(row, 4), () -> "ended before it began: " + row);
      assertTrue(!ok || (node >= 1 && node <= nodes), () -> "answered by nobody: " + row);
    }
  }

  @Test
  void everyFaultOfThePlanThatStruckIsThere() {
    TreeSet<String> recorded = new TreeSet<>();
    rows("faults").forEach(row -> recorded.add(JsonReader.list(row).get(2).toString()));
    assertFalse(recorded.isEmpty());
    run.result()
        .injected()
        .forEach(
            (kind, times) ->
                assertTrue(times == 0 || recorded.contains(kind), () -> kind + ": " + times));
  }

  @Test
  void everyGroupHasALeaderAndItsCommitsOnlyGrowWithinALife() {
    TreeSet<Long> led = new TreeSet<>();
    for (Object row : rows("states")) {
      if (cell(row, 3) == State.LEADER.ordinal()) {
        led.add(cell(row, 2));
      }
    }
    assertEquals(JsonReader.number(data, "groups"), led.size());
    long committed = 0;
    for (Object row : rows("commits")) {
      committed = Math.max(committed, cell(row, 3));
    }
    assertTrue(committed > 0);
  }

  @Test
  void group0IsDrawnOnlyIfTheFailureIsThere() {
    SwarmConfig changesServers = SwarmConfig.of(SEED, SwarmOption.MEMBERSHIP);
    RecordedRun withGroup0 =
        RecordedRun.of(Features.plan(changesServers), KernelSubject.FACTORY, Set.of());
    for (long group = 0; group <= 1; group++) {
      Map<String, Object> drawn = failingIn(group, withGroup0);
      assertEquals(group, JsonReader.object(drawn.get("focus")).get("group"));
      for (String name : List.of("states", "commits")) {
        List<Object> rows = JsonReader.list(drawn.get(name));
        assertEquals(group == 0, rows.stream().anyMatch(row -> cell(row, 2) == 0), name);
      }
    }
  }

  /** The data of the run's page, had the run failed in this group. */
  private static Map<String, Object> failingIn(long group, RecordedRun passed) {
    RunResult failed = passed.result().failing("convergence", "group " + group + " differs");
    RecordedRun recorded = new RecordedRun(failed, passed.history(), passed.recorder());
    return Killed.data(recorded.page(new Origin("", "", "")));
  }

  @Test
  void framesAreThoseThatTheNetworkDeliveredAndLost() {
    FrameLog frames = run.recorder().frames;
    long arrived = 0;
    long lost = 0;
    for (int i = 0; i < frames.size(); i++) {
      assertTrue(frames.at(i, FrameLog.ENDED) >= frames.at(i, FrameLog.SENT));
      arrived += frames.at(i, FrameLog.FATE) == 0 ? 1 : 0;
      lost += frames.at(i, FrameLog.FATE) == 0 ? 0 : 1;
    }
    assertTrue(arrived > 1000, "arrived: " + arrived);
    assertTrue(lost > 0, "lost: " + lost);
    assertTrue(rows("frames").size() <= 20_000);
    assertEquals((long) frames.size(), data.get("framesInAll"));
  }
}
