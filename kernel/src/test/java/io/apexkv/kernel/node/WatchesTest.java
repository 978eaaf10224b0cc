package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniWatch.NOW;
import static io.apexkv.kernel.node.MiniWatch.PLENTY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.wire.ClientCommand;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What replicas send to watches, and what they keep for them. */
final class WatchesTest extends OneGroupFixture {
  /** A history of four chunks, and logs that soon forget. */
  static final Limits LIMITS =
      Configs.SMALL
          .but()
          .tailBytes(32 << 10)
          .walSegmentBytes(64 << 10)
          .keptLogBytes(64 << 10)
          .build();

  private static final String LONG = "v".repeat(4_000);

  private long connections = 1;

  WatchesTest() {
    super(new MiniCluster(3, 1, LIMITS));
  }

  private MiniWatch watch(MiniServer at, String key, long after, int credit) {
    return new MiniWatch(cluster, at, ++connections, key, after, credit);
  }

  private MiniWatch watch(String key) {
    return watch(leader, key, NOW, PLENTY);
  }

  private long put(String key, String value) {
    client.write(key, value);
    return applied();
  }

  private long applied() {
    return leader.kernel.view(1).appliedIndex();
  }

  private void fillHistory() {
    for (int i = 0; i < 100; i++) {
      put("other", LONG);
    }
  }

  @Test
  void aWatchGetsWhatCameOfCommandsAndNothingElse() {
    put("a", "0");
    MiniWatch watch = watch("a");
    MiniWatch prefix = watch(cluster.follower(1), "a*", applied(), PLENTY);
    put("a", "1");
    put("ab", "x");
    put("b", "y");
    client.compareAndSet("a", "wrong", "2");
    assertEquals("CAS_FAILED", client.text());
    MiniTransaction.run(client, "INCR a #4; APPEND a 0; EXPIRE ab #5000; DEL absent");
    MiniTransaction.run(client, "EXPIRE a #5000; PERSIST a");
    client.delete("a");
    client.delete("a");
    assertEquals("a=1<0; a=50<1; DELETED a<50", watch.news());
    assertEquals("a=1<0; ab=x; a=50<1; DELETED a<50", prefix.news());
  }

  @Test
  void aRepeatedCommandIsOneChange() {
    MiniWatch watch = watch("a");
    client.open(1, 4);
    long session = client.session();
    client.command(1, session, 1, 1, "a", "1");
    client.command(1, session, 1, 1, "a", "1");
    assertEquals("a=1", watch.news());
  }

  @Test
  void theChangesOfATransactionHaveOneVersion() {
    put("b", "0");
    MiniWatch watch = watch("*");
    MiniTransaction.run(client, "PUT a 1; DEL b; PUT b 2");
    assertEquals("a=1; DELETED b<0; b=2", watch.news());
    assertEquals(List.of(applied(), applied(), applied()), watch.versions);
  }

  @Test
  void aKeyExpiresOnceWhicheverEntryRemovesIt() {
    MiniWatch watch = watch("*");
    MiniTransaction.run(client, "PUT tick 1 #20");
    assertEquals("tick=1; EXPIRED tick<1", watch.news());
    for (MiniServer server : cluster.servers) {
      server.diskHeld = true; // so no tick comes first: the leader has not applied the keys
    }
    MiniTransaction.send(client, "PUT a 1 #5; PUT b 1 #5; PUT c 1 #5; PUT d 1 #9000");
    cluster.run(20);
    client.put("a", "2");
    MiniTransaction.send(client, "APPEND b 2; DEL c; DEL d");
    cluster.holdDisks(false);
    assertEquals(
        "a=1; b=1; c=1; d=1; EXPIRED a<1; a=2; EXPIRED b<1; b=2; EXPIRED c<1; DELETED d<1",
        watch.news());
  }

  @Test
  void nothingComesBeforeItIsCommitted() {
    MiniWatch watch = watch("a");
    long before = applied();
    cluster.isolate(leader);
    client.put("a", "1");
    watch.more(0);
    assertEquals("", watch.news());
    assertEquals(before, watch.complete);
  }

  @Test
  void aNodeSendsNoMoreThanTheCreditAndASlowWatchDelaysNoOther() {
    MiniWatch slow = watch(leader, "a", NOW, 10);
    MiniWatch fast = watch("a");
    put("a", "1");
    put("a", "2");
    assertEquals("a=1; a=2<1", fast.news());
    assertEquals("", slow.news());
    assertEquals(10, slow.receivedBytes);
    slow.more(30);
    assertEquals("a=1", slow.news());
    assertEquals(40, slow.receivedBytes);
    assertEquals(applied() - 1, slow.complete);
    slow.more(1000);
    assertEquals("a=2<1", slow.news());
    assertEquals(applied(), slow.complete);
  }

  @Test
  void aSlowWatchFallsOffButOneOfAQuietKeyGoesOn() {
    MiniWatch slow = watch(leader, "other", NOW, 0);
    MiniWatch quiet = watch("a");
    fillHistory();
    slow.more(1000);
    String gone = slow.news();
    assertTrue(gone.startsWith("GONE "), gone);
    slow.more(1000);
    assertEquals("NOT_FOUND", slow.news());

    long floor = Long.parseLong(gone.substring(5));
    assertEquals(gone, watch(leader, "o*", floor - 1, PLENTY).news());
    MiniWatch again = watch(leader, "o*", floor, PLENTY);
    again.news();
    assertEquals(floor + 1, again.versions.getFirst());
    assertEquals(applied() - floor, again.versions.size());

    quiet.more(0);
    assertEquals("", quiet.news());
    assertEquals(applied(), quiet.complete);
    put("a", "1");
    assertEquals("a=1", quiet.news());
  }

  @Test
  void aKeyThatStillHasItsVersionNeedsNoHistory() {
    long first = put("a", "1");
    long second = put("a", "2");
    long last = put("b", "1");
    assertEquals("GONE " + last, watch(leader, "a", first, PLENTY).news());
    assertEquals("GONE " + last, watch(leader, "a*", second, PLENTY).news());
    MiniWatch watch = watch(leader, "a", second, PLENTY);
    put("a", "3");
    assertEquals("a=3<2", watch.news());
  }

  @Test
  void aWatchCanBeginAtTheIndexOfAPageForHalfAMinute() {
    long index = put("a", "1");
    client.send(
        ClientCommand.SCAN, new Payload().u64(1).u8(0).u32(0).string("").string("").string(""));
    client.frame();
    put("a", "2");
    cluster.run(25_000);
    assertEquals("a=2<1", watch(leader, "a*", index, PLENTY).news());
  }

  @Test
  void nestedPrefixesCannotMultiplyTheWorkOfAChangeWithoutBound() {
    MiniWatch first = watch("k*");
    for (int length = 2; length <= 128; length++) {
      watch("k".repeat(length) + "*");
    }
    assertEquals("", watch("j".repeat(128) + "*").news());
    assertTrue(watch("k".repeat(129) + "*").news().startsWith("BUSY: the watched prefixes"));
    first.unwatch();
    first.news();
    assertEquals("", watch("k".repeat(129) + "*").news());
  }

  @Test
  @Tag("full")
  void allReplicasRecordWhileOneHasAWatchAndForFiveMinutesMore() {
    MiniWatch watch = watch("a");
    MiniServer follower = cluster.follower(1);
    cluster.run(310_000);
    fillHistory();
    long before = put("a", "1") - 1;
    assertEquals("a=1", watch(follower, "a*", before, PLENTY).news());
    follower.kernel.connectionClosed(cluster.now, connections);
    watch.client.close();
    cluster.run(295_000);
    int taken = follower.memory.taken();
    cluster.run(10_000);
    assertEquals(taken - 4, follower.memory.taken());
    assertEquals("GONE " + (before + 1), watch(follower, "a*", before, PLENTY).news());
  }

  @Test
  void afterARestartTheHistoryBeginsBehindTheLastChange() {
    use(new MiniCluster(1, 1, LIMITS));
    watch("a");
    long last = put("a", "1");
    cluster.restart(leader);
    use(cluster);
    assertEquals("GONE " + last, watch(leader, "a*", last - 1, PLENTY).news());
    MiniWatch watch = watch(leader, "a*", last, PLENTY);
    put("a", "2");
    assertEquals("a=2<1", watch.news());
  }

  @Test
  void aSnapshotEndsWatchesAndTheHistory() {
    MiniServer lagging = cluster.follower(1);
    long before = put("a", "1");
    MiniWatch watch = watch(lagging, "a*", before, PLENTY);
    assertEquals("", watch.news());
    cluster.disconnect(lagging.node, leader.node);
    cluster.disconnect(lagging.node, 6 - lagging.node - leader.node);
    put("a", "2");
    fillHistory();
    cluster.connectAll();
    cluster.assertEqualReplicas(1);
    assertEquals(1, lagging.traced("SNAPSHOT_FETCHED 1"));
    assertEquals("BUSY: this node has replaced or dropped its replica; watch again", watch.news());
    assertTrue(watch(lagging, "a*", before, PLENTY).news().startsWith("GONE "));
  }

  @Test
  void anEndedWatchGetsNothingMore() {
    MiniWatch watch = watch("a");
    watch.unwatch();
    watch.unwatch();
    put("a", "1");
    assertEquals("OK; NOT_FOUND", watch.news());
  }

  @Test
  void aFlushSendsAboutAMebibyteAndTheNextOneGoesOn() {
    use(new MiniCluster(1, 1, LIMITS));
    for (int i = 0; i < 1000; i++) {
      client.send(ClientCommand.WATCH, MiniWatch.payload("a", NOW, PLENTY));
      client.frame();
    }
    put("a", LONG);
    int first = leader.answers.getOrDefault(1L, new ArrayDeque<>()).size();
    assertTrue(first > 200 && first < 300, first + " frames");
    assertEquals(cluster.now, leader.kernel.nextDeadlineNanos());
    for (int i = 0; i < 1000; i++) {
      assertTrue(client.frame().limit() > LONG.length());
    }
  }

  @Test
  void asManyValuesFitWithAWatchAsWithoutAndItWorksInAFullMemory() {
    int[] fitting = new int[2];
    for (int round = 0; round < 2; round++) {
      Limits limits = LIMITS.but().tailBytes(128 << 10).build();
      int chunks = MemoryPools.leastChunks(1, 1, limits, 64 << 10) + 12;
      use(new MiniCluster(1, 1, limits, EngineFactory.MEMORY, chunks));
      if (round == 1) {
        watch("quiet");
      }
      do {
        client.put("key" + ++fitting[round], LONG);
      } while (client.text().equals("OK"));
    }
    assertEquals(fitting[0], fitting[1]);
    assertEquals(0, leader.memory.available(), "the history has all that the pools leave");
    MiniWatch watch = watch("key1");
    client.delete("key1");
    assertEquals("DELETED key1<" + LONG, watch.news());
  }
}
