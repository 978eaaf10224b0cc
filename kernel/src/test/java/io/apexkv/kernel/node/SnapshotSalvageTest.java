package io.apexkv.kernel.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.sstable.TableParser;
import io.apexkv.kernel.store.lsm.version.Manifest;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.GroupReport;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.kernel.wire.SalvageCounts;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Refounding on a corrupt snapshot, when no replica has an intact one. */
@Tag("full")
@Tag("long")
@SuppressWarnings("NullAway.Init")
final class SnapshotSalvageTest {
  private static final int KEYS = 200;
  private static final int BLOCK = 4096;

  /** An encoded item with the key "forged", at version 1. Values consist of it. */
  private static final String FORGED_ITEM =
      "\0\6\0\0\0\1" + "\0\0\0\0\0\0\0\1".repeat(2) + "forgedv";

  private MiniCluster cluster;
  private MiniOperator operator;
  private long salvageMode = GroupReport.SALVAGE_SNAPSHOT;
  private int writes;
  private final Map<String, String> model = new TreeMap<>();

  private void start(int size, boolean hasTables) {
    cluster = new MiniCluster(size, 1, LostStateTest.LIMITS);
    operator = new MiniOperator(cluster);
    if (hasTables) {
      cluster.spill(new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, 128 << 10));
    }
    cluster.electAll();
  }

  private MiniServer leader() {
    cluster.await(() -> cluster.leader(1) != null, "a leader");
    return Objects.requireNonNull(cluster.leader(1));
  }

  private void fill(String prefix, int keys) {
    MiniClient client = operator.client(leader().node);
    for (int i = 0; i < keys; i++) {
      client.write(prefix + i, nextValue(prefix, i));
    }
    cluster.run(50);
  }

  private String nextValue(String prefix, int i) {
    String value =
        prefix + i + (prefix.equals("key") ? "@" + writes++ : "") + FORGED_ITEM.repeat(35);
    model.put(prefix + i, value);
    return value;
  }

  /** Starts on a snapshot of level 2, which has neither boundaries nor a key filter. */
  private void startOnOldSnapshot(boolean hasTables) {
    start(1, hasTables);
    cluster.bootOn(hasTables ? "tables-and-snapshot-without-parity" : "snapshot-without-parity");
    cluster.electAll();
    IntStream.range(0, KEYS).forEach(i -> nextValue("key", i));
    if (hasTables) {
      IntStream.range(0, 30).forEach(i -> nextValue("key", i));
      model.put("key77", "NOT_FOUND");
    }
  }

  /** Writes until the memtable has just been flushed. */
  private void flush() {
    MemoryEngine memtable = leader().kernel.services().get(1).state().engine().memtable();
    for (long before = 0; memtable.size() >= before; ) {
      before = memtable.size();
      fill("filler" + writes++ + "-", 2);
    }
  }

  /** Also waits for the last table of the flush. */
  private void flushAll() {
    flush();
    cluster.run(1_000);
  }

  /** Saves a snapshot without parity or an older one, and zeroes a block of it. */
  private void corrupt(int node, ToIntFunction<String> offset) {
    LostStateTest.save(cluster, cluster.server(node), 1);
    corruptNewest(cluster.server(node), offset);
  }

  private void corruptNewest(MiniServer server, ToIntFunction<String> offset) {
    SnapshotFiles files = server.kernel.snapshots().files();
    server.files.remove(files.next(1));
    byte[] bytes = Objects.requireNonNull(server.files.get(files.newestFile(1)));
    int end = (int) files.usedBytes(files.newestFile(1));
    Arrays.fill(bytes, end, bytes.length, (byte) 0);
    StringBuilder text = new StringBuilder(); // without the stamps, which may split a key
    for (int sector = 0; sector < end; sector += Sectors.SECTOR_BYTES) {
      text.append(new String(bytes, sector, Sectors.PAYLOAD_BYTES, ISO_8859_1));
    }
    int at = offset.applyAsInt(text.toString());
    assertTrue(at >= 0, "the snapshot has the item");
    int block = (at / Sectors.PAYLOAD_BYTES * Sectors.SECTOR_BYTES) & -BLOCK;
    Arrays.fill(bytes, block, block + BLOCK, (byte) 0);
  }

  private ByteBuffer groupFrame() {
    MiniClient client = operator.client(1);
    client.send(ClientCommand.GET_GROUP, new MiniClient.Payload().u64(1));
    return client.frame();
  }

  private SalvageCounts counts() {
    leader();
    operator.settle(1);
    ByteBuffer frame = groupFrame();
    return Objects.requireNonNull(
        SalvageCounts.inGroupReport(
            frame, ClientFrame.HEADER_BYTES, ClientFrame.payloadBytes(frame, 0)));
  }

  private SalvageCounts refoundKeepingOlderValues() {
    salvageMode |= GroupReport.KEEP_OLDER_VALUES;
    refound(GroupReport.SALVAGEABLE);
    return counts();
  }

  private String run(String transaction) {
    return MiniTransaction.run(operator.client(1), transaction);
  }

  /** Returns the fencing token. */
  private long lock(String name) {
    assertEquals("THEN #0", run("LOCK " + name + " #600000"));
    return leader().kernel.services().get(1).version();
  }

  private GroupReport report() {
    ByteBuffer frame = groupFrame();
    return Objects.requireNonNull(
        GroupReport.decode(frame, ClientFrame.HEADER_BYTES, ClientFrame.payloadBytes(frame, 0)));
  }

  /** Restarts all servers, and refounds on server 1 once it reports a flag. */
  private void refound(int flag, MapChange.Stateless... dropped) {
    cluster.restartAll();
    cluster.run(100);
    cluster.await(() -> report().has(flag), "the snapshot is salvageable");
    // Group 0 shares the corrupt log.
    if (report().has(GroupReport.IN_DOUBT) && cluster.leader(0) == null) {
      MiniClient.Payload ofMap =
          new MiniClient.Payload().u64(0).u64(50).u64(1 | GroupReport.DAMAGED_SERVER);
      assertEquals("OK", operator.client(1).ask(ClientCommand.REFOUND, ofMap));
      cluster.await(() -> cluster.leader(0) != null, "a leader of group 0");
    }
    int mapLeader = Objects.requireNonNull(cluster.leader(0)).node;
    assertEquals(
        "OK",
        operator.ask(mapLeader, new MapChange.GiveUp(List.of(), List.of(1), List.of(dropped))));
    cluster.run(100);
    long term = report().term() + 10;
    MiniClient.assertBegins("REFUSED: this server has lost", operator.refound(1, 1, term));
    MiniClient.Payload request = new MiniClient.Payload().u64(1).u64(term).u64(salvageMode);
    assertEquals("OK", operator.client(1).ask(ClientCommand.REFOUND, request));
  }

  /** Waits for equal replicas that survive a restart, and returns the absent keys. */
  private List<String> lostKeys() {
    leader();
    operator.settle(1);
    for (MiniServer server : cluster.servers) {
      cluster.await(() -> server.kernel.repairs().isHealthy(), "the repair on " + server.node);
    }
    cluster.restartAll();
    MiniClient client = operator.client(leader().node);
    cluster.assertEqualReplicas(1);
    cluster.assertNobodyHalted();
    assertEquals("NOT_FOUND", client.read("forged"));
    List<String> lost =
        model.keySet().stream().filter(key -> !client.read(key).equals(model.get(key))).toList();
    lost.forEach(key -> assertEquals("NOT_FOUND", client.read(key)));
    return lost;
  }

  private long items() {
    return leader().kernel.services().get(1).state().engine().size();
  }

  private void assertLosesOneBlock() {
    List<String> lost = lostKeys();
    assertTrue(!lost.isEmpty() && lost.size() <= 5, lost::toString);
    assertEquals(model.size() - lost.size(), items());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBlockCostsOnlyItsKeysAndTheLogIsReplayed(boolean hasTables) {
    start(1, hasTables);
    fill("key", KEYS);
    corrupt(1, file -> file.length() / 2);
    fill("logged", 10);
    refound(GroupReport.SALVAGEABLE);
    assertLosesOneBlock();
  }

  /** The memtable shadows values of the tables, and loses the block with a tombstone. */
  private void loseShadowingItems() {
    start(1, true);
    fill("key", KEYS);
    fill("key", 30);
    assertEquals(
        "OK", operator.client(1).ask(ClientCommand.DEL, new MiniClient.Payload().string("key77")));
    model.put("key77", "NOT_FOUND");
    corrupt(1, file -> file.lastIndexOf("key77"));
  }

  @Test
  void lostKeysDoNotFallBackToTheTables() {
    loseShadowingItems();
    refound(GroupReport.SALVAGEABLE);
    assertTrue(lostKeys().size() <= 5);
  }

  private void loseShadowingItemsOfOldSnapshot() {
    startOnOldSnapshot(true);
    corruptNewest(cluster.server(1), file -> file.lastIndexOf("key77"));
  }

  @Test
  void withoutAKeyFilterOnlyTheReadableItemsStay() {
    loseShadowingItemsOfOldSnapshot();
    refound(GroupReport.INCOMPLETE);
    SalvageCounts counts = counts();
    int lost = lostKeys().size();
    assertEquals(items(), counts.keptKeys());
    assertTrue(counts.removedKeys() > KEYS / 3, counts::toString);
    assertTrue(lost > KEYS / 2 && items() > 0, lost + " lost");
  }

  /** An old snapshot has no key filter, so any key may have been in its lost part. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void olderValuesAndDeletedKeysReturnAndNoReadableKeyIsRemoved(boolean isOld) {
    if (isOld) {
      loseShadowingItemsOfOldSnapshot();
    } else {
      loseShadowingItems();
    }
    SalvageCounts counts = refoundKeepingOlderValues();
    for (int i = 0; i < 100; i++) {
      MiniClient.assertBegins("key" + i + "@", operator.client(1).read("key" + i));
    }
    assertEquals(items(), counts.keptKeys());
    assertEquals(0, counts.removedKeys());
    assertTrue(counts.unreadableRecords() > 0);
  }

  /** A lock and a lease are flushed, and then end. Returns the lock's token. */
  private long endFlushedLockAndLease() {
    long token = lock("ended-lock");
    grant("ended-lease", "ended-member");
    run("GRANT ballast - #600000");
    for (int i = 0; i < 150; i++) { // leased keys are flushed only if they fill the memtable
      run("LEASE ballast #0; PUT_LEASED ballast" + i + " " + "v".repeat(1_000));
    }
    run("REVOKE ballast");
    fill("key", KEYS);
    run("UNLOCK ended-lock #" + token);
    run("REVOKE ended-lease");
    assertNothingRevived();
    return token;
  }

  private void grant(String lease, String member) {
    run("GRANT " + lease + " - #600000");
    run("LEASE " + lease + " #0; PUT_LEASED " + member + " up");
    assertEquals("up", operator.client(1).read(member));
  }

  private void assertNothingRevived() {
    assertEquals(
        "THEN absent absent absent", run("GET ended-lock; GET ended-lease; GET ended-member"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ended-lock", "ended-lease", "ended-member"})
  void aLostTombstoneRevivesNoLockOrLeaseAndLiveOnesStay(String key) {
    start(1, true);
    long held = lock("held");
    grant("live-lease", "live-member");
    long token = endFlushedLockAndLease();
    corrupt(1, file -> file.lastIndexOf(key));
    assertTrue(refoundKeepingOlderValues().removedKeys() > 0);
    assertNothingRevived();
    assertTrue(lock("ended-lock") > token);
    assertEquals("THEN #0 up", run("RENEW_LOCK held #" + held + "; GET live-member"));
  }

  @Test
  void aMissingTableCostsNoKeyOfOlderTablesAndRevivesNothing() {
    start(1, true);
    endFlushedLockAndLease();
    Set<FileId> older = new HashSet<>(cluster.server(1).files.keySet());
    flush();
    fill("later", 20);
    corrupt(1, file -> file.length() / 2);
    assertTrue(
        cluster
            .server(1)
            .files
            .keySet()
            .removeIf(file -> file.kind() == FileId.Kind.TABLE && !older.contains(file)));
    assertEquals(3, refoundKeepingOlderValues().removedKeys());
    assertNothingRevived();
    List<String> lost = lostKeys();
    for (int i = 0; i < 100; i++) {
      assertFalse(lost.contains("key" + i), lost::toString);
    }
  }

  @Test
  void aLostManifestRowCostsNoOlderTableAndRevivesNothing() {
    start(1, true);
    endFlushedLockAndLease();
    fill("a".repeat(4_000), 1); // the newest table's first key, so its row fills the first block
    flush();
    corrupt(1, _ -> BLOCK);
    refoundKeepingOlderValues();
    assertNothingRevived();
    assertEquals(model.get("key1"), operator.client(1).read("key1"));
  }

  /** Long keys that expire get an indirect secondary index. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1_000})
  void aDestroyedManifestCostsNoWriteInTables(int keyPadding) {
    start(3, true);
    if (cluster.elect(1).node != 1) {
      MiniClient.Payload toFirst = new MiniClient.Payload().u64(1).u64(1);
      MiniClient client = operator.client(leader().node);
      cluster.await( // it is BUSY for a while after an election
          () -> client.ask(ClientCommand.TRANSFER_LEADER, toFirst).equals("OK"), "the transfer");
      cluster.await(() -> cluster.leader(1) == cluster.server(1), "its end");
    }
    assertEquals(1, cluster.elect(1).node);
    MiniHistory history = new MiniHistory(cluster, 0);
    cluster.kill(cluster.server(3));
    for (int round = 0; round < 3; round++) {
      for (int i = 0; i < 100; i++) {
        history.write(MiniHistory.put("pod" + i, round + "v".repeat(600), 0));
        String expiring = "ttl" + i + "-".repeat(keyPadding);
        MiniClient.assertBegins("THEN", run("PUT %1$s v; EXPIRE %1$s #600000".formatted(expiring)));
      }
      fill("key", KEYS);
    }
    run("DEL key7; PUT counter 0");
    model.put("key7", "NOT_FOUND");
    flush();
    fill("filler", 20);
    assertParsesAllTables(cluster.server(1), keyPadding > 0);
    fill("filler", 1);
    List<Map<FileId, byte[]>> intact = copyOfDisks();
    corrupt(1, _ -> BLOCK);
    corrupt(2, _ -> BLOCK);
    run("INCR counter #1");
    model.put("counter", "1");
    flushWithoutSnapshot(intact); // the increment must not count twice
    salvageMode |= GroupReport.KEEP_OLDER_VALUES;
    refound(GroupReport.SALVAGEABLE, new MapChange.Stateless(1, 2));
    lostKeys().forEach(key -> MiniClient.assertBegins("filler", key));
    history.connect(leader());
    assertEquals(100, history.all(0).stream().filter(row -> row.value().startsWith("2")).count());
  }

  private List<Map<FileId, byte[]>> copyOfDisks() {
    return Arrays.stream(cluster.servers).map(MiniServer::copyOfFiles).toList();
  }

  /** Leaves the disks as they are, plus the tables of a flush. The servers must restart next. */
  private void flushWithoutSnapshot(List<Map<FileId, byte[]>> intact) {
    flushWithoutSnapshot(intact, () -> {});
  }

  private void flushWithoutSnapshot(List<Map<FileId, byte[]>> intact, Runnable unloggedWrites) {
    cluster.run(50);
    List<Map<FileId, byte[]>> before = copyOfDisks();
    for (MiniServer server : cluster.servers) {
      intact.get(server.node - 1).forEach(server.files::putIfAbsent);
    }
    unloggedWrites.run();
    flushAll();
    for (MiniServer server : cluster.servers) {
      server.files.keySet().removeIf(file -> file.kind() != FileId.Kind.TABLE);
      server.files.putAll(before.get(server.node - 1));
    }
  }

  private void assertParsesAllTables(MiniServer server, boolean hasIndirectIndex) {
    LostStateTest.save(cluster, server, 1);
    byte[] snapshot =
        Objects.requireNonNull(server.files.get(server.kernel.snapshots().files().newestFile(1)));
    Manifest manifest =
        new Manifest(1, Objects.requireNonNull(server.kernel.snapshots().newest(1)).sessionBytes());
    for (int at = BLOCK; !manifest.isComplete(); at += Sectors.SECTOR_BYTES) {
      manifest.add(ByteBuffer.wrap(snapshot), at, Sectors.PAYLOAD_BYTES);
    }
    List<SsTable> tables = manifest.runs().tables();
    assertEquals(hasIndirectIndex, tables.stream().anyMatch(SsTable::hasIndirectIndex));
    for (SsTable table : tables) {
      TableParser parser = new TableParser(_ -> {});
      ByteBuffer file = ByteBuffer.wrap(Objects.requireNonNull(server.files.get(table.file())));
      for (int at = BLOCK; !parser.isComplete(); at += Sectors.SECTOR_BYTES) {
        parser.add(file, at, Sectors.PAYLOAD_BYTES);
      }
      assertEquals(layoutOf(table), layoutOf(parser.table(table.file(), table.sequence())));
    }
  }

  private static List<Integer> layoutOf(SsTable table) {
    return List.of(
        table.itemsEnd(),
        table.secondaryIndex().end(),
        table.topOffset(),
        table.payloadBytes(),
        table.crc(),
        table.maxValueBytes());
  }

  @Test
  void anOutdatedSnapshotKeepsTheTablesThatWereFlushedLater() {
    start(1, true);
    MiniServer server = cluster.server(1);
    MiniHistory history = new MiniHistory(cluster, 0);
    fill("early", KEYS);
    LostStateTest.save(cluster, server, 1);
    Map<FileId, byte[]> outdated = server.copyOfFiles();
    history.write(MiniHistory.put("pod", "flushed", 0));
    fill("key", 4 * KEYS);
    flush();
    for (int i = 0; i < 70; i++) {
      fill("hot", 1);
    }
    LostStateTest.save(cluster, server, 1);
    cluster.restartAll();
    awaitReplay();
    history.connect(leader());
    history.write(MiniHistory.put("replayed", "logged", 0));
    restoreSnapshots(outdated);
    refoundKeepingOlderValues();
    assertEquals(
        List.of(), lostKeys().stream().filter(key -> key.matches("(early|key).*")).toList());
    history.connect(leader());
    assertEquals(
        List.of("flushed", "logged"), history.all(0).stream().map(MiniHistory.Row::value).toList());
  }

  private Map<FileId, byte[]> saveAndCopy() {
    LostStateTest.save(cluster, cluster.server(1), 1);
    return cluster.server(1).copyOfFiles();
  }

  private void restoreSnapshots(Map<FileId, byte[]> copy) {
    for (FileId file : List.of(SnapshotFiles.file(1, 0), SnapshotFiles.file(1, 1))) {
      cluster.server(1).files.compute(file, (_, _) -> copy.get(file));
    }
  }

  private void truncateLog() {
    for (int i = 0; i < 140; i++) {
      fill("hot", 1);
    }
    LostStateTest.save(cluster, cluster.server(1), 1);
    cluster.restartAll();
    leader();
  }

  /** Until then a write may get BUSY, which {@link MiniHistory} does not retry. */
  private void awaitReplay() {
    MiniServer server = leader();
    cluster.await(() -> server.kernel.services().get(1).raft().leadsUpToDate(), "the replay");
  }

  private void assertKeeps(String pattern) {
    assertEquals(List.of(), lostKeys().stream().filter(key -> key.matches(pattern)).toList());
  }

  /** Like an update by Kubernetes. Returns the new revision. */
  private static long update(MiniHistory history, String key, long revision, String value) {
    String isUnchanged =
        MiniHistory.clause(
            RevisionClause.HAS_REVISION, RevisionClause.EQUAL, revision, 0, 0, key, "", "");
    return history.write(MiniHistory.when(isUnchanged, MiniHistory.put(key, value, 0), ""));
  }

  @Test
  void anOutdatedSnapshotKeepsATableWithWritesThatTheLogReplays() {
    start(1, true);
    MiniHistory history = new MiniHistory(cluster, 0);
    flush();
    Map<FileId, byte[]> outdated = saveAndCopy();
    fill("key", 30);
    long revision = update(history, "pod", 0, "older");
    truncateLog();
    awaitReplay();
    history.connect(leader());
    update(history, "pod", revision, "newer");
    fill("key", 5);
    lock("ended-lock");
    grant("ended-lease", "ended-member");
    flushWithoutSnapshot(copyOfDisks());
    restoreSnapshots(outdated);
    refoundKeepingOlderValues();
    assertKeeps("key.*");
    assertNothingRevived();
    history.connect(leader());
    assertEquals(List.of("newer"), history.all(0).stream().map(MiniHistory.Row::value).toList());
  }

  @Test
  void aWriteThatALaterTableHasIsNotAppliedTwice() {
    start(1, true);
    flush();
    Map<FileId, byte[]> outdated = saveAndCopy();
    run("INCR counter #1; APPEND text a");
    truncateLog();
    run("INCR counter #10; APPEND text b");
    run("INCR counter #100; INCR counter #1000; APPEND text c");
    flushWithoutSnapshot(copyOfDisks());
    restoreSnapshots(outdated);
    refoundKeepingOlderValues();
    assertEquals("1111", operator.client(1).read("counter"));
    assertEquals("abc", operator.client(1).read("text"));
  }

  /** The log still reaches back to the older snapshot. */
  @Test
  void aSnapshotWhoseTablesWereCompactedKeepsTheirKeys() {
    start(1, true);
    fill("key", KEYS);
    flush();
    Map<FileId, byte[]> older = saveAndCopy();
    FileId next = cluster.server(1).kernel.snapshots().files().next(1);
    Map<FileId, byte[]> files = cluster.server(1).files;
    List<FileId> tables = tablesWith("key50@");
    for (int flushes = 0; tables.stream().anyMatch(files::containsKey); flushes++) {
      assertTrue(flushes < 30, "a compaction replaces the tables");
      fill("key", 10);
      flush();
      saveAndCopy();
    }
    files.keySet().removeIf(file -> file.kind() != FileId.Kind.TABLE);
    older.keySet().removeIf(file -> file.kind() == FileId.Kind.TABLE);
    files.putAll(older);
    byte[] unreadable = new byte[2 * BLOCK];
    Arrays.fill(unreadable, (byte) 1);
    files.put(next, unreadable);
    refoundKeepingOlderValues();
    assertKeeps("key.*");
  }

  private List<FileId> tablesWith(String text) {
    return cluster.server(1).files.entrySet().stream()
        .filter(file -> new String(file.getValue(), ISO_8859_1).contains(text))
        .map(Map.Entry::getKey)
        .filter(file -> file.kind() == FileId.Kind.TABLE)
        .toList();
  }

  @Test
  void anOutdatedMemtableShadowsNoLaterTable() {
    start(1, true);
    fill("key", 2);
    flushAll();
    run("DEL key0; PUT key1 older");
    fill("untouched", 1);
    Map<FileId, byte[]> outdated = saveAndCopy();
    fill("key", 2);
    flushAll();
    truncateLog();
    restoreSnapshots(outdated);
    assertEquals(0, refoundKeepingOlderValues().droppedTables());
    assertKeeps("(key|untouched).*");
  }

  @Test
  void aCorruptUnlistedTableIsReportedAndReplacesNoKey() {
    start(1, true);
    flushAll();
    run("PUT a older");
    Map<FileId, byte[]> outdated = saveAndCopy();
    run("PUT a <newer>");
    flushAll();
    truncateLog();
    restoreSnapshots(outdated);
    Objects.requireNonNull(cluster.server(1).files.get(tablesWith("<newer>").getFirst()))[
            2 * BLOCK] ^=
        1;
    assertEquals(1, refoundKeepingOlderValues().droppedTables());
    assertEquals("older", operator.client(1).read("a"));
  }

  @Test
  void aLaterTableWithoutHeadsDoesNotShiftTheReplayedRevisions() {
    start(1, true);
    MiniHistory history = new MiniHistory(cluster, 0);
    long revision = update(history, "pod", 0, "first");
    flushAll();
    for (int i = 0; i < 2; i++) { // both snapshot files must exist for the later flush
      fill("hot", 1);
      saveAndCopy();
    }
    fill("hot", 1);
    List<Map<FileId, byte[]>> intact = copyOfDisks();
    corrupt(1, file -> file.lastIndexOf(prefix(18)));
    MiniServer server = cluster.server(1);
    byte[] snapshot = server.files.get(server.kernel.snapshots().files().newestFile(1));
    Arrays.fill(Objects.requireNonNull(snapshot), BLOCK, 2 * BLOCK, (byte) 0); // the manifest
    revision = update(history, "pod", revision, "second");
    update(history, "pod", revision, "third");
    flushWithoutSnapshot(
        intact,
        () -> {
          for (int i = 0; i < 20; i++) {
            history.write(MiniHistory.put("pod", "v".repeat(4_000), 0));
          }
        });
    assertFalse(tablesWith(prefix(1)).containsAll(tablesWith(prefix(3))), "a table has no head");
    refoundKeepingOlderValues();
    history.connect(leader());
    assertEquals("third", history.all(0).getFirst().value());
  }

  /** Without the key filter, each lock in a table may have ended. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSuspectLockGuardsReplayedWritesAndLaterLocksStay(boolean crashes) {
    start(1, true);
    long held = lock("held");
    endFlushedLockAndLease();
    corrupt(1, file -> file.lastIndexOf("ended-lock"));
    MiniServer server = cluster.server(1);
    byte[] snapshot = server.files.get(server.kernel.snapshots().files().newestFile(1));
    Arrays.fill(Objects.requireNonNull(snapshot), 512, BLOCK, (byte) 0);
    run("FENCE held #" + held + "; PUT fenced 1");
    lock("later");
    grant("live-lease", "live-member");
    if (crashes) {
      salvageMode |= GroupReport.KEEP_OLDER_VALUES;
      beginSalvage();
    }
    refoundKeepingOlderValues();
    assertNothingRevived();
    assertEquals("THEN 1 up absent", run("GET fenced; GET live-member; GET held"));
    MiniClient.assertBegins("lock", operator.client(1).read("later"));
  }

  @Test
  void aReplayedRevocationSparesAKeyThatHasLeftTheLease() {
    start(1, true);
    MiniHistory history = new MiniHistory(cluster, 0);
    long lease = history.ok(MiniHistory.clause(RevisionClause.GRANT, 0, 600_000)).number();
    List<String> keys = List.of("a", "b", "c", "d");
    keys.forEach(key -> history.write(MiniHistory.put(key, "leased", lease)));
    flush();
    for (long newLease : new long[] {lease, 0, 0}) { // spreads a key's items over the blocks
      keys.forEach(key -> history.write(MiniHistory.put(key, "detached", newLease)));
      fill("spacer" + writes++, 22);
    }
    keys.forEach(key -> history.write(MiniHistory.put(key, "permanent", 0)));
    corrupt(1, SnapshotSalvageTest::blockOfOnlyMemberships);
    history.ok(MiniHistory.clause(RevisionClause.REVOKE, lease, 0));
    refoundKeepingOlderValues();
    history.connect(leader());
    assertEquals(keys, history.all(0).stream().map(MiniHistory.Row::key).toList());
  }

  private static int blockOfOnlyMemberships(String file) {
    int sector = Sectors.PAYLOAD_BYTES;
    int block = BLOCK / Sectors.SECTOR_BYTES * sector;
    for (int at = 2 * block; at + 2 * block <= file.length(); at += block) {
      // An item may cross the end of a block.
      String withNeighbors = file.substring(at - sector, at + block + sector);
      if (file.substring(at, at + block).contains(prefix(4))
          && Stream.of("permanent", prefix(1), prefix(16)).noneMatch(withNeighbors::contains)) {
        return at;
      }
    }
    throw new AssertionError("each membership shares its block with a key or the lease");
  }

  @Test
  void aLeaseWithoutItsNameEndsBecauseTheReplayCannotRevokeIt() {
    start(1, false);
    grant("ended-lease", "ended-member");
    fill("key", KEYS);
    corrupt(1, file -> file.lastIndexOf("ended-lease"));
    run("VALUE ended-member up; PUT guarded 1");
    run("REVOKE ended-lease");
    grant("live-lease", "live-member");
    assertEquals(1, refoundKeepingOlderValues().removedKeys());
    assertEquals("THEN 1 up", run("GET guarded; GET live-member"));
    assertNothingRevived();
  }

  @Test
  void anUnlockOfALostSessionStillHolds() {
    start(1, false);
    long token = lock("ended-lock");
    fill("key", KEYS);
    MiniClient client = operator.client(1);
    long session = client.newSession();
    corrupt(1, _ -> BLOCK);
    MiniTransaction.send(client, session, 1, 1, "UNLOCK ended-lock #" + token);
    MiniClient.assertBegins("THEN", MiniTransaction.answer(client));
    assertEquals(1, refoundKeepingOlderValues().removedKeys());
    assertNothingRevived();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void locksAndLeasesGuardReplayedWritesAfterALossOfSessions(int size) {
    start(size, false);
    if (size > 1) {
      cluster.kill(cluster.server(3));
    }
    fill("key", KEYS);
    MiniClient client = operator.client(leader().node);
    MiniTransaction.run(client, "LOCK ended-lock #600000");
    long token = leader().kernel.services().get(1).version();
    MiniTransaction.run(client, "GRANT ended-lease - #600000");
    client.newSession();
    cluster.run(50);
    for (int node = 1; node <= Math.min(size, 2); node++) {
      corrupt(node, _ -> BLOCK);
    }
    MiniTransaction.run(client, "FENCE ended-lock #" + token + "; PUT fenced 1");
    MiniTransaction.run(client, "LEASE ended-lease #0; PUT guarded 2; PUT_LEASED ended-member up");
    cluster.run(50);
    salvageMode |= GroupReport.KEEP_OLDER_VALUES;
    if (size > 1) {
      refound(GroupReport.SALVAGEABLE, new MapChange.Stateless(1, 2));
    } else {
      refound(GroupReport.SALVAGEABLE);
    }
    lostKeys();
    assertEquals(
        "THEN 1 2 absent absent absent",
        MiniTransaction.run(
            operator.client(leader().node),
            "GET fenced; GET guarded; GET ended-lock; GET ended-lease; GET ended-member"));
  }

  @Test
  void aSalvageCompletesAfterAReplayedLongTransaction() {
    start(1, false);
    fill("key", KEYS);
    corrupt(1, file -> file.length() / 2);
    MiniClient client = operator.client(1);
    client.send(ClientCommand.LONG_TXN, MiniTransaction.stage(client, "PUT long 1", BLOCK));
    MiniClient.assertBegins("THEN", MiniTransaction.answer(client));
    assertFalse(refoundKeepingOlderValues().isRunning());
    assertEquals("THEN 1", run("GET long"));
  }

  @ParameterizedTest
  @CsvSource({"true,false", "false,false", "true,true", "false,true"})
  void aCorruptLogRevivesNoLockOrLease(boolean isHole, boolean crashes) {
    start(1, true);
    long token = lock("ended-lock");
    fill("key", KEYS);
    corrupt(1, file -> file.length() / 2);
    grant("ended-lease", "ended-member");
    run("PUT lost <lost>");
    run("UNLOCK ended-lock #" + token);
    run("REVOKE ended-lease");
    fill("later", 2);
    RefoundAfterDamageTest.damageLog(cluster.server(1), isHole);
    if (crashes) {
      salvageMode |= GroupReport.KEEP_OLDER_VALUES;
      beginSalvage();
    }
    SalvageCounts counts = refoundKeepingOlderValues();
    assertNothingRevived();
    assertEquals(3, counts.removedKeys());
  }

  @Test
  void anOutdatedSnapshotRevivesNoLockOrLease() {
    start(1, false);
    long token = lock("ended-lock");
    grant("ended-lease", "ended-member");
    MiniHistory history = new MiniHistory(cluster, 0);
    long lease = history.ok(MiniHistory.clause(RevisionClause.GRANT, 0, 600_000)).number();
    history.write(MiniHistory.put("leased", "v", lease));
    fill("key", KEYS);
    MiniServer server = cluster.server(1);
    LostStateTest.save(cluster, server, 1);
    run("UNLOCK ended-lock #" + token);
    run("REVOKE ended-lease");
    history.ok(MiniHistory.clause(RevisionClause.REVOKE, lease, 0));
    for (int i = 0; i < 70; i++) {
      fill("hot", 1);
    }
    LostStateTest.save(cluster, server, 1);
    cluster.restartAll();
    fill("logged", 1);
    SnapshotHarm.MISSING.strike(server, 1);
    assertEquals(4, refoundKeepingOlderValues().removedKeys());
    assertNothingRevived();
    history.connect(leader());
    assertEquals(List.of(), history.all(0));
    assertEquals(0, residentItems(16), "leases");
  }

  /** Random writes and compactions, before the snapshot and in the replay. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 16, 17, 18})
  void aHistoryKeyspaceKeepsItsUntouchedKeysAndRevivesNoLeasedKey(int area) {
    start(1, true);
    Random random = new Random(area);
    MiniHistory history = new MiniHistory(cluster, 0);
    long lease = history.ok(MiniHistory.clause(RevisionClause.GRANT, 0, 600_000)).number();
    for (int i = 0; i < 50; i++) {
      history.write(
          MiniHistory.put("cold" + i, "cold" + i + "v".repeat(600), 0),
          MiniHistory.put("lock" + i, "held", lease));
    }
    flush();
    history.write(MiniHistory.delete("lock", "locl"));
    for (int i = 0; i < 70; i++) {
      if (i == 50) {
        corrupt(
            1, file -> file.lastIndexOf(prefix(area) + (area == 1 ? headOf(history, "lock") : "")));
      }
      String key = "hot" + random.nextInt(20);
      long revision =
          history.write(
              random.nextInt(4) == 0
                  ? MiniHistory.delete(key, key + "\0")
                  : MiniHistory.put(key, key + "v".repeat(600), random.nextBoolean() ? lease : 0));
      if (i == 60) {
        history.ok(MiniHistory.clause(RevisionClause.COMPACT, revision, 0));
      }
    }
    SalvageCounts counts = refoundKeepingOlderValues();
    int plainKeys = model.size() - lostKeys().size();
    history.connect(leader());
    List<MiniHistory.Row> rows = history.all(0);
    rows.forEach(row -> assertEquals(row.key() + "v".repeat(600), row.value()));
    assertEquals(50, rows.stream().filter(row -> row.key().startsWith("cold")).count());
    assertEquals(plainKeys + rows.size(), counts.keptKeys());
    MiniHistory.Row status =
        history.ok(MiniHistory.clause(RevisionClause.STATUS, 0, 0)).rows().getFirst();
    assertEquals(rows.size(), status.writes());
    if (area == 18) {
      assertEquals("salvaged-" + history.id, status.key());
    }
  }

  private static String headOf(MiniHistory history, String key) {
    return ISO_8859_1.decode(ByteBuffer.allocate(Integer.BYTES).putInt(0, history.id)) + key;
  }

  @Test
  void aSnapshotWithoutBoundariesIsAnnouncedAsIncompleteAndEndsAtTheCorruption() {
    startOnOldSnapshot(false);
    corruptNewest(cluster.server(1), file -> file.length() / 2);
    refound(GroupReport.INCOMPLETE);
    assertEquals(KEYS / 2.0, lostKeys().size(), 10);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withoutAnyHeaderAllFilesStayForTheCheckpoint(boolean isOld) {
    if (isOld) {
      startOnOldSnapshot(true);
      corruptNewest(cluster.server(1), _ -> 0);
    } else {
      start(1, true);
      fill("key", KEYS);
      corrupt(1, _ -> 0);
    }
    Map<FileId, byte[]> before = cluster.server(1).copyOfFiles();
    before
        .keySet()
        .removeIf(
            file ->
                file.kind() != FileId.Kind.TABLE
                    && !(file.kind() == FileId.Kind.SNAPSHOT && file.id() >> 8 == 1));
    cluster.restartAll();
    cluster.run(100);
    cluster.await(() -> report().has(GroupReport.STATE_LOST), "the loss");
    assertTrue(before.size() > 1 && !report().has(GroupReport.SALVAGEABLE));
    before.forEach((file, bytes) -> assertArrayEquals(bytes, cluster.server(1).files.get(file)));
  }

  @Test
  void laggingAndDroppedReplicasFetchTheResult() {
    start(3, true);
    cluster.kill(cluster.server(3));
    fill("key", KEYS);
    corrupt(1, file -> file.length() / 2);
    corrupt(2, file -> file.length() / 3);
    refound(GroupReport.SALVAGEABLE, new MapChange.Stateless(1, 2));
    assertLosesOneBlock();
  }

  @Test
  void aCrashBeforeTheNewSnapshotUndoesTheSalvage() {
    start(1, true);
    fill("key", KEYS);
    corrupt(1, file -> file.length() / 2);
    beginSalvage();
    refound(GroupReport.SALVAGEABLE);
    assertLosesOneBlock();
  }

  /** Returns when the entries are durable, and before the result is saved. */
  private void beginSalvage() {
    refound(GroupReport.SALVAGEABLE);
    GroupView view = cluster.server(1).kernel.view(1);
    cluster.await(() -> view.durableIndex() == view.lastIndex() && !view.isLoading(), "the load");
  }

  @ParameterizedTest
  @EnumSource(names = {"TRUNCATED", "HEADER_FLIPPED", "MISSING"})
  void anIncompleteSnapshotKeepsItsTables(SnapshotHarm harm) {
    start(1, true);
    fill("key", KEYS);
    MiniServer server = cluster.server(1);
    LostStateTest.save(cluster, server, 1);
    for (int i = 0; i < 70; i++) {
      fill("hot", 1);
    }
    LostStateTest.save(cluster, server, 1);
    cluster.restartAll(); // the superblock forgets the log's segments
    fill("logged", 1);
    harm.strike(server, 1);
    refound(GroupReport.INCOMPLETE);
    List<String> lost = lostKeys();
    assertTrue(lost.size() < KEYS / 3 && !lost.contains("logged0"), lost::toString);
  }

  /** Heads, changes, values, lease members, leases, their expiries, and the keyspace's metadata. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 16, 17, 18})
  void aHistoryKeyspaceIsConsistentAfterALossInAnyArea(int area) {
    start(1, true);
    MiniHistory history = new MiniHistory(cluster, 0);
    long lease = 0;
    for (int i = 0; i < 340; i++) {
      lease =
          i % 10 > 0
              ? lease
              : history.ok(MiniHistory.clause(RevisionClause.GRANT, 0, 600_000)).number();
      history.write(MiniHistory.put("key" + i % 100, "key" + i % 100 + "v".repeat(600), lease));
    }
    cluster.run(50);
    corrupt(1, file -> file.lastIndexOf(prefix(area)));
    refound(GroupReport.SALVAGEABLE);
    lostKeys();
    if (area == 18) {
      assertEquals(0, items(), "no item outlives its keyspace");
      return;
    }
    history.connect(leader());
    List<MiniHistory.Row> rows = history.all(0);
    assertTrue(rows.size() >= 60, rows.size() + " keys");
    rows.forEach(row -> assertEquals(row.key() + "v".repeat(600), row.value()));
    MiniHistory.Row counts =
        history.ok(MiniHistory.clause(RevisionClause.STATUS, 0, 0)).rows().getFirst();
    assertEquals(rows.size(), counts.writes());
    long leases = residentItems(16);
    assertEquals(leases, residentItems(17), "each lease has one expiry");
    assertEquals(4L * rows.size() + 2 * leases + 1, items());
  }

  private static String prefix(int area) {
    return ISO_8859_1.decode(RevisionKeys.prefix()).toString() + (char) area;
  }

  private long residentItems(int area) {
    MemoryEngine memtable = leader().kernel.services().get(1).state().engine().memtable();
    ByteBuffer from = ISO_8859_1.encode(prefix(area));
    ValueRef item = new ValueRef();
    memtable.firstFrom(from, 0, from.limit(), item);
    long count = 0;
    for (; KeySpan.keyOf(item).get(RevisionKeys.PREFIX_BYTES) == area; count++) {
      memtable.step(false, item);
    }
    return count;
  }
}
