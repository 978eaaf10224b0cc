package io.apexkv.tools.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
}
