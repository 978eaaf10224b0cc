package io.apexkv.tools.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.kernel.base.Nullable;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class MembershipNemesisTest {
  private static final ServerShare FAIR = new ServerShare(4, 5, 4_800);

  @Test
  void aRunPassesWithoutKillsOfLeaders() {
    assertEquals(List.of(), problems(FAIR, 0, null, Verdict.LINEARIZABLE));
  }

  @Test
  void oneRequestWithoutADefiniteAnswerFailsTheRun() {
    assertEquals(
        List.of("1 request failed, the first with 'TIMEOUT'"),
        problems(FAIR, 1, null, Verdict.LINEARIZABLE));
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
      ServerShare server, long unknown, @Nullable String change, Verdict verdict) {
    ChaosReport report =
        new ChaosReport(
            new ChaosPlan(60, 3, 100, 16, 800, 42, null),
            new RunDirectory(Path.of("run"), Path.of("h")),
            new RunCounts(48_000, 30_000, 0, unknown, 100),
            new HistoryCheck(verdict, 48_100, 100, 1, List.of()));
    MembershipNemesis.check(report, change, "TIMEOUT", List.of(server));
    return report.problems();
  }
}
