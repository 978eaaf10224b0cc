package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ResultCodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys expire on disk exactly as they do in memory. Server 3 never spills, and is the measure. */
final class ColdExpiryTest {
  private static final long HOUR_MILLIS = 3_600_000;

  /** The keys of one step of expiry. Tests have several times as many. */
  private static final int BATCH_KEYS = 100;

  private final MiniCluster cluster = new MiniCluster(3, 1);
  private MiniClient client;
  private int connections;

  ColdExpiryTest() {
    cluster.server(1).config = cluster.server(1).config.with(spilling(4 << 10));
    cluster.server(2).config = cluster.server(2).config.with(spilling(24 << 10));
    cluster.setKnobs(
        Knobs.DEFAULT
            .with(Knob.EXPIRY_BATCH_KEYS, BATCH_KEYS)
            .with(Knob.EXPIRY_CHECK_KEYS, BATCH_KEYS / 4)
            .with(Knob.LEASE_BATCH_KEYS, BATCH_KEYS));
    cluster.restartEach();
    client = MiniClient.ordered(cluster, cluster.elect(1), ++connections);
  }

  private static MemtableFlushPolicy spilling(long memtableBytes) {
    return new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, memtableBytes);
  }

  private void run(String transaction) {
    String answer = MiniTransaction.run(client, transaction);
    boolean mustRepeat = answer.startsWith("BUSY: values grew");
    MiniClient.assertBegins("THEN", mustRepeat ? MiniTransaction.run(client, transaction) : answer);
  }

  private void electAnother() {
    MiniServer leader = cluster.elect(1);
    cluster.isolate(leader);
    cluster.electAnother(1, leader);
    cluster.healAll();
    client = MiniClient.ordered(cluster, cluster.elect(1), ++connections);
  }

  /** Writes so much that all earlier keys leave the memory of server 1. */
  private void cool() {
    for (int i = 0; i < 40; i++) {
      client.write("z" + i, "filler".repeat(200));
    }
    cluster.run(50);
  }

  private void fill(int keys, String clause) {
    fill(keys, 60, () -> clause);
  }

  /** The keys of one transaction have one version and one time. */
  private void fill(int keys, int atOnce, Supplier<String> clauseNow) {
    for (int first = 0; first < keys; first += atOnce) {
      String clause = clauseNow.get();
      List<String> clauses = new ArrayList<>();
      for (int key = first; key < first + atOnce; key++) {
        clauses.add(clause.replace("?", key % 2 == 0 ? "k" + key : "key" + key));
      }
      run(String.join("; ", clauses));
    }
  }

  private void assertNoTablesInTheEnd() {
    cluster.await(() -> cluster.server(1).bytesOf(FileId.Kind.TABLE) < 100_000, "the tables go");
    cluster.assertEqualReplicas(1);
    cluster.assertNobodyHalted();
  }

  @ParameterizedTest
  @CsvSource({"600, 1, 60", "100, 900, 3000"})
  void everyReplicaRemovesTheSameKeysInTheSameOrder(int keys, int keyBytes, int valueBytes) {
    List<MiniWatch> watches = new ArrayList<>();
    List<StringBuilder> heard = new ArrayList<>();
    for (MiniServer server : cluster.servers) {
      watches.add(new MiniWatch(cluster, server, ++connections, "*", 0, MiniWatch.PLENTY));
      heard.add(new StringBuilder());
    }
    Random random = new Random(keys);
    for (int step = 1; step <= 2 * keys; step++) {
      String key = "k".repeat(keyBytes) + random.nextInt(keys);
      String time = " #" + (1 + random.nextInt(3 * keys));
      switch (random.nextInt(8)) {
        case 0 -> run("DEL " + key);
        case 1 -> run("EXPIRE " + key + time);
        case 2 -> client.write(key, "plain");
        default -> run("PUT " + key + " " + "v".repeat(1 + random.nextInt(valueBytes)) + time);
      }
      if (step % (keys / 10) == 0) {
        listen(watches, heard);
        cluster.assertEqualReplicas(1);
      }
    }
    cluster.run(3 * keys);
    listen(watches, heard);
    assertTrue(heard.get(2).indexOf("EXPIRED") > 0);
    assertEquals(heard.get(2).toString(), heard.get(0).toString());
    assertEquals(heard.get(2).toString(), heard.get(1).toString());
    assertEquals(watches.get(2).versions, watches.get(0).versions);
    assertTrue(cluster.server(1).traced("MERGED") > 0);
    cluster.assertEqualReplicas(1);
  }

  /** The watches hear up to the same moment, because the first one lets all catch up. */
  private void listen(List<MiniWatch> watches, List<StringBuilder> heard) {
    for (int i = 0; i < watches.size(); i++) {
      heard.get(i).append(watches.get(i).news().replace("; ", ""));
      watches.get(i).more(watches.get(i).receivedBytes);
      watches.get(i).receivedBytes = 0;
    }
  }

  @Test
  void moreKeysThanOneEntryRemovesAreDueAtOnceAfterARestart() {
    fill(600, 15, () -> "PUT ? " + "v".repeat(700) + " #4000");
    assertTrue(cluster.server(1).bytesOf(FileId.Kind.TABLE) > 400_000);
    cluster.wallAheadMillis += HOUR_MILLIS;
    cluster.restartAll();
    client = MiniClient.ordered(cluster, cluster.elect(1), ++connections);
    cluster.run(500);
    assertEquals("THEN absent absent", MiniTransaction.run(client, "GET k0; GET key599"));
    assertNoTablesInTheEnd();
  }

  @Test
  void aColdKeyThatIsDueIsAbsentForReadsScansAndWritesBeforeItIsRemoved() {
    while (!cluster.server(1).equals(cluster.elect(1))) {
      electAnother();
    }
    long dueMillis = cluster.wallMillis() + 500;
    fill(600, 60, () -> "PUT ? v #" + (dueMillis - cluster.wallMillis()));
    run("PUT stays v #" + HOUR_MILLIS);
    cluster.run((int) (dueMillis - cluster.wallMillis()) + 3);
    client.get("k590");
    client.compareAndSet("k592", null, "new");
    client.delete("k594");
    client.send(
        ClientCommand.SCAN, new Payload().u64(1).u8(0).u32(9).string("k59").string("").string(""));
    assertEquals(
        "NOT_FOUND OK NOT_FOUND", client.text() + " " + client.text() + " " + client.text());
    assertEquals(1, client.frame().getInt(ClientFrame.HEADER_BYTES + 9));
    assertTrue(cluster.server(1).keys(1) > BATCH_KEYS);
    assertEquals("v", client.read("stays"));
    cluster.assertEqualReplicas(1);
  }

  private void fillLease(String lease, int keys) {
    run("GRANT " + lease + " - #5000");
    for (int first = 0; first < keys; first += 31) {
      StringBuilder transaction = new StringBuilder("LEASE " + lease);
      for (int key = first; key < Math.min(keys, first + 31); key++) {
        transaction.append("; PUT_LEASED ").append(lease).append(key).append(" value");
      }
      run(transaction.toString());
    }
  }

  @Test
  void aLeaseWhoseKeysAreOnDiskIsCountedRenewedAndRevokedAsOne() {
    fillLease("a", ResultCodes.LEASE_KEYS - 1);
    fillLease("b", 200);
    run("PUT a7 left");
    run("LEASE a; PUT_LEASED late 1");
    cool();
    assertTrue(cluster.server(1).traced("SPILLED") > 3);
    assertEquals("LEASE_FULL 1", MiniTransaction.run(client, "LEASE a; PUT_LEASED more 1"));
    run("RENEW a #60000");
    cluster.assertEqualReplicas(1);
    cluster.run(6_000);
    assertEquals("THEN value absent", MiniTransaction.run(client, "GET a1000; GET b100"));
    run("REVOKE a");
    assertEquals(
        "THEN absent absent left", MiniTransaction.run(client, "GET a1000; GET late; GET a7"));
    cluster.assertEqualReplicas(1);
  }

  @Test
  void leasesAndLocksOnDiskGetFreshTimeAfterAnOutage() {
    fillLease("long", 150);
    run("RENEW long #" + 2 * HOUR_MILLIS);
    fill(120, "LOCK long? #" + 2 * HOUR_MILLIS);
    fillLease("a", 90);
    fill(120, "LOCK ? #5000");
    cool();
    cluster.assertEqualReplicas(1);
    List.of(cluster.servers).forEach(cluster::kill);
    cluster.wallAheadMillis += HOUR_MILLIS;
    cluster.restartAll();
    client = MiniClient.ordered(cluster, cluster.elect(1), ++connections);
    cluster.run(2_000);
    run("PRESENT a89; PRESENT k0; PRESENT key119; GET a");
    cluster.assertEqualReplicas(1);
    cluster.run(4_000);
    assertEquals("THEN absent absent", MiniTransaction.run(client, "GET a89; GET k0"));
    cluster.assertEqualReplicas(1);
  }

  /** Starts a reset of 40 leases and a lock, and returns the token of the lock's holder. */
  private long beginLongReset() {
    for (int i = 0; i < 40; i++) {
      run("GRANT l" + i + " x #" + HOUR_MILLIS);
      run(
          "LEASE l"
              + i
              + "; "
              + IntStream.range(20 * i, 20 * i + 20)
                  .mapToObj(key -> "PUT_LEASED k" + key + " x")
                  .collect(Collectors.joining("; ")));
    }
    run("LOCK lock #20000");
    long holder = cluster.elect(1).kernel.view(1).lastIndex();
    run("LOCK lock #" + 2 * HOUR_MILLIS);
    cool();
    restartAfter(HOUR_MILLIS / 2);
    return holder;
  }

  private void restartAfter(long downMillis) {
    List.of(cluster.servers).forEach(cluster::kill);
    cluster.wallAheadMillis += downMillis;
    cluster.restartAll();
    client = MiniClient.ordered(cluster, cluster.elect(1), ++connections);
  }

  private boolean isResetPending() {
    return !cluster
        .elect(1)
        .kernel
        .services()
        .get(1)
        .state()
        .sessions()
        .pendingTtlReset()
        .isEmpty();
  }

  @Test
  void aTtlResetLetsWritesPassAndRestoresEveryTtl() {
    long holder = beginLongReset();
    run("FENCE lock #" + holder + "; PUT hot 1");
    run("REVOKE l39");
    assertTrue(isResetPending());
    cluster.await(() -> !isResetPending(), "the reset ends");
    for (int key = 0; key < 780; key += 19) {
      String answer = MiniTransaction.run(client, "TTL k" + key);
      assertTrue(Long.parseLong(answer.replace("THEN #", "")) > HOUR_MILLIS - 10_000, answer);
    }
    run("FENCE lock #" + holder + "; ABSENT k799");
    cluster.assertEqualReplicas(1);
  }

  @Test
  void aTtlResetSurvivesSnapshotsAndAnotherOutage() {
    long holder = beginLongReset();
    run("PUT hot 1");
    MiniServer leader = cluster.elect(1);
    long saved = leader.traced("SNAPSHOT_WRITTEN");
    while (leader.traced("SNAPSHOT_WRITTEN") < saved + 2) {
      client.write("hot", "filler".repeat(600));
    }
    assertTrue(isResetPending());
    restartAfter(60_000);
    run("FENCE lock #" + holder + "; PUT hot 2");
    cluster.await(() -> !isResetPending(), "the reset ends");
    cluster.assertEqualReplicas(1);
  }

  @Test
  void keysThatHaveLostTheirTimeToLiveCauseNoEntries() {
    fill(300, "PUT ? " + "v".repeat(100) + " #8000");
    fill(300, 10, () -> "PERSIST ?");
    cluster.run(2_000);
    cluster.restartAll();
    cluster.elect(1);
    cluster.run(1_500);
    for (int turn = 0; turn < 3; turn++) {
      long last = cluster.elect(1).kernel.view(1).lastIndex();
      cluster.run(2_500);
      assertEquals(last, cluster.elect(1).kernel.view(1).lastIndex());
      electAnother();
      cluster.assertEqualReplicas(1);
      cluster.run(500);
    }
  }
}
