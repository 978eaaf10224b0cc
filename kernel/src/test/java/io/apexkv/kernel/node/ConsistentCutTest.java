package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.backup.ChangeStreamReader;
import io.apexkv.kernel.backup.CutSearch;
import io.apexkv.kernel.backup.LeaderPosition;
import io.apexkv.kernel.backup.WritePause;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The write pause, the cut search and the change capture, against whole nodes. */
final class ConsistentCutTest {
  private final MiniCluster cluster = new MiniCluster(3, 1);
  private final MiniServer leader = cluster.elect(1);
  private final MiniClient writer = MiniClient.ordered(cluster, leader, 1);
  private final MiniClient backup = MiniClient.ordered(cluster, leader, 2);
  private final CutSearch search = new CutSearch(1, 1);
  private final ChangeStreamReader reader = new ChangeStreamReader();

  private static ByteBuffer ask(MiniClient by, int command, Payload payload, int expected) {
    by.send(command, payload);
    ByteBuffer answer = by.frame();
    assertEquals(expected, ClientFrame.command(answer, 0), MiniClient.text(answer));
    return answer.position(ClientFrame.HEADER_BYTES);
  }

  private static List<LeaderPosition> pause(MiniClient by, int millis) {
    return LeaderPosition.decode(
        ask(by, ClientCommand.PAUSE_WRITES, new Payload().u64(millis), ClientAnswer.POSITIONS));
  }

  private void search(Runnable betweenCollects) {
    while (search.needsCollect()) {
      search.collected(cluster.wallMillis() * 1_000_000, pause(backup, search.pauseMillis()));
      betweenCollects.run();
    }
  }

  @Test
  void aPauseHoldsWritesButNoReadsAndOnlyItsOwnerEndsIt() {
    writer.write("k", "old");
    pause(backup, 1_000);
    writer.put("k", "new");
    MiniClient other = MiniClient.ordered(cluster, leader, 3);
    pause(other, 0);
    cluster.run(50);
    assertEquals("old", other.read("k"));
    pause(backup, 0);
    cluster.run(20);
    assertEquals("new", other.read("k"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPauseExpiresWhetherItsClientIsSilentOrRepeatsIt(boolean repeats) {
    pause(backup, WritePause.DEFAULT_MILLIS);
    long beganMillis = cluster.wallMillis();
    writer.put("k", "v");
    while (!writer.hasAnswer()) {
      cluster.run(1);
      if (repeats) {
        pause(backup, WritePause.DEFAULT_MILLIS);
      }
    }
    long millis = cluster.wallMillis() - beganMillis;
    assertTrue(millis >= 140 && millis < 200, millis + " ms");
    assertEquals("OK", writer.text());
  }

  @Test
  void anIdleLeaderIsConfirmed() {
    search(() -> cluster.run(5));
    assertNotNull(search.cut(), search.problem());
  }

  @Test
  void anIsolatedLeaderIsNot() {
    cluster.isolate(leader);
    search(() -> cluster.run(5));
    assertNull(search.cut());
  }

  @Test
  void writesAfterAnExpiredPauseGiveNoCut() {
    search(() -> writer.write("k", "v"));
    assertNull(search.cut());
    assertEquals("the writes of group 1 did not drain in 1 ms", search.problem());
  }

  @Test
  void anUncommittedWriteGivesNoCut() {
    cluster.holdDisks(true);
    writer.put("k", "v");
    search(() -> cluster.run(5));
    assertEquals("the writes of group 1 did not drain in 1 ms", search.problem());
  }

  private ChangeStreamReader.Capture capture(MiniClient by, ChangeStreamReader.Listener listener) {
    Payload group = new Payload().u64(1).u64(0);
    return reader.begin(
        1, ask(by, ClientCommand.CAPTURE_CHANGES, group, ClientAnswer.INDEX).getLong(), listener);
  }

  private void fetch(MiniClient by) {
    reader.accept(ask(by, ClientCommand.FETCH_CHANGES, new Payload(), ClientAnswer.PIECE));
  }

  @Test
  void aCaptureSurvivesAnElection() {
    List<Boolean> tombstones = new ArrayList<>();
    var capture = capture(backup, (_, item) -> tombstones.add(item.isTombstone()));
    writer.write("k", "v");
    cluster.isolate(leader);
    MiniClient next = MiniClient.ordered(cluster, cluster.electAnother(1, leader), 3);
    next.delete("k");
    assertEquals("OK", next.text());
    cluster.healAll();
    cluster.run(1_000);
    fetch(backup);
    assertEquals(List.of(false, true), tombstones);
    assertFalse(capture.isLost());
  }

  @Test
  void aCaptureIsLostWhenItsReplicaFetchesASnapshot() {
    Limits shortLog = Configs.SMALL.but().walSegmentBytes(64 << 10).keptLogBytes(64 << 10).build();
    MiniCluster nodes = new MiniCluster(3, 1, shortLog);
    MiniClient client = MiniClient.ordered(nodes, nodes.elect(1), 1);
    MiniServer lagging = nodes.follower(1);
    MiniClient capturing = MiniClient.ordered(nodes, lagging, 2);
    var capture = capture(capturing, (_, _) -> {});
    nodes.isolate(lagging);
    for (int i = 0; i < 1_000; i++) {
      client.write("k", "v".repeat(1_000));
    }
    nodes.healAll();
    nodes.assertEqualReplicas(1);
    assertEquals(1, lagging.traced("SNAPSHOT_FETCHED 1"));
    fetch(capturing);
    assertTrue(capture.isLost());
  }

  @Test
  void aStreamThatOverflowedStaysClosed() {
    capture(backup, (_, _) -> {});
    for (int i = 0; i < 4_400; i++) {
      writer.write("k", "v".repeat(1_000));
    }
    ask(backup, ClientCommand.CAPTURE_CHANGES, new Payload().u64(1).u64(0), ClientAnswer.INDEX);
    assertEquals("NOT_FOUND", backup.ask(ClientCommand.FETCH_CHANGES, new Payload()));
  }

  @Test
  void aClosedConnectionFreesItsStream() {
    for (int id = 3; id < 13; id++) {
      MiniClient client = MiniClient.ordered(cluster, leader, id);
      ask(client, ClientCommand.CAPTURE_CHANGES, new Payload().u64(1).u64(0), ClientAnswer.INDEX);
      client.close();
      cluster.run(1);
    }
  }

  @Test
  void invalidRequestsAreRefused() {
    MiniClient.assertBegins(
        "MALFORMED", backup.ask(ClientCommand.PAUSE_WRITES, new Payload().u64(1_001)));
    MiniClient.assertBegins(
        "WRONG_GROUP", backup.ask(ClientCommand.CAPTURE_CHANGES, new Payload().u64(0).u64(0)));
  }
}
