package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.state.Salvage;
import io.apexkv.kernel.store.KeySpan;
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
    cluster.raiseLevel(3);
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
    MiniClient client = client();
    for (int i = 0; i < KEYS; i++) {
      client.write("k" + i, "v".repeat(4000));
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
  void anotherReplicaTakesOverIfTheFirstDies() {
    start(3);
    fill();
    corrupt("<mark>", cluster.servers);
    scrub();
    cluster.lose(PeerFrame.STATE_OFFER);
    salvage();
    client().write("after", "v");
    cluster.kill(leader());
    cluster.healAll();

    long index = salvage();
    assertEquals("v", client().read("after"));
    cluster.restartAll();
    awaitAll(index);
    assertEquals("NOT_FOUND", client().read("bad"));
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
