package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.DowntimeCluster.HOUR;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.store.LeaseEnd;
import org.junit.jupiter.api.Test;

/** After an outage, leases and locks have their whole time to live again. */
final class FreshTimeTest {

  private DowntimeCluster cluster = new DowntimeCluster(3);

  /** Runs a transaction, and returns the index of its entry. */
  private long indexOf(String transaction) {
    cluster.run(transaction);
    return cluster.leader().kernel.view(1).lastIndex();
  }

  @Test
  void aLeaseGetsItsWholeTimeAndThenEndsAsOne() {
    cluster.run("GRANT l - #9000");
    cluster.run("LEASE l; PUT_LEASED a 1; PUT_LEASED b 1; PUT plain 1 #9000");
    cluster.run("RENEW l #1500");
    cluster.run("INCR a #1");
    cluster.run("GRANT ended - #100");
    cluster.mini.run(1_000);
    cluster.down(HOUR);
    cluster.start(1, 2, 3);
    cluster.assertLeft(1_500, "a");
    cluster.mini.run(1_400);
    assertEquals(
        "THEN - 2 1 absent absent", cluster.run("GET l; GET a; GET b; GET plain; GET ended"));
    cluster.mini.run(100);
    assertEquals("THEN absent absent absent", cluster.run("GET l; GET a; GET b"));
    cluster.mini.assertEqualReplicas(1);
  }

  @Test
  void ticketsGetTheirWholeTimeButOneThatHadEndedStaysSo() {
    long ended = indexOf("LOCK l #200");
    long holder = indexOf("LOCK l #1000");
    long waiter = indexOf("LOCK l #2000");
    cluster.mini.run(600);
    assertEquals("THEN", cluster.run("FENCE l #" + holder));
    cluster.mini.kill(cluster.mini.server(1)); // the third one keeps running
    cluster.mini.kill(cluster.mini.server(2));
    cluster.mini.run(2_500);
    cluster.start(1, 2);
    assertEquals("FENCED 0", cluster.run("FENCE l #" + ended));
    cluster.mini.run(900);
    assertEquals("THEN", cluster.run("FENCE l #" + holder));
    cluster.mini.run(100);
    assertEquals("THEN", cluster.run("FENCE l #" + waiter));
    cluster.mini.assertEqualReplicas(1);
  }

  @Test
  void aLongStallOfAllServersIsAnOutageThoughTheTermStays() {
    cluster.run("GRANT l - #2000");
    cluster.run("PUT plain 1 #9000");
    long term = cluster.leader().kernel.view(1).term();
    standStill(500);
    cluster.assertLeft(1_500, "l");
    standStill(5_000);
    cluster.assertLeft(2_000, "l");
    cluster.assertLeft(3_500, "plain");
    assertEquals(term, cluster.leader().kernel.view(1).term());
    cluster.mini.run(2_000);
    assertEquals("THEN absent", cluster.run("GET l"));
    cluster.mini.assertEqualReplicas(1);
  }

  @Test
  void disksThatHangUnderOneLeaderAreAnOutage() {
    cluster.run("GRANT l - #2000");
    long holder = indexOf("LOCK lock #2000");
    cluster.run("PUT plain 1 #9000");
    long term = cluster.leader().kernel.view(1).term();
    hang(500);
    cluster.assertLeft(1_500, "l");
    hang(5_000);
    cluster.assertLeft(2_000, "l");
    cluster.assertLeft(3_500, "plain");
    assertEquals("THEN", cluster.run("FENCE lock #" + holder));
    assertEquals(term, cluster.leader().kernel.view(1).term());
    cluster.mini.run(2_000);
    assertEquals("THEN absent absent", cluster.run("GET l; GET lock"));
    cluster.mini.assertEqualReplicas(1);
  }

  /** No disk ends a write for so long. Clients write on, so entries carry log time on. */
  private void hang(int millis) {
    cluster.mini.holdDisks(true);
    for (int i = 0; i < millis; i += 250) {
      cluster.client().put("other", "v");
      cluster.mini.run(250);
    }
    cluster.mini.holdDisks(false);
    cluster.mini.run(20);
  }

  private void standStill(long millis) {
    cluster.mini.now += millis * MiniCluster.MILLI;
    for (MiniServer server : cluster.mini.servers) {
      server.kernel.missed(cluster.mini.now, millis * MiniCluster.MILLI);
    }
  }

  @Test
  void theTimeBeginsWhenTheLeaderServes() {
    cluster = new DowntimeCluster(1);
    cluster.run("GRANT l - #1000");
    cluster.down(HOUR);
    cluster.start(1);
    MiniServer server = cluster.mini.server(1);
    cluster.mini.await(() -> cluster.mini.leader(1) != null, "elected");
    server.diskHeld = true;
    cluster.mini.run(1_500);
    server.diskHeld = false;
    cluster.assertLeft(1_000, "l");
  }

  @Test
  void aSnapshotUnderWayKeepsTheOldTimes() {
    cluster =
        new DowntimeCluster(
            new MiniCluster(3, 1, Configs.SMALL.but().keptLogBytes(1L << 29).build()));
    cluster.run("GRANT l - #5000");
    for (int i = 0; i < 60; i++) {
      cluster.run("LEASE l; PUT_LEASED k" + i + " " + "v".repeat(8000));
    }
    cluster.run("LOCK lock #5000");
    MiniServer leader = cluster.leader();
    MiniServer follower = cluster.mini.follower(1);
    TestSnapshots.beginAndHold(cluster.mini, follower, new MiniClient(cluster.mini, follower, 99));
    cluster.mini.restart(leader);
    cluster.mini.run(400);
    follower.snapshotsHeld = false;
    cluster.mini.await(() -> follower.traced("SNAPSHOT_WRITTEN 1") == 1, "it is written");
    cluster.mini.restart(follower);
    cluster.mini.elect(1);
    cluster.mini.assertEqualReplicas(1);
    assertEquals(1, follower.traced("SNAPSHOT_LOADED 1"));
  }

  @Test
  void anItemKeepsAnyTimeToLiveAlmostExactly() {
    for (long millis = 1; millis < 100 * 366 * 24 * HOUR; millis += millis / 7 + 1) {
      long field = LeaseEnd.of(1L << 44, millis);
      long keptMillis = LeaseEnd.timeToLiveMillis(field);
      assertTrue(
          field > 0 && keptMillis <= millis && keptMillis >= millis - millis / 8192, "" + millis);
    }
  }
}
