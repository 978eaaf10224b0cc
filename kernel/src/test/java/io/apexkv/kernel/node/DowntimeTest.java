package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.DowntimeCluster.HOUR;
import static io.apexkv.kernel.node.DowntimeCluster.MINUTE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ClientCommand;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A time to live is real time. */
final class DowntimeTest {

  private DowntimeCluster cluster = new DowntimeCluster(3);
  private long endMillis;

  private void put() {
    cluster.leader();
    endMillis = cluster.nowMillis() + 10 * HOUR;
    cluster.run("PUT day 1 #" + 10 * HOUR + "; PUT short 1 #" + 5 * MINUTE);
  }

  private void assertRealTime() {
    cluster.leader();
    cluster.assertLeft(endMillis - cluster.nowMillis(), "day");
  }

  private long warnings() {
    return Arrays.stream(cluster.mini.servers).mapToLong(one -> one.traced("LONG_OUTAGE")).sum();
  }

  @Test
  void downtimeCountsAndALongOneIsWarnedOfOnce() {
    put();
    cluster.down(MINUTE);
    cluster.start(1, 2, 3);
    assertRealTime();
    assertEquals(0, warnings());
    cluster.down(HOUR);
    cluster.start(2, 3);
    MiniClient client = cluster.client();
    assertEquals("NOT_FOUND", client.read("short"));
    assertEquals("THEN 1", cluster.run("GET day"));
    assertEquals(1, warnings());
    cluster.leader().kernel.missed(cluster.mini.now, 2_000 * MiniCluster.MILLI);
    cluster.mini.run(100);
    assertEquals(1, warnings(), "not again after a stall");
    cluster.down(0);
    cluster.start(1, 2, 3);
    cluster.leader();
    assertEquals(1, warnings(), "not again when the log is replayed");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aNewClusterHasItsIdentityBeforeItTakesAKey(int size) {
    MiniCluster mini = new MiniCluster(size, 1);
    mini.await(() -> mini.server(1).kernel.view(1).term() > 0, "an election");
    assertNotEquals(0, mini.server(1).kernel.map().incarnation());
  }

  @Test
  void aSoleServerLeadsAsSoonAsItHasItsMap() {
    cluster = new DowntimeCluster(1);
    assertTrue(cluster.mini.server(1).kernel.groups().group(1).isLeader());
  }

  @Test
  void anIdleNodeAloneCountsTheTimeSinceItsLastEntry() {
    cluster = new DowntimeCluster(1);
    put();
    cluster.mini.run(1_500);
    cluster.down(HOUR);
    cluster.start(1);
    assertRealTime();
  }

  @ParameterizedTest
  @ValueSource(longs = {-HOUR, HOUR})
  void aJumpThatRunningNodesSeeNeverCounts(long jumpMillis) {
    put();
    cluster.mini.wallAheadMillis += jumpMillis;
    cluster.mini.run(2_000);
    assertRealTime();
    cluster.down(MINUTE);
    cluster.start(1, 2, 3);
    assertRealTime();
  }

  @Test
  void aJumpJustBeforeACrashDoesNotCount() {
    put();
    cluster.mini.wallAheadMillis += HOUR;
    cluster.down(MINUTE);
    cluster.start(1, 2, 3);
    assertRealTime();
  }

  @ParameterizedTest
  @CsvSource({"1, 2", "2, 1"})
  void oneClockThatIsAheadEndsNoKeyEvenInABareMajority(int wrong, int right) {
    put();
    cluster.down(MINUTE);
    cluster.mini.server(wrong).wallAheadMillis = 24 * HOUR;
    cluster.start(wrong, right);
    assertRealTime();
  }

  @Test
  void oneClockThatIsBehindIsOutvotedByANodeThatStartsALittleLater() {
    put();
    cluster.down(HOUR);
    cluster.mini.server(1).wallAheadMillis = -24 * HOUR;
    cluster.start(1, 2);
    cluster.mini.run(700);
    cluster.start(3);
    assertRealTime();
  }

  @Test
  void aClockThatIsCorrectedBeforeTheElectionEndsNoKey() {
    put();
    cluster.down(MINUTE);
    cluster.mini.wallAheadMillis += 24 * HOUR;
    cluster.start(1, 2, 3);
    cluster.mini.wallAheadMillis -= 24 * HOUR;
    assertRealTime();
  }

  @Test
  void aNodeThatKeptRunningKnowsBetterThanAllWallClocks() {
    put();
    for (int node = 1; node <= 2; node++) {
      cluster.mini.kill(cluster.mini.server(node));
      cluster.mini.server(node).wallAheadMillis = 24 * HOUR;
    }
    cluster.mini.run(1_000);
    cluster.start(1, 2);
    assertRealTime();
  }

  @Test
  void aRollingRestartOfAnIdleGroupNeedsNoWallClock() {
    put();
    MiniServer leader = cluster.leader();
    for (int i = 1; i <= 3; i++) {
      MiniServer server = cluster.mini.server((leader.node - 1 + i) % 3 + 1);
      cluster.mini.kill(server);
      cluster.mini.run(600);
      server.wallAheadMillis = 24 * HOUR;
      cluster.start(server.node);
      cluster.mini.run(100);
    }
    assertRealTime();
  }

  @Test
  void downtimeCanBeSkippedForOneStart() {
    put();
    cluster.down(HOUR);
    endMillis += HOUR;
    cluster.startSkippingDowntime(1, 2, 3);
    assertRealTime();
    assertEquals("THEN 1", cluster.run("GET short"));
    assertEquals(0, warnings());
    cluster.down(MINUTE);
    cluster.start(1, 2, 3);
    assertRealTime();
  }

  /** Its time is that of a leader before the skip, and an hour later than the cluster's. */
  @Test
  void aNodeThatMissedASkipEndsNoKey() {
    put();
    cluster.down(HOUR);
    endMillis += HOUR;
    cluster.startSkippingDowntime(1, 2);
    assertRealTime();
    cluster.down(MINUTE);
    cluster.start(2, 3);
    assertRealTime();
  }

  @Test
  void aBackupOfAnIdleGroupGetsAnEntryOfNow() {
    put();
    cluster.mini.run(100);
    long written = cluster.leader().kernel.view(1).lastIndex();
    for (MiniServer server : List.of(cluster.leader(), cluster.mini.follower(1))) {
      MiniClient backup = MiniClient.ordered(cluster.mini, server, 1000);
      assertEquals("0x32", backup.ask(ClientCommand.READ_INDEX, new Payload().u64(1)));
      assertEquals(++written, cluster.leader().kernel.view(1).appliedIndex());
    }
  }

  @Test
  void theChecksOfAWatchTakeNoEntry() {
    put();
    cluster.mini.run(100);
    long written = cluster.leader().kernel.view(1).lastIndex();
    assertEquals("0x32", cluster.client().ask(ClientCommand.READ_INDEX, new Payload().u64(1)));
    assertEquals(written, cluster.leader().kernel.view(1).lastIndex());
  }
}
