package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

/** Two of three real servers are lost for good. */
@Timeout(value = 180, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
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
    apex("restart", "1", "--timeout", "3");

    assertSays("there is no answer from servers 2 and 3", apex("explain"));
    assertSays("Partition 1 keeps the log of server 1", apex("refound"));
    assertSays("nothing was changed", apex("refound", "--accept-loss"));
    assertSays("nothing was changed", apex("refound", "--lost", "2", "--accept-loss"));
    assertSays("Every group has a leader again", apex("refound", "--lost", "2,3", "--accept-loss"));
    assertSays("kept", apex("cli", "GET", "k"));
  }

  private static void assertSays(String words, ApexRun run) {
    assertTrue(run.toString().replaceAll("\\s+", " ").contains(words), run::toString);
  }

  private ApexRun apex(String... arguments) {
    return ApexRun.on(folder.resolve("apex"), arguments);
  }
}
