package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.state.Salvage;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionKeys;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients see of corrupt keys, and how an operator gives them up. */
final class SalvageTest {
  private static final String LOST = ErrorCause.DATA_LOST.message("1");
  private static final int KEYS = 40;

  private MiniCluster cluster = new MiniCluster(1, 1);
  private int connections;

  private void start(int servers) {
    cluster = new MiniCluster(servers, 1);
    cluster.spill(new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, 64 << 10));
    cluster.elect(1);
  }

  /** The key "bad" is on disk, above an older value. A newer key is right behind it. */
  private void fill() {
    client().write("bad", "older");
    cool();
    client().write("bad", marked());
    client().write("bae", "v".repeat(4000));
    cool();
    client().write("bad2", "newer");
  }

  private static String marked() {
    return "-".repeat(1000) + "<mark>".repeat(2) + "-".repeat(2900);
  }

  private void cool() {
    cool("k");
  }

  private void cool(String prefix) {
    MiniClient client = client();
    for (int i = 0; i < KEYS; i++) {
      client.write(prefix + i, "v".repeat(4000));
    }
    cluster.run(100);
  }

  private MiniServer leader() {
    cluster.await(() -> cluster.leader(1) != null, "a leader");
    return Objects.requireNonNull(cluster.leader(1));
  }

  private MiniClient client() {
    return MiniClient.ordered(cluster, leader(), ++connections);
  }

  private static void corrupt(String text, MiniServer... servers) {
    for (MiniServer server : servers) {
      server.files.forEach(
          (file, bytes) -> {
            int at = new String(bytes, ISO_8859_1).indexOf(text);
            if (file.kind() == FileId.Kind.TABLE && at >= 0) {
              bytes[at] ^= 1;
            }
          });
    }
  }

  private List<KeySpan> lostSpans() {
    MiniClient client = client();
    client.send(ClientCommand.GET_REPAIRS);
    ByteBuffer payload = client.frame().position(ClientFrame.HEADER_BYTES);
    return Objects.requireNonNull(RepairReport.decode(payload)).ranges().stream()
        .filter(CorruptRange::isLost)
        .map(range -> new KeySpan(range.from(), range.to(), false))
        .toList();
  }

  private void scrub() {
    for (MiniServer server : cluster.servers) {
      MiniClient.ordered(cluster, server, ++connections).send(ClientCommand.SCRUB);
    }
  }

  private void awaitLoss() {
    for (int i = 0; lostSpans().isEmpty(); i++) {
      assertTrue(i < 100, "the leader reports a loss");
      cluster.run(100);
    }
  }

  private ByteBuffer propose(List<KeySpan> spans) {
    MiniClient client = client();
    Salvage salvage = new Salvage(leader().kernel.view(1).replica(), spans);
    client.send(ClientCommand.SALVAGE, new MiniClient.Payload().u64(1).raw(salvage.encode()));
    return client.frame();
  }

  private long salvage() {
    awaitLoss();
    ByteBuffer answer = propose(lostSpans());
    assertEquals(ClientAnswer.INDEX, ClientFrame.command(answer, 0), () -> MiniClient.text(answer));
    return answer.getLong(ClientFrame.HEADER_BYTES);
  }

  private void awaitAll(long index) {
    for (MiniServer server : cluster.servers) {
      cluster.await(
          () ->
              server.kernel.view(1).appliedIndex() >= index && server.kernel.repairs().isHealthy(),
          "the salvage on node " + server.node);
    }
    cluster.run(100);
    cluster.restartAll();
    cluster.elect(1);
    cluster.assertEqualReplicas(1);
    cluster.assertNobodyHalted();
    assertEquals(List.of(), lostSpans());
  }

  private long size() {
    return leader().kernel.services().get(1).state().engine().size();
  }

  @Test
  void aFollowerAcceptsExactlyTheEntriesThatItCanDecode() {
    KeySpan span = new KeySpan(ByteBuffer.allocate(3), KeySpan.OPEN, false);
    ByteBuffer payload = new Salvage(1, List.of(span, span)).encode();
    for (int bytes = 0; bytes <= payload.limit(); bytes++) {
      ByteBuffer entry = ByteBuffer.allocate(EntryCodec.HEADER_BYTES + bytes);
      EntryCodec.putHeader(
          entry.put(EntryCodec.HEADER_BYTES, payload, 0, bytes),
          0,
          bytes,
          EntryCodec.SALVAGE,
          1,
          0);
      assertEquals(
          Salvage.decode(payload.slice(0, bytes)) != null,
          EntryCodec.valid(entry, 0, entry.limit(), 1, 1, 1));
    }
  }

  @Test
  void aReadWaitsForTheRepair() {
    start(3);
    fill();
    corrupt("<mark>", leader());
    assertEquals(marked(), client().read("bad"));
    assertEquals(1, leader().traced("DAMAGE_FOUND"));
  }

  @Test
  void aRepeatedReadDoesNotSeeALaterWriteOfItsConnection() {
    start(3);
    fill();
    corrupt("<mark>", leader());
    MiniClient client = client();
    client.get("bad");
    client.put("bad", "later");
    String read = client.text();
    assertTrue(read.equals(marked()) || ErrorWord.BUSY.matches(read), read);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void onlyUnreadableKeysAreGivenUp(int servers) {
    start(servers);
    fill();
    corrupt("<mark>", cluster.servers);
    scrub();
    awaitLoss();
    assertEquals(LOST, client().read("bad"));
    assertEquals(LOST, client().ask(ClientCommand.DEL, new MiniClient.Payload().string("bad")));
    assertEquals("newer", client().read("bad2"));
    KeySpan all = new KeySpan(KeySpan.OPEN, KeySpan.OPEN, false);
    assertBegins("REFUSED: these are not", MiniClient.text(propose(List.of(all))));
    assertBegins("MALFORMED", MiniClient.text(propose(List.of())));

    awaitAll(salvage());
    assertEquals("NOT_FOUND", client().read("bad"));
    assertEquals("newer", client().read("bad2"));
    assertEquals(KEYS + 2, size());
    client().write("bad", "again");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void anEntryThatIsBlockedOnALostKeyContinues(int servers) {
    start(servers);
    fill();
    corrupt("<mark>", cluster.servers);
    client().put("bad", "committed");
    awaitLoss();
    assertEquals(LOST, client().read("k1"));

    awaitAll(salvage());
    assertEquals("committed", client().read("bad"));
    assertEquals(KEYS + 3, size());
  }

  @Test
  void clientsSeeNoResultThatATakeoverReplaces() {
    start(3);
    fill();
    corrupt("<mark>", cluster.servers);
    MiniClient blocked = client();
    blocked.compareAndSet("bad", null, "mine");
    cluster.lose(PeerFrame.STATE_OFFER);
    awaitLoss();
    MiniServer first = leader();
    long barrier = salvage();
    cluster.await(() -> first.kernel.view(1).appliedIndex() == barrier - 1, "the first result");
    assertBegins("UNKNOWN", blocked.text());
    cluster.restart(first);
    cluster.connectAll();
    cluster.await(() -> first.equals(cluster.leader(1)), "it leads again");
    cluster.run(100);
    MiniClient reader = client();
    reader.get("bad");
    cluster.run(200);
    assertFalse(reader.hasAnswer());
    cluster.kill(first);
    cluster.healAll();

    long index = salvage();
    cluster.await(() -> leader().kernel.view(1).appliedIndex() >= index, "the takeover");
    cluster.restartAll();
    awaitAll(index);
    assertEquals("mine", client().read("bad"));
  }

  @Test
  void aResultThatClientsSawIsNotReplaced() {
    start(3);
    fill();
    corrupt("<mark>", cluster.servers);
    scrub();
    awaitLoss();
    MiniServer first = leader();
    MiniServer late = cluster.follower(1);
    cluster.fate =
        (_, to, frame) ->
            to == late.node && PeerFrame.kind(frame, 0) == PeerFrame.STATE_OFFER ? 0 : 1;
    long index = salvage();
    cluster.await(() -> first.kernel.view(1).appliedIndex() >= index, "a quorum has the result");
    cluster.run(100);
    assertEquals("NOT_FOUND", client().read("bad"));
    cluster.kill(first);
    cluster.healAll();
    cluster.await(() -> late.kernel.view(1).appliedIndex() >= index, "no second salvage is needed");
    cluster.electAnother(1, first);
    cluster.run(100);
    assertEquals("NOT_FOUND", client().read("bad"));
  }

  @Test
  void aRangeIsNotLostWhileAReplicaIsAway() {
    start(3);
    fill();
    MiniServer away = cluster.follower(1);
    cluster.isolate(away);
    corrupt(
        "<mark>",
        Arrays.stream(cluster.servers).filter(each -> each != away).toArray(MiniServer[]::new));
    scrub();
    cluster.await(() -> leader().traced("REPAIR_STUCK") > 0, "the repair stalls");
    assertEquals(List.of(), lostSpans());
    assertBegins("BUSY: data is corrupt", client().read("bad"));
    assertBegins(
        "BUSY: data is corrupt",
        client().ask(ClientCommand.DEL, new MiniClient.Payload().string("bad")));

    cluster.healAll();
    awaitAll(0);
    assertEquals(marked(), client().read("bad"));
  }

  @Test
  void aMissingTableRevivesNoOlderValueOrDeletedKey() {
    start(1);
    client().write("bad", "older");
    client().write("bad-secret", "deleted");
    for (int i = 0; i < 8; i++) {
      cool("old" + i);
    }
    client().write("bad", marked());
    client().ask(ClientCommand.DEL, new MiniClient.Payload().string("bad-secret"));
    cool();
    loseTable(leader());
    scrub();

    awaitAll(salvage());
    assertEquals("NOT_FOUND", client().read("bad-secret"));
    assertEquals("NOT_FOUND", client().read("bad"));
  }

  /** Without its table, the leader can't tell that "bad1" is current in an older run. */
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aMissingTableCostsOnlyTheKeysThatNoReplicaCanRead(int servers) {
    start(servers);
    client().write("a", "before the table");
    client().write("bad1", "in an older run");
    for (int i = 0; i < 8; i++) {
      cool("old" + i);
    }
    client().write("bad", marked());
    client().write("bae", "v".repeat(4000));
    cool();
    MiniServer first = leader();
    loseTable(first);
    scrub();

    awaitAll(salvage());
    assertEquals("NOT_FOUND", client().read("bad"));
    assertEquals("before the table", client().read("a"));
    assertEquals(servers == 1 ? "NOT_FOUND" : "in an older run", client().read("bad1"));
  }

  /**
   * Deletes the marked table when both snapshots name it, and corrupts its copies. The server
   * restarts, and leads.
   */
  private void loseTable(MiniServer server) {
    long snapshots = server.traced("SNAPSHOT_WRITTEN");
    MiniClient client = client();
    while (server.traced("SNAPSHOT_WRITTEN") < snapshots + 4
        || server.kernel.view(1).firstIndex() == 1) {
      client.write("hot", "v".repeat(4000));
    }
    assertTrue(
        server
            .files
            .entrySet()
            .removeIf(
                file ->
                    file.getKey().kind() == FileId.Kind.TABLE
                        && new String(file.getValue(), ISO_8859_1).contains("<mark>")));
    corrupt("<mark>", cluster.servers);
    cluster.restart(server);
    while (cluster.elect(1) != server) {
      cluster.restart(leader());
    }
  }

  @Test
  void aMissingValueOutsideASalvageIsABug() {
    cluster.elect(1);
    MiniHistory history = new MiniHistory(cluster, 0);
    history.write(MiniHistory.put("key", marked(), 0));
    MemoryEngine memtable = leader().kernel.services().get(1).state().engine().memtable();
    ByteBuffer values = ISO_8859_1.encode(ISO_8859_1.decode(RevisionKeys.prefix()) + "\3");
    ValueRef item = new ValueRef();
    assertTrue(memtable.firstFrom(values, 0, values.limit(), item));
    memtable.delete(memtable.hash(item), KeySpan.keyOf(item), 0, item.keyLength());
    String isOld =
        MiniHistory.clause(
            RevisionClause.HAS_VALUE, RevisionClause.EQUAL, 0, 0, 0, "key", "", marked());
    String update = MiniHistory.when(isOld, MiniHistory.put("key", "new", 0), "");
    assertBegins(
        "a live version has its value",
        String.valueOf(
            assertThrows(InvariantViolation.class, () -> history.write(update)).getMessage()));
  }

  /** The areas are heads, changes, values and lease members. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void aHistoryKeyspaceIsConsistentAfterALossInAnyArea(int area) {
    start(1);
    MiniHistory history = new MiniHistory(cluster, 0);
    long lease = history.ok(MiniHistory.clause(RevisionClause.GRANT, 0, 600_000)).number();
    Map<String, String> model = new TreeMap<>();
    long revision = 0;
    for (int i = 0; i < 400; i++) {
      String key = "key" + i % 300 + "-".repeat(100);
      model.put(key, i + "v".repeat(i % 2 * 600));
      revision = history.write(MiniHistory.put(key, model.getOrDefault(key, ""), lease));
    }
    cool();
    corrupt(ISO_8859_1.decode(RevisionKeys.prefix()).toString() + (char) area, cluster.servers);
    scrub();
    cluster.run(1000);

    awaitAll(salvage());
    history.connect(leader());
    List<MiniHistory.Row> rows = history.all(0);
    assertFalse(rows.isEmpty());
    rows.forEach(row -> assertEquals(model.get(row.key()), row.value()));
    MiniHistory.Reply status = history.ok(MiniHistory.clause(RevisionClause.STATUS, 0, 0));
    assertEquals(rows.size(), status.rows().getFirst().writes(), "the key count");
    assertEquals(
        RevisionAnswer.COMPACTED, history.ask(MiniHistory.changes("a", revision + 1, 0)).status());

    long before = size();
    history.ok(MiniHistory.clause(RevisionClause.REVOKE, lease, 0));
    assertEquals(List.of(), history.keys());
    assertEquals(before - 2, size(), "a tombstone replaces each member, and the lease is gone");
  }
}
