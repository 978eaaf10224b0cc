package io.apexkv.cli.local;

import io.apexkv.cli.ApexRun;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/** What the user of a cluster with unsafe durability is told. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
@Tag("full")
class DurabilityEndToEndTest extends LocalClusterFixture {

  @Test
  void unsafeIsShownEverywhereAndTheClusterComesBackAfterACrash() throws InterruptedException {

    String warning = "crashes can lose acknowledged writes";
    upSmall("unsafe").said(warning);
    apex("status").said(warning);
    apex("status", "--json").said("\"durability\":\"unsafe\"");
    apex("logs", "1", "-n", "1000").said(warning);

    apex("kill", "all");
    apex("restart", "1", "--timeout", "1"); // no leader comes
    statusOnceStarted().said("in doubt after a crash: node 1; an election needs all nodes");
    apex("up");
    apex("cli", "PUT", "k", "v").said("OK");
  }

  @Test
  void anUnknownModeIsRefused() {
    apex("up", "--durability", "fast")
        .said("--durability is 'fast', expected strict, durable or unsafe");
  }

  private ApexRun statusOnceStarted() throws InterruptedException {
    ApexRun status = apex("status");
    for (int tries = 0; tries < 300 && !status.out().contains("1 of 3 nodes serving"); tries++) {
      Thread.sleep(200);
      status = apex("status");
    }
    return status;
  }
}
