package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ExpiryCondition;
import io.apexkv.kernel.wire.ExpiryDate;
import io.apexkv.kernel.wire.FeatureGate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keys expire by log time, on all replicas alike. */
final class ExpiryTest extends OneGroupFixture {

  @Test
  void whatSetsKeepsAndRemovesATimeToLive() {
    assertEquals("THEN absent absent absent", run("TTL a; EXPIRE a #5; PERSIST a"));
    assertEquals(
        "THEN #1 #500 #2 #2 #500 done #9 done #-1 20",
        run(
            "PUT a 1 #500; TTL a; INCR a #1; APPEND a 0; TTL a; EXPIRE a #9; TTL a; PERSIST a; TTL"
                + " a; GET a"));
    run("PUT a 1 #50; PUT b 1 #50; PUT c 1 #50; PUT d 1 #50");
    client.put("a", "2");
    client.compareAndSet("b", "1", "2");
    assertEquals("OKOK", client.text() + client.text());
    run("PUT c 2");
    cluster.run(100);
    assertEquals("THEN 2 2 2 absent", run("GET a; GET b; GET c; GET d"));
    assertTrue(run("EXPIRE a #0").endsWith("a time to live is 1 ms to 100 years, not 0 ms"));
    assertTrue(run("PUT a 1 #" + Long.MAX_VALUE).startsWith("MALFORMED: "));
  }

  @Test
  void aDateKeepsItsLogTimeUntilTheClocksDrift() {
    long date = ExpiryDate.FLAG + cluster.wallMillis() + 60_000;
    String read = "TTL a #" + ExpiryDate.FLAG;
    String ifOther =
        "EXPIRE_IF a #" + ExpiryCondition.of(ExpiryCondition.ALWAYS - ExpiryCondition.SAME, date);
    run("PUT a 1 #" + date);
    for (int i = 0; i < 3; i++) {
      assertEquals("THEN absent", run(ifOther));
      assertEquals("THEN #" + date, run(read));
      cluster.wallAheadMillis += 2;
      cluster.run(7);
    }
    cluster.kill(leader);
    leader = cluster.electAnother(1, leader);
    client = new MiniClient(cluster, leader, 2);
    assertEquals("THEN absent", run(ifOther));

    cluster.wallAheadMillis += 30_000;
    assertEquals("THEN done", run(ifOther));
    assertEquals("THEN #" + date, run(read));
    long leftMillis = date - ExpiryDate.FLAG - cluster.wallMillis();
    cluster.run((int) leftMillis - 50);
    assertEquals("THEN 1", run("GET a"));
    cluster.run(100);
    assertEquals("THEN absent", run("GET a"));
  }

  @Test
  void aDateOver100YearsAwayIsRefused() {
    long last = ExpiryDate.FLAG + cluster.wallMillis() + ClauseKind.MOST_TIME_TO_LIVE_MILLIS;
    assertEquals("THEN #1", run("PUT a 1 #" + last));
    assertTrue(run("PUT a 2 #" + (last + 1_000)).endsWith("has a date over 100 years away"));
    assertEquals("THEN 1", run("GET a"));
  }

  @Test
  void aDateNeedsLevel5AndOnePartition() {
    String put = " 1 #" + (ExpiryDate.FLAG + 1);
    use(RollingUpgradeTest.released(3, 1));
    cluster.run(1_000);
    assertEquals(FeatureGate.DATES.refusal(), run("PUT a" + put));
    use(new MiniCluster(3, 2));
    cluster.run(4_000);
    String across = "PUT " + cluster.keyOf(1, "a") + put + "; DEL " + cluster.keyOf(2, "b");
    assertTrue(run(across).startsWith("UNSUPPORTED: "));
  }

  @Test
  void putKeepTtlKeepsIt() {
    assertEquals(
        "THEN #1 #-1 done #2 #70 22",
        run("PUT_KEEP_TTL a 1; TTL a; EXPIRE a #70; PUT_KEEP_TTL a 22; TTL a; GET a"));
  }

  @Test
  void expireIfActsInItsCasesOnly() {
    int[] cases = {
      ExpiryCondition.NEVER, ExpiryCondition.SOONER, ExpiryCondition.SAME, ExpiryCondition.LATER
    };
    long[] oldMillis = {0, 499, 500, 501};
    for (int i = 0; i < cases.length; i++) {
      String before = "PUT a 1 #" + oldMillis[i] + "; EXPIRE_IF a #";
      long others = ExpiryCondition.of(ExpiryCondition.ALWAYS - cases[i], 500);
      assertEquals(
          "THEN #1 absent #" + (i == 0 ? -1 : oldMillis[i]), run(before + others + "; TTL a"));
      assertEquals(
          "THEN #1 done #500", run(before + ExpiryCondition.of(cases[i], 500) + "; TTL a"));
    }
    long remove = ExpiryCondition.of(ExpiryCondition.LATER, 0);
    assertEquals("THEN done absent", run("EXPIRE_IF a #" + remove + "; GET a"));
    assertTrue(run("EXPIRE_IF a #-1").startsWith("MALFORMED: "));
    assertTrue(run("EXPIRE_IF a #" + (1L << 55)).startsWith("MALFORMED: "));
  }

  @Test
  void expireKeepsTheVersion() {
    run("PUT a 1");
    long version = lastIndex();
    run("EXPIRE a #500");
    assertEquals("THEN", run("VERSION a #" + version));
  }

  @Test
  void anIdleLeaderAppendsOneEntryWhenAKeyIsDueAndNoMore() {
    long empty = leader.kernel.view(1).appliedIndex();
    run("PUT a 1 #300");
    cluster.run(280);
    assertEquals(empty + 1, lastIndex());
    assertEquals("1", client.read("a"));
    cluster.run(30);
    assertEquals(empty + 2, lastIndex());
    cluster.run(1000);
    assertEquals(empty + 2, lastIndex());
    cluster.assertEqualReplicas(1);
    MiniClient stale = new MiniClient(cluster, cluster.follower(1), 2);
    stale.send(ClientCommand.GET, ClientFrame.FLAG_STALE, new Payload().string("a"));
    assertEquals("NOT_FOUND", stale.text());
  }

  @Test
  void aRestartDoesNotRenewTheKeysOfAnIdleGroup() {
    use(new MiniCluster(1, 1));
    run("PUT a 1 #90000");
    cluster.run(65_000);
    cluster.restart(leader);
    use(cluster);
    assertEquals("1", client.read("a"));
    cluster.run(31_000);
    assertEquals("NOT_FOUND", client.read("a"));
  }

  @Test
  @Tag("full")
  void aFollowerThatMissedManyTicksDoesNotApplyThemInOneFlush() {
    for (int i = 0; i < 800; i++) {
      String keys = "PUT " + i + "-%d 1 #9000";
      run(IntStream.range(0, 50).mapToObj(keys::formatted).collect(Collectors.joining("; ")));
    }
    cluster.assertEqualReplicas(1);
    MiniServer away = cluster.follower(1);
    long written = lastIndex();
    cluster.kill(away);
    cluster.run(12_000);
    away.isDead = false;
    cluster.connectAll();
    GroupView view = away.kernel.view(1);
    cluster.await(() -> view.commitIndex() == lastIndex(), "it has the ticks");
    cluster.await(() -> view.appliedIndex() > written, "it applies the first ones");
    assertTrue(view.appliedIndex() < lastIndex());
    cluster.assertEqualReplicas(1);
  }

  @Test
  void onlyReadsOfADueKeyWaitForTheEntry() {
    run("PUT a 1 #20; PUT b 1");
    cluster.run(5);
    cluster.holdDisks(true);
    cluster.run(30);
    assertEquals("1", client.read("b"));
    MiniClient atReplica = new MiniClient(cluster, cluster.follower(1), 2);
    atReplica.send(ClientCommand.GET, ClientFrame.FLAG_REPLICA, new Payload().string("a"));
    client.get("a");
    cluster.run(20);
    assertFalse(client.hasAnswer() || atReplica.hasAnswer());
    cluster.holdDisks(false);
    assertEquals("NOT_FOUND", client.text());
    assertEquals("NOT_FOUND", atReplica.text());
  }

  /** The second key is due just after the entry for the first, so no entry has removed it yet. */
  @Test
  void aKeyIsAbsentBeforeItsMemoryIsFreed() {
    run("PUT first 1 #50; PUT a 1 #52; PUT b 1 #52; PUT c 1 #52; PUT d 1 #52");
    long written = lastIndex();
    cluster.await(() -> lastIndex() > written, "the first key is due");
    cluster.run(3);
    client.delete("a");
    client.compareAndSet("b", null, "2");
    client.get("c");
    MiniTransaction.send(client, "ABSENT d; INCR d #5; TTL d");
    assertEquals(
        "NOT_FOUND OK NOT_FOUND", client.text() + " " + client.text() + " " + client.text());
    assertEquals("THEN #5 #-1", MiniTransaction.answer(client));
  }

  @Test
  void onAFullDiskOnlyADueKeyCannotBeRead() {
    use(new MiniCluster(1, 1));
    run("PUT a 1 #20000; PUT b 1");
    leader.largestFileBytes = 0;
    do {
      client.delete("none");
    } while (!client.text().startsWith("LOG_FULL"));
    assertEquals("1", client.read("a"));
    cluster.run(20_000);
    assertTrue(client.read("a").startsWith("BUSY: the key is due to expire"));
    assertEquals("1", client.read("b"));
    assertEquals(
        "0x32",
        client.ask(ClientCommand.READ_INDEX, new Payload().u64(1)),
        "a backup gets its index");
    leader.largestFileBytes = Long.MAX_VALUE;
    cluster.run(1_200);
    assertEquals("NOT_FOUND", client.read("a"));
  }

  @Test
  void aWallClockThatJumpsEndsNoKey() {
    run("PUT a 1 #1000");
    cluster.wallAheadMillis += 3_600_000;
    cluster.run(950);
    assertEquals("1", client.read("a"));
    cluster.run(100);
    assertEquals("NOT_FOUND", client.read("a"));
  }

  @Test
  void theNextLeaderLetsItExpire() {
    run("PUT a 1 #2000");
    cluster.isolate(leader);
    leader = cluster.electAnother(1, leader);
    client = new MiniClient(cluster, leader, 2);
    assertEquals("1", client.read("a"));
    long elected = lastIndex();
    cluster.run(2300);
    assertEquals(elected + 1, lastIndex());
    assertEquals("NOT_FOUND", client.read("a"));
  }

  @Test
  void memoryThatIsFullOfExpiredKeysIsFreedWithoutAnyRequest() {
    Limits limits = Configs.SMALL.but().tailBytes(128 << 10).pendingBytes(128 << 10).build();
    int chunks = MemoryPools.leastChunks(1, 3, limits, 64 << 10) + 8;
    use(new MiniCluster(3, 1, limits, EngineFactory.MEMORY, chunks));
    int first = fill("a");
    assertTrue(first > 3000, "more than a few entries remove: " + first);
    cluster.run(5100);
    assertTrue(fill("b") > first * 9 / 10);
    cluster.assertEqualReplicas(1);
  }

  private int fill(String prefix) {
    for (int keys = 0; keys < 100_000; keys += 64) {
      StringBuilder puts = new StringBuilder();
      for (int i = 0; i < 64; i++) {
        puts.append(i == 0 ? "" : "; ").append("PUT " + prefix + (keys + i) + " v #5000");
      }
      if (!run(puts.toString()).startsWith("THEN")) {
        return keys;
      }
    }
    throw new AssertionError("memory is never full");
  }

  @Test
  void keysExpireDuringASnapshotAndAfterItIsLoaded() {
    use(new MiniCluster(1, 1, Configs.SMALL.but().keptLogBytes(1L << 29).build()));
    run("PUT late 1 #1900");
    for (int i = 0; i < 60; i++) {
      run("PUT k" + i + " " + "v".repeat(8000));
    }
    for (int i = 0; i < 60; i++) {
      MiniTransaction.send(client, "EXPIRE k" + i + " #200");
    }
    for (int i = 0; i < 60; i++) {
      assertEquals("THEN done", MiniTransaction.answer(client));
    }
    TestSnapshots.beginAndHold(cluster, leader, client);
    cluster.run(300);
    assertEquals(lastIndex() - 1, leader.kernel.view(1).appliedIndex(), "it waits for the disk");
    leader.snapshotsHeld = false;
    cluster.await(() -> leader.traced("SNAPSHOT_WRITTEN") == 1, "the snapshot is written");
    cluster.restart(leader);
    use(cluster);
    assertEquals("THEN 1 absent absent", run("GET late; TTL k0; TTL k59"));
    assertEquals(1, leader.traced("SNAPSHOT_LOADED"));
    long before = lastIndex();
    cluster.run(3500);
    assertEquals(before + 1, lastIndex());
    assertEquals("NOT_FOUND", client.read("late"));
  }
}
