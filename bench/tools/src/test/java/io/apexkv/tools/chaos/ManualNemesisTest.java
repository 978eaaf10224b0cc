package io.apexkv.tools.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.client.core.Outcome;
import io.apexkv.console.text.Screen;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManualNemesisTest {
  @Test
  void theLowestRateIsNotRoundedDownToZero(@TempDir Path root) throws IOException {
    PrintWriter out = new PrintWriter(new StringWriter());
    ChaosPlan plan = new ChaosPlan(1, 3, 100, 4, 1, 42, null);
    RunDirectory directory = new RunDirectory(root, root.resolve("history"));
    try (ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        ChaosRun run = new ChaosRun(plan, directory, new Screen(out, out, false, false))) {
      List<String> servers = List.of("127.0.0.1:" + server.getLocalPort());
      assertEquals(4, new ManualNemesis(run, servers, "p/").clients().size());
    }
  }

  @Test
  void keysThatAreLeftInTheClusterFailTheRun(@TempDir Path root) throws Exception {
    PrintWriter out = new PrintWriter(new StringWriter());
    ChaosPlan plan = new ChaosPlan(1, 3, 100, 4, 1, 42, null);
    RunDirectory directory = new RunDirectory(root, root.resolve("history"));
    try (ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        ChaosRun run = new ChaosRun(plan, directory, new Screen(out, out, false, false))) {
      var nemesis = new ManualNemesis(run, List.of("127.0.0.1:" + server.getLocalPort()), "p/");
      nemesis.deleteKeys(_ -> new Outcome.Failed("BUSY: try later"));
      HistoryCheck check = new HistoryCheck(Verdict.LINEARIZABLE, 1, 1, 1, List.of());
      ChaosReport report = new ChaosReport(plan, directory, new RunCounts(1, 1, 0, 0, 100), check);
      nemesis.report(report);
      assertEquals(
          List.of("100 keys that begin with 'p/' could not be deleted"), report.problems());
    }
  }
}
