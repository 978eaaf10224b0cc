package io.apexkv.cli.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.cli.chaos.MembershipResult.ServerShare;
import java.util.List;
import org.junit.jupiter.api.Test;

class MembershipResultTest {
  private static final ServerShare FAIR = new ServerShare(4, 5, 4_800);

  @Test
  void aRunPassesWithoutKillsOfLeaders() {
    assertEquals(List.of(), problems(FAIR, 0, "", Verdict.LINEARIZABLE));
  }

  @Test
  void oneRequestWithoutADefiniteAnswerFailsTheRun() {
    assertEquals(
        List.of("1 request failed, the first with 'TIMEOUT'"),
        problems(FAIR, 1, "", Verdict.LINEARIZABLE));
  }

  @Test
  void soDoAWholeReplicaBesideTheShareAFailedChangeAndAWrongHistory() {
    assertEquals(
        List.of(
            "the history is not linearizable",
            "server 1 did not leave",
            "server 4 is not within one replica of its share"),
        problems(
            new ServerShare(4, 5, 6_000), 0, "server 1 did not leave", Verdict.NOT_LINEARIZABLE));
  }

  private static List<String> problems(
      ServerShare server, long unknown, String change, Verdict verdict) {
    return new MembershipResult(
            new ChaosPlan(60, 3, 100, 16, 800, 42, null),
            List.of(),
            change,
            List.of(server),
            new RunCounts(0, 0, 0, 48_000, 30_000, 0, unknown, 100),
            1,
            "TIMEOUT",
            new HistoryCheck(verdict, 48_100, 100, 1, List.of()),
            null)
        .problems();
  }
}
