package io.apexkv.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apexkv.cli.process.NodeStarter;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.server.disk.DiskMode;
import io.apexkv.server.loop.RawSocketClient;
import io.apexkv.server.node.DataDirectory;
import io.apexkv.server.node.KeyValueClient;
import io.apexkv.server.node.RunningNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code apex node} as an operator sees it: open files, signals, exit codes, words. */
@Tag("full")
@Tag("long")
class SpawnedNodeTest {

  private static final int O_DSYNC = 0_010000; // on every Linux that Java runs on

  @TempDir Path temporary;
  private Path directory;
  private int port;

  @BeforeEach
  void format() throws Exception {
    directory = temporary.resolve("data");
    DataDirectory.format(directory, RunningNode.CLUSTER, 1, 1);
    Member self = RunningNode.members(1).getFirst();
    port = Integer.parseInt(self.address().substring(self.address().indexOf(':') + 1));
  }

  private SpawnedNode start(String... more) throws IOException {
    return SpawnedNode.start(temporary, arguments(more));
  }

  private List<String> arguments(String... more) {
    List<String> arguments = new ArrayList<>(List.of("node", "--id", "1", "--port", "" + port));
    arguments.addAll(List.of("--data-dir", directory.toString(), "--segment-bytes", "8m"));
    arguments.addAll(List.of("--memory", "128m"));
    arguments.addAll(List.of(more));
    return arguments;
  }

  /** So a cluster's next command finds the node, also if the one that started it was killed. */
  @Test
  void aNodeSavesItsOwnProcessId() throws Exception {
    Path file = temporary.resolve("pid");
    try (SpawnedNode node = start("--pid-file", file.toString());
        KeyValueClient client = KeyValueClient.await(port)) {
      client.put("k", "v");
      assertTrue(Files.readString(file).startsWith(node.pid() + " "), () -> "node " + node.pid());
    }
  }

  @Test
  void theLogIsWrittenAroundThePageCacheAndSynchronously() throws Exception {
    assumeTrue(Files.isDirectory(Path.of("/proc/self/fdinfo")), "this system has /proc");
    assumeTrue(DiskMode.of(temporary) == DiskMode.DIRECT, "this file system has O_DIRECT");
    try (SpawnedNode node = start();
        KeyValueClient client = KeyValueClient.await(port)) {
      client.put("k", "v");
      int written = 0;
      for (int flags : flagsOfOpenLogSegments(node.pid())) {
        assertTrue((flags & directFlag()) != 0, "flags 0" + Integer.toOctalString(flags));
        written += (flags & O_DSYNC) != 0 ? 1 : 0;
      }
      assertTrue(written > 0, "a segment is open with O_DSYNC");
    }
  }

  private static int directFlag() {
    String machine = System.getProperty("os.arch");
    return machine.equals("aarch64") || machine.startsWith("arm") ? 0_200000 : 0_040000;
  }

  private List<Integer> flagsOfOpenLogSegments(long pid) throws IOException {
    List<Integer> found = new ArrayList<>();
    Path process = Path.of("/proc", "" + pid);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(process.resolve("fd"))) {
      for (Path file : files) {
        if (isLogSegment(file)) {
          Path info = process.resolve("fdinfo").resolve(String.valueOf(file.getFileName()));
          String flags =
              Files.readAllLines(info).stream()
                  .filter(line -> line.startsWith("flags:"))
                  .findFirst()
                  .orElseThrow();
          found.add(Integer.parseInt(flags.substring("flags:".length()).strip(), 8));
        }
      }
    }
    return found;
  }

  private boolean isLogSegment(Path descriptor) throws IOException {
    try {
      Path target = Files.readSymbolicLink(descriptor);
      String name = String.valueOf(target.getFileName());
      return target.startsWith(directory.toRealPath()) && name.startsWith("wal-");
    } catch (NoSuchFileException closedMeanwhile) {
      return false; // no data file: those stay open
    }
  }

  @Test
  void whatWasAcknowledgedSurvivesAKillAndAStopIsClean() throws Exception {
    try (SpawnedNode node = start();
        KeyValueClient client = KeyValueClient.await(port)) {
      for (int i = 0; i < 20; i++) {
        client.put("key" + i, "value" + i);
      }
      node.kill();
    }
    try (SpawnedNode node = start();
        KeyValueClient client = KeyValueClient.await(port)) {
      for (int i = 0; i < 20; i++) {
        assertEquals("value" + i, client.get("key" + i));
      }
      assertEquals(0, node.terminate());
      List<String> lines = node.output().lines().toList();
      for (String line : lines) {
        assertTrue(line.startsWith("{\"@timestamp\"") && line.endsWith("}"), line);
      }
      assertTrue(lines.getLast().contains("\"message\":\"node stopped\""), lines.getLast());
      assertTrue(lines.getLast().contains("\"drained\":true"), lines.getLast());
      assertEquals("", node.errors());
    }
  }

  @Test
  void idleClientsLeaveFilesForTheLog() throws Exception {
    int files = 256; // the jars of this test and HTTP take about 140
    List<RawSocketClient> idle = new ArrayList<>();
    try (SpawnedNode node = SpawnedNode.startWithFiles(files, temporary, arguments());
        KeyValueClient client = KeyValueClient.await(port)) {
      client.put("k", "v");
      int refused = 0;
      // One after the other: in a burst, a busy node may close some before it has told them why.
      for (int i = 0; i < files; i++) {
        idle.add(new RawSocketClient(port));
        idle.getLast().send(RawSocketClient.frame(ClientCommand.PING, 1, new byte[0]));
        refused += idle.getLast().read().code() == ClientAnswer.ERROR ? 1 : 0;
      }
      assertTrue(refused > 0 && refused < files, refused + " clients were refused");
      for (int i = 0; i < 20; i++) { // a segment holds 7
        assertEquals(ClientAnswer.OK, client.put("large", 1 << 20).code());
      }
      assertEquals(0, node.terminate());
      int served = files - refused + 1;
      assertTrue(node.output().contains("at most " + served + " clients at a time"));
    } finally {
      for (RawSocketClient each : idle) {
        each.close();
      }
    }
  }

  @Test
  void aProcessThatMayOpenTooFewFilesIsToldSo() throws Exception {
    int jars = NodeStarter.classOptions().getLast().split(File.pathSeparator).length;
    int most = jars + 15; // enough for Java alone
    try (SpawnedNode node = SpawnedNode.startWithFiles(most, temporary, arguments())) {
      assertEquals(64, node.awaitExit());
      assertOneLine(node.errors(), "this process may open " + most + " files, but a node needs ");
    }
  }

  @Test
  void aSecondNodeOnTheDirectoryOrThePortIsToldSoInOneLine() throws Exception {
    try (SpawnedNode node = start();
        KeyValueClient client = KeyValueClient.await(port)) {
      client.put("k", "v");
      try (SpawnedNode twin = start()) {
        assertEquals(64, twin.awaitExit());
        assertOneLine(twin.errors(), "is in use by process " + node.pid());
      }
      Path other = temporary.resolve("other");
      DataDirectory.format(other, RunningNode.CLUSTER, 1, 1);
      directory = other;
      try (SpawnedNode samePort = start()) {
        assertEquals(75, samePort.awaitExit());
        assertOneLine(samePort.errors(), "can't listen on 127.0.0.1:" + port);
      }
      assertEquals("v", client.get("k"));
    }
  }

  @Test
  void aHaltTellsTheReasonAndHasItsExitCode() throws Exception {
    try (SpawnedNode node = start();
        KeyValueClient client = KeyValueClient.await(port)) {
      client.put("k", "v");
      assertEquals(0, node.terminate());
    }
    try (SpawnedNode ofTwo = start("--peers", "127.0.0.1:1:2")) {
      assertEquals(2, ofTwo.awaitExit());
      assertOneLine(ofTwo.errors(), "node 1 halted (exit code 2): ");
      assertTrue(ofTwo.output().contains("\"reason\":\"WRONG_IDENTITY\""), ofTwo.output());
      assertFalse(ofTwo.output().contains("stack_trace"), ofTwo.output());
    }
  }

  private static void assertOneLine(String text, String words) {
    assertTrue(text.contains(words), text);
    assertEquals(1, text.lines().count(), text);
  }
}
