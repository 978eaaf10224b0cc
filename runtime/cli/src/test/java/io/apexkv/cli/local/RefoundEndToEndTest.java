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

/** Real servers are lost for good, and with them the majority. */
@Timeout(value = 180, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
@Tag("full")
class RefoundEndToEndTest {

  @TempDir private Path folder;

  @AfterEach
  void stopEverything() {
    apex("down", "--timeout", "1");
  }

  @Test
  void theSurvivorGoesOnOnlyWhenTheOperatorNamesTheLostAndAcceptsTheLoss() {
    apex(
        "up", "--ports", Ports.someFree(3).toString(), "--segment-bytes", "8m", "--memory", "128m");
    assertSays("No group has lost its majority", apex("refound"));
    apex("kill", "3"); // so that server 1 has the write
    assertSays("OK", apex("cli", "PUT", "k", "kept"));
    assertSays("voted for it", apex("explain", "k"));
    apex("kill", "all");
    apex("restart", "1");

    assertSays("there is no answer from servers 2 and 3", apex("explain"));
    assertSays("Partition 1 keeps the log of server 1", apex("refound"));
    assertSays("nothing was changed", apex("refound", "--accept-loss"));
    assertSays("nothing was changed", apex("refound", "--lost", "2", "--accept-loss"));
    assertSays("Every group has a leader again", apex("refound", "--lost", "2,3", "--accept-loss"));
    assertSays("kept", apex("cli", "GET", "k"));
  }

  @Test
  void afterAnUnsafeCrashTheLossOfOneServerIsTheLossOfTheMajority() {
    String ports = Ports.someFree(3).toString();
    apex(
        "up",
        "--ports",
        ports,
        "--segment-bytes",
        "8m",
        "--memory",
        "128m",
        "--durability",
        "unsafe");
    assertSays("OK", apex("cli", "PUT", "k", "kept"));
    apex("restart", "all"); // so that the write is on the disks
    apex("kill", "all");
    apex("restart", "1");
    apex("restart", "2", "--timeout", "1"); // no leader comes

    awaitSays("an election needs all voters", "explain");
    assertSays("crashed with unsafe durability", apex("refound"));
    assertSays("Every group has a leader again", apex("refound", "--lost", "3", "--accept-loss"));
    assertSays("kept", apex("cli", "GET", "k"));
    assertSays("Copies are missing", apex("status"));
  }

  private static void assertSays(String words, ApexRun run) {
    assertTrue(says(words, run), run::toString);
  }

  /** Repeats a command until it says something, or the test's time is over. */
  private void awaitSays(String words, String command) {
    ApexRun run = apex(command);
    while (!says(words, run) && !Thread.currentThread().isInterrupted()) {
      run = apex(command);
    }
    assertSays(words, run);
  }

  private static boolean says(String words, ApexRun run) {
    return run.toString().replaceAll("\\s+", " ").contains(words);
  }

  private ApexRun apex(String... arguments) {
    return ApexRun.on(folder.resolve("apex"), arguments);
  }
}
