package io.apexkv.tools.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.tools.chaos.FailoverMeter.Failover;
import io.apexkv.tools.trial.TrialCluster.Fall;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChaosReportTest {

  private static final long MILLI = 1_000_000;
  private static final Activity ENOUGH = new Activity(18, 6, 48_000, 100);
  private static final Activity TOO_LITTLE = new Activity(11, 6, 48_000, 100);
  private static final RunDirectory DIRECTORY = new RunDirectory(Path.of("run"), Path.of("h"));

  private record Activity(int leaderKills, int pauses, long acknowledged, int keysRead) {}

  @Test
  void aFloorThatIsExactlyReachedIsNotMissed() {
    assertTrue(result(new Activity(12, 4, 20_000, 100), Verdict.LINEARIZABLE, null, true).passed());
  }

  @Test
  void missedFloorsFollowAllOtherProblems() {
    ChaosReport report = result(new Activity(11, 3, 19_999, 99), Verdict.LINEARIZABLE, null, true);
    report.fail("a key is lost");
    assertEquals(
        List.of(
            "a key is lost",
            "11 leaders were killed, the floor is 12",
            "3 pauses beyond the election timeout were made, the floor is 4",
            "19,999 operations were acknowledged, the floor is 20,000",
            "99 keys were read at the end, the floor is 100"),
        report.problems());
  }

  @Test
  void enoughAndLinearizableHasPassed() {
    assertEquals(List.of(), result(ENOUGH, Verdict.LINEARIZABLE, null, true).problems());
  }

  @Test
  void unknownIsAProblemAsMuchAsNotLinearizable() {
    assertEquals(
        List.of("the history is unknown"), result(ENOUGH, Verdict.UNKNOWN, null, true).problems());
    assertEquals(
        List.of("the history is not linearizable"),
        result(ENOUGH, Verdict.NOT_LINEARIZABLE, null, true).problems());
  }

  @Test
  void aMissedFloorIsAProblem() {
    assertEquals(
        List.of("11 leaders were killed, the floor is 12"),
        result(TOO_LITTLE, Verdict.LINEARIZABLE, null, true).problems());
  }

  @Test
  void aNodeThatEndedByItselfIsAProblemAndSoIsAClusterThatDoesNotHeal() {
    Fall fall = new Fall(2, 70, List.of("HALT"));
    assertEquals(
        List.of(
            "node 2 ended by itself, with exit code 70", "the cluster did not become whole again"),
        result(ENOUGH, Verdict.LINEARIZABLE, fall, false).problems());
  }

  @Test
  void theTableShowsCountsBesideTheirFloorsAndFailoversApartFromOutages() {
    assertEquals(
        """
        WHAT HAPPENED                                  COUNT   FLOOR
        leaders killed with kill -9                       18      12
        pauses beyond the election timeout                 6       4
        operations acknowledged                       48,000  20,000
        keys read at the end                             100     100
        other nodes killed                                 5
        operations FAILED: certainly not applied           2
        operations UNKNOWN: left open in the history      37

        NO WRITE ACKNOWLEDGED AFTER             TIMES     MIN  MEDIAN     P99     MAX
        kill -9 of the leader                       2  170 ms  170 ms  190 ms  190 ms
        no majority left, until a node is back      1  1.20 s  1.20 s  1.20 s  1.20 s

        60 seconds, 3 nodes, 16 clients; seed 42; CORES
        history: h
        48,100 operations on 100 keys, checked in 400 ms
        verdict: passed, linearizable
        """,
        table(result(ENOUGH, Verdict.LINEARIZABLE, null, true)));
  }

  @Test
  void aFailedRunShowsWhyAndWhereTheLogsAre() {
    String table = table(result(ENOUGH, Verdict.NOT_LINEARIZABLE, null, true));
    assertTrue(table.contains("\n  key k: read of 1 has no place in any valid order\n"), table);
    assertTrue(
        table.endsWith(
            """
            verdict: failed: the history is not linearizable
            the nodes' data and logs: run/cluster/node-*/log
            """),
        table);
  }

  @Test
  void programsGetTheSameAsOneObject() {
    String json = result(TOO_LITTLE, Verdict.LINEARIZABLE, null, true).json();
    assertTrue(json.contains("\"floors\":{\"leaderKills\":12,\"pauses\":4,"), json);
    assertTrue(json.startsWith("{\"passed\":false,\"verdict\":\"linearizable\""), json);
    assertTrue(json.contains("\"problems\":[\"11 leaders were killed"), json);
    assertTrue(json.contains("\"leaderKills\":11"), json);
    assertTrue(
        json.contains("{\"kind\":\"kill_leader\",\"node\":1,\"term\":3,\"majorityLeft\":true,"),
        json);
  }

  private static ChaosReport result(
      Activity activity, Verdict verdict, @Nullable Fall fall, boolean healed) {
    List<String> explanation =
        verdict == Verdict.LINEARIZABLE
            ? List.of()
            : List.of(
                "key k: read of 1 has no place in any valid order",
                "no other operation ran at that time");
    ChaosReport report =
        new ChaosReport(
            new ChaosPlan(60, 3, 100, 16, 800, 42, null),
            DIRECTORY,
            new RunCounts(activity.acknowledged(), 10_000, 2, 37, activity.keysRead()),
            new HistoryCheck(verdict, 48_100, 100, 400 * MILLI, explanation));
    KillNemesis.reportFaults(report, activity.leaderKills(), activity.pauses(), 5, healed);
    KillNemesis.reportFailovers(
        report,
        List.of(
            failover(ChaosFault.KILL_LEADER, true, 170),
            failover(ChaosFault.KILL_LEADER, true, 190),
            failover(ChaosFault.KILL_ALL, false, 1_200)));
    KillNemesis.reportSetup(report, -1);
    report.ranOnOwnCluster(fall);
    return report;
  }

  private static Failover failover(ChaosFault kind, boolean majorityLeft, long millis) {
    return new Failover(new InjectedFault(kind, 0, 1, 3, majorityLeft), millis * MILLI);
  }

  private static String table(ChaosReport result) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    result.print(new Screen(out, out, false, false));
    return text.toString().replace(System.lineSeparator(), "\n").replaceAll("\\d+ cores", "CORES");
  }
}
