package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

/** What the user of a cluster with unsafe durability is told. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
@Tag("full")
class DurabilityEndToEndTest {

  @TempDir private Path folder;

  @AfterEach
  void stopEverything() {
    apex("down", "--timeout", "1");
  }

  @Test
  void unsafeIsShownEverywhereAndTheClusterComesBackAfterACrash() throws InterruptedException {
    String ports = Ports.someFree(3).toString();
    String warning = "crashes can lose acknowledged writes";
    assertSays(
        warning,
        apex(
            "up",
            "--ports",
            ports,
            "--segment-bytes",
            "8m",
            "--memory",
            "128m",
            "--durability",
            "unsafe"));
    assertSays(warning, apex("status"));
    assertSays("\"durability\":\"unsafe\"", apex("status", "--json"));
    assertSays(warning, apex("logs", "1"));

    apex("kill", "all");
    apex("restart", "1", "--timeout", "1"); // no leader comes
    assertSays("in doubt after a crash: node 1; an election needs all nodes", statusOnceStarted());
    apex("up");
    assertSays("OK", apex("cli", "PUT", "k", "v"));
  }

  @Test
  void anUnknownModeIsRefused() {
    assertSays(
        "--durability is 'fast', expected strict, durable or unsafe",
        apex("up", "--durability", "fast"));
  }

  private ApexRun statusOnceStarted() throws InterruptedException {
    ApexRun status = apex("status");
    for (int tries = 0; tries < 300 && !status.out().contains("1 of 3 nodes serving"); tries++) {
      Thread.sleep(200);
      status = apex("status");
    }
    return status;
  }

  private static void assertSays(String words, ApexRun run) {
    assertTrue(run.toString().contains(words), run::toString);
  }

  private ApexRun apex(String... arguments) {
    return ApexRun.on(folder.resolve("apex"), arguments);
  }
}
