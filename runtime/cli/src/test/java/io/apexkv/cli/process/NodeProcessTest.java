package io.apexkv.cli.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apexkv.admin.health.NodeView.LocalProcess;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeProcessTest {

  @TempDir private Path directory;
  private @Nullable Process child;

  @AfterEach
  void endTheChild() {
    System.clearProperty(NodeProcess.PROCFS);
    if (child != null) {
      child.destroyForcibly();
    }
  }

  /** A process that lives until its input ends. */
  private NodeProcess startChild() throws IOException {
    child = new ProcessBuilder("cat").start();
    NodeProcess process = NodeProcess.of(child.pid());
    assertNotNull(process);
    return process;
  }

  @Test
  void aPidFileNamesTheProcessThatWasWrittenToIt() throws Exception {
    NodeProcess process = startChild();
    PidFile file = new PidFile(directory.resolve("pid"));
    assertNull(file.read());
    file.write(process);
    assertEquals(process, file.read());
    assertEquals(process, file.living());
    file.forget();
    assertNull(file.read());
  }

  /** Else a full disk would have no room for it, and the process would be lost. */
  @Test
  void aPidFileIsWrittenInItsPlaceAndNeverGrows() throws Exception {
    NodeProcess process = startChild();
    Path path = directory.resolve("pid");
    PidFile file = new PidFile(path);
    file.forget();
    assertFalse(Files.exists(path), "there was nothing to forget");
    file.clear();
    assertNull(file.read());
    long bytes = Files.size(path);
    Object inode = Files.getAttribute(path, "unix:ino");
    file.write(process);
    assertEquals(process, file.read());
    file.forget();
    assertEquals(bytes, Files.size(path));
    assertEquals(inode, Files.getAttribute(path, "unix:ino"));
  }

  @Test
  void aProcessIdThatIsUsedAgainIsAnotherProcess() throws Exception {
    NodeProcess process = startChild();
    NodeProcess earlier = new NodeProcess(process.pid(), process.birth() + "0");
    PidFile file = new PidFile(directory.resolve("pid"));
    file.write(earlier);
    assertFalse(earlier.isAlive());
    assertNull(file.living());
    assertFalse(earlier.signal(Signal.KILL), "nothing is signalled");
    assertTrue(process.isAlive());
  }

  @Test
  void aFileThatWeDidNotWriteNamesNobody() throws Exception {
    Path file = directory.resolve("pid");
    for (String content : new String[] {"", "12", "x y", "1 2 3"}) {
      Files.writeString(file, content);
      assertNull(new PidFile(file).read(), content);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/proc", "/no-procfs"})
  void aProcessCanBePausedContinuedAndKilled(String procfs) throws Exception {
    System.setProperty(NodeProcess.PROCFS, procfs);
    assumeTrue(procfs.equals("/proc") || Files.exists(Path.of("/bin/ps")), "there is no ps");
    NodeProcess process = startChild();
    assertEquals(LocalProcess.State.RUNNING, process.state());
    assertTrue(process.signal(Signal.STOP));
    awaitState(process, LocalProcess.State.PAUSED);
    assertFalse(process.awaitEnd(Duration.ZERO));
    assertTrue(process.signal(Signal.CONT));
    awaitState(process, LocalProcess.State.RUNNING);
    assertTrue(process.signal(Signal.KILL));
    assertTrue(process.awaitEnd(Duration.ofSeconds(30)));
    assertEquals(LocalProcess.State.GONE, process.state());
  }

  @Test
  void thereIsNoProcessWithoutAnId() {
    assertNull(NodeProcess.of(Long.MAX_VALUE));
  }

  /** The system pauses a process soon after the signal, not with it. */
  private static void awaitState(NodeProcess process, LocalProcess.State state) {
    long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
    while (process.state() != state) {
      assertTrue(System.nanoTime() < end, () -> "still " + process.state());
      Thread.onSpinWait();
    }
  }

  /** So it is for a moment after each kill, and its port is not free yet. */
  @Test
  void aProcessWhoseFirstThreadHasEndedLivesUntilTheLastOneHas() {
    String stat = "Z 1 9 9 0 -1 4228108 1 0 0 0 5 2 0 0 20 0 %d 0 4711";
    assertEquals(LocalProcess.State.RUNNING, NodeProcess.stateOf(stat.formatted(3).split(" ")));
    assertEquals(LocalProcess.State.GONE, NodeProcess.stateOf(stat.formatted(1).split(" ")));
  }
}
