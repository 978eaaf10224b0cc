package io.apexkv.sim.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.checker.history.HistoryBuilder;
import io.apexkv.checker.linearizability.Anomaly;
import io.apexkv.sim.campaign.ExampleResults;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.RunResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The stories of known bugs, each told by a run that finds it. */
@Tag("full")
@Tag("long")
class StoryTest {

  private static final long MILLI = 1_000_000L;

  private static List<String> story(Map<String, Object> data) {
    List<String> sentences = new ArrayList<>();
    long last = 0;
    for (Object row : JsonReader.list(data.get("story"))) {
      long at = (Long) JsonReader.list(row).get(0);
      assertTrue(at >= last, () -> "not in order of time: " + row);
      last = at;
      sentences.add(JsonReader.list(row).get(4).toString());
    }
    return sentences;
  }

  @Test
  void aVoteThatWasGivenTwiceIsSeenGivenForgottenAndGivenAgain() {
    Map<String, Object> data = Killed.data(Killed.by("vote-before-durable", 294));
    String story = String.join("\n", story(data));
    Matcher forgotten =
        Pattern.compile("(node \\d).*; its vote for (node \\d) in (term \\d+) is forgotten")
            .matcher(story);
    boolean told = false;
    while (!told && forgotten.find()) { // other votes may be forgotten without a harm
      String voter = forgotten.group(1);
      String first = voter + " votes for " + forgotten.group(2) + " in " + forgotten.group(3);
      int given = story.indexOf(first);
      // To campaign is to vote for oneself.
      Pattern again =
          Pattern.compile(voter + " (votes for node \\d in|campaigns for) " + forgotten.group(3));
      told = given >= 0 && given < forgotten.start() && again.matcher(story).find(forgotten.end());
    }
    assertTrue(told, story);
    assertTrue(story.endsWith(JsonReader.text(data, "message")), story);
  }

  @Test
  void aStaleReadIsToldWithTheWriteThatItShouldHaveSeen() {
    Map<String, Object> data = Killed.data(Killed.byStaleReads());
    List<String> story = story(data);
    String last = story.getLast();
    assertTrue(last.startsWith("A stale read of k"), last);
    long overwriting = JsonReader.number(JsonReader.object(data.get("focus")), "overwriting");
    Object write = JsonReader.list(data.get("operations")).get((int) overwriting);
    assertTrue(last.contains(JsonReader.list(write).get(8).toString()), () -> last + ", " + write);
    assertTrue(
        String.join("\n", story).contains(JsonReader.list(write).get(8) + ", OK"), story::toString);
  }

  @Test
  void whatHadNoAnswerYetIsToldWithoutTheOneThatCameLater() {
    HistoryBuilder history = new HistoryBuilder();
    int swap = history.invokeCas(0, 0, 1, 2);
    int culprit = history.invokeRead(256, 0);
    history.okRead(culprit, 1);
    history.okCas(swap, true);
    RunRecorder recorder = new RunRecorder();
    recorder.operations.add(10 * MILLI, 30 * MILLI, 1);
    recorder.operations.add(15 * MILLI, 20 * MILLI, 2);
    Anomaly violation = new Anomaly(0, culprit, List.of(swap), List.of(swap));
    Focus focus = new Focus(1, culprit, 20 * MILLI, violation);
    List<String> story = new ArrayList<>();
    for (Story.Sentence each : Story.of(failed(), recorder, history.build(), focus)) {
      story.add(each.atNanos() / MILLI + " " + each.text());
    }
    assertTrue(
        story.contains("10 client 1 at node 1: cas 1 -> 2, not answered yet (asked at 0.010 s)"),
        story::toString);
    assertTrue(
        story.contains("20 client 2 at node 2: read of 1, OK (asked at 0.015 s)"), story::toString);
  }

  @Test
  void whatTheEndOfTheSafetyPhaseHealedIsNotStillOn() {
    Plan plan = Features.plan(SwarmConfig.of(5));
    long safety = plan.safetyNanos();
    Fault fault =
        new Fault(FaultKind.PARTITION, safety - MILLI, safety + 9_000 * MILLI, 1, 0, 0, 0);
    RunRecorder recorder = new RunRecorder();
    recorder.faults.add(new RunRecorder.Struck(safety - MILLI, fault, 1));
    for (long after : new long[] {500, 2_000}) {
      Focus focus = new Focus(1, Focus.NO_OPERATION, safety + after * MILLI, null);
      String story = Story.of(failed(), recorder, new HistoryBuilder().build(), focus).toString();
      assertEquals(after == 500, story.contains("text=partition: "), story);
      assertFalse(story.contains("reach each other (still on)"), story);
    }
  }

  @Test
  void aBackgroundFaultIsNotToldBeforeItBegins() {
    RunRecorder recorder = new RunRecorder();
    Fault fault = new Fault(FaultKind.DROP, 300 * MILLI, 900 * MILLI, 1, 0, 0, 0);
    recorder.faults.add(new RunRecorder.Struck(300 * MILLI, fault, 1));
    Focus focus = new Focus(1, Focus.NO_OPERATION, 400 * MILLI, null);
    assertTrue(
        Story.of(failed(), recorder, new HistoryBuilder().build(), focus)
            .contains(new Story.Sentence(300 * MILLI, "fault", 0, -1, "in the background: drop")));
  }

  private static RunResult failed() {
    RunResult.Failure failure = new RunResult.Failure("linearizable", "no order", 9, 20 * MILLI);
    return ExampleResults.of(
        Features.plan(SwarmConfig.of(5)),
        failure,
        0,
        9,
        20 * MILLI,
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
  }

  @Test
  void anAcknowledgementBeforeTheDiskIsToldWithWhatTheDisksHold() {
    Map<String, Object> data = Killed.data(Killed.by("ack-before-sync"));
    String story = String.join("\n", story(data));
    assertTrue(story.contains(" that it has entries up to "), story);
    assertTrue(story.contains("(whose logs end at "), story);
    assertEquals("durability", data.get("check"));
  }
}
