package io.apexkv.jepsen;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a copy of {@code jepsen/run} with real namespaces, but with a fake build and Jepsen. */
@Tag("full")
@Tag("long")
class RunScriptTest {

  private final Path root;
  private final Path state;

  RunScriptTest(@TempDir Path root) {
    this.root = root;
    state = root.resolve("state");
  }

  @BeforeEach
  void copyTheScripts() throws Exception {
    assumeTrue(shell("unshare --net --pid --mount-proc --fork ip link") == 0, "needs root and ip");
    for (String name : List.of("run", "local/up", "local/down", "local/hosts.sh")) {
      write(
          "jepsen/" + name,
          Files.readString(Path.of(name))
              .replace("/var/lib/apexkv-jepsen", state.toString())
              .replace("/opt/apexkv", root + "/opt")
              .replace(" /tmp\n", " " + root + "/target\n")); // a private /tmp would hide the state
    }
    write(".mvn/find-jdk.sh", "JAVA_HOME=" + root);
    write("target/jepsen/classpath", "");
    for (String name :
        List.of("apex", "bin/lein", "bin/iptables", "bin/gcc", "bin/gnuplot", "bin/dot")) {
      write(name, "#!/bin/sh\n");
    }
  }

  private static int shell(String command) throws Exception {
    return new ProcessBuilder("sh", "-c", command).start().waitFor();
  }

  private void write(String name, String text) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    assertTrue(Files.writeString(file, text).toFile().setExecutable(true));
  }

  private Process start(String jepsen, String... options) throws IOException {
    write("bin/java", "#!/bin/sh\n" + jepsen);
    String path = "PATH=" + root + "/bin:" + System.getenv("PATH");
    ProcessBuilder builder = new ProcessBuilder("env", "--default-signal", path, "jepsen/run");
    builder.command().addAll(List.of(options));
    return builder.directory(root.toFile()).redirectErrorStream(true).start();
  }

  @Test
  void aFailedTestKeepsItsExitCodeAndLeavesNoHosts() throws Exception {
    write("my archive.tgz", "");
    Process run = start("printf '<%s>' \"$@\"; exit 1", "test-all", "--archive=my archive.tgz");
    String output = run.inputReader().readAllAsString();
    assertEquals(1, run.waitFor(), output);
    assertTrue(output.contains("<test-all><--local>"), output);
    assertTrue(output.contains("<--archive><" + root + "/my archive.tgz>"), output);
    assertFalse(Files.exists(state));
  }

  @Test
  void anInterruptStopsEveryProcessAndASecondRunDisturbsNone() throws Exception {
    String jepsen = "trap '' TERM; echo running; exec sleep 600";
    Process run = start(jepsen);
    try {
      assertTrue(run.inputReader().lines().anyMatch("running"::equals));
      List<ProcessHandle> processes = run.descendants().toList();
      assertTrue(processes.size() > 10, "five hosts: " + processes);

      assertEquals(255, start(jepsen).waitFor());
      assertTrue(Files.exists(state.resolve("n5/pid")));

      shell("kill -INT " + run.pid());
      assertEquals(130, run.waitFor());
      assertEquals(List.of(), processes.stream().filter(ProcessHandle::isAlive).toList());
      assertFalse(Files.exists(state));
    } finally {
      run.destroyForcibly();
    }
  }

  @Test
  void aFailedBuildReleasesTheLock() throws Exception {
    write("apex", "#!/bin/sh\nexit 1");
    assertEquals(255, start("").waitFor());
    assertFalse(Files.exists(state));
  }
}
