package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.backup.LeaderPosition;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Forward;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests with flag 128, sent to node 1. Node 2 leads the data's group, node 3 the flag's. */
final class PipelinesTest {
  private static final int IN_ORDER = ClientFrame.FLAG_PIPELINED | ClientFrame.FLAG_IN_ORDER;

  private MiniCluster cluster = new MiniCluster(3, 2);
  private final String data = cluster.keyOf(1, "data");
  private final String flag = cluster.keyOf(2, "flag");
  private final List<ByteBuffer> withheld = new ArrayList<>();
  private long connections;

  @BeforeEach
  void placeLeaders() {
    cluster.electAll();
    cluster.run(2_000);
    for (int group = 1; group <= 2; group++) {
      for (int i = 0; i < 20 && cluster.elect(group).node != group + 1; i++) {
        connect(1).ask(ClientCommand.TRANSFER_LEADER, new Payload().u64(group).u64(group + 1));
        cluster.run(200);
      }
      assertEquals(group + 1, cluster.elect(group).node);
    }
    cluster.run(2_000);
    connect(2).write(data, "old");
  }

  @AfterEach
  void nothingStaysReserved() {
    for (MiniServer server : cluster.servers) {
      server.kernel.audit();
      assertEquals(0, server.kernel.reservations());
    }
  }

  private MiniClient connect(int node) {
    return MiniClient.ordered(cluster, cluster.server(node), 1_000 + ++connections);
  }

  private static void put(MiniClient client, String key, String value) {
    client.send(ClientCommand.PUT, IN_ORDER, new Payload().string(key).string(value));
  }

  private static void get(MiniClient client, String key) {
    client.send(ClientCommand.GET, IN_ORDER, new Payload().string(key));
  }

  private String read(String key) {
    MiniClient reader = connect(3);
    reader.get(key);
    return reader.text();
  }

  /** Sends a window whose flag arrives, while its data is on the way until {@link #deliver}. */
  private MiniClient sendWithoutData() {
    cluster.fate =
        (_, receiver, frame) -> {
          boolean isLate =
              receiver == 2
                  && PeerFrame.kind(frame, 0) == PeerFrame.FORWARD
                  && Forward.stream(frame, PeerFrame.HEADER_BYTES) < 0;
          return isLate && withheld.add(frame) ? 0 : 1;
        };
    MiniClient writer = connect(1);
    put(writer, data, "new");
    put(writer, flag, "set");
    get(writer, data);
    cluster.run(20);
    assertEquals("set", read(flag));
    assertEquals(2, cluster.server(2).kernel.reservations());
    return writer;
  }

  private void deliver() {
    cluster.healAll();
    withheld.forEach(frame -> cluster.carry(1, 2, frame));
  }

  private void deliverAndExpectSuccess(MiniClient writer) {
    deliver();
    assertEquals(List.of("OK", "OK", "new"), List.of(writer.text(), writer.text(), writer.text()));
  }

  @Test
  void aDeepPipelineTakesFewRoundTrips() {
    cluster.delayMillis = 10;
    MiniClient client = connect(1);
    long began = cluster.now;
    for (int i = 0; i < 20; i++) {
      put(client, data, "v" + i);
      put(client, flag, "v" + i);
      get(client, data);
    }
    for (int i = 0; i < 20; i++) {
      assertEquals(
          List.of("OK", "OK", "v" + i), List.of(client.text(), client.text(), client.text()));
    }
    assertTrue(cluster.now - began < 100 * MiniCluster.MILLI);
  }

  @Test
  void whoeverHasSeenTheFlagWaitsForTheData() {
    MiniClient writer = sendWithoutData();
    MiniClient atLeader = connect(2);
    MiniClient atReplica = connect(3);
    MiniClient across = connect(3);
    MiniClient pipelined = connect(3);
    atLeader.get(data);
    atReplica.send(ClientCommand.GET, ClientFrame.FLAG_REPLICA, new Payload().string(data));
    MiniTransaction.send(across, "GET " + data + "; GET " + flag);
    get(pipelined, data);
    get(pipelined, data);
    get(pipelined, data);
    cluster.run(50);
    deliverAndExpectSuccess(writer);
    assertEquals("new", atLeader.text());
    assertEquals("new", atReplica.text());
    assertTrue(MiniTransaction.answer(across).contains("new"));
    assertEquals("new", pipelined.text());
    cluster.run(20);
  }

  @Test
  void otherKeysDoNotWait() {
    MiniClient writer = sendWithoutData();
    connect(2).write(cluster.keyOf(1, "other"), "v");
    deliverAndExpectSuccess(writer);
  }

  @Test
  void aRequestWhoseReservationHasLapsedFails() {
    MiniClient writer = sendWithoutData();
    assertEquals("old", read(data));
    deliver();
    assertBegins("BUSY: ", writer.text());
    assertEquals("old", read(data));
  }

  @Test
  void aReservationThatDelaysNobodyDoesNotLapse() {
    MiniClient writer = sendWithoutData();
    cluster.run(1_500);
    deliverAndExpectSuccess(writer);
  }

  @Test
  void theReservationsOfADeadNodeEnd() {
    sendWithoutData();
    cluster.kill(cluster.server(1));
    cluster.run(3_000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLeadershipTransferWaitsForReservedRequests(boolean stops) {
    MiniClient writer = sendWithoutData();
    if (stops) {
      cluster.server(2).kernel.admin(cluster.now, AdminOrder.DRAIN);
    } else {
      connect(2).send(ClientCommand.TRANSFER_LEADER, new Payload().u64(1).u64(3));
    }
    cluster.run(300);
    assertEquals(2, cluster.elect(1).node);
    deliverAndExpectSuccess(writer);
    cluster.run(100);
    assertTrue(cluster.elect(1).node != 2);
  }

  @Test
  void aBackupCutsNoWindow() {
    MiniClient writer = sendWithoutData();
    MiniClient backup = connect(2);
    backup.send(ClientCommand.PAUSE_WRITES, new Payload().u64(1_000));
    List<LeaderPosition> rows =
        LeaderPosition.decode(backup.frame().position(ClientFrame.HEADER_BYTES));
    assertEquals(LeaderPosition.BUSY, rows.getFirst().lastWriteIndex());
    long began = cluster.now;
    deliverAndExpectSuccess(writer);
    assertTrue(cluster.now - began < 100 * MiniCluster.MILLI, "the window passes the pause");
  }

  @Test
  void aKeyThatATransactionLocksIsNotReserved() {
    assertEquals(
        "OK", new MiniOperator(cluster).ask(1, new MapChange.EnableCrossPartitionTransactions()));
    cluster.run(100);
    cluster.holdDisks(true);
    MiniTransaction.send(connect(3), "PUT " + flag + " t; PUT " + data + " t");
    cluster.run(10);
    MiniClient writer = connect(1);
    put(writer, data, "new");
    put(writer, cluster.keyOf(2, "other"), "set");
    get(writer, data);
    cluster.run(20);
    assertEquals(0, cluster.server(2).kernel.reservations());
    cluster.holdDisks(false);
    deliverAndExpectSuccess(writer);
  }

  @Test
  void aReservedRequestFailsIfItsOwnNodeWinsTheGroup() {
    MiniClient writer = connect(1);
    put(writer, data, "new");
    put(writer, flag, "set");
    get(writer, data);
    cluster.step();
    cluster.server(1).kernel.sendSpace(cluster.now, 2, -MiniCluster.CREDIT); // the link is full
    cluster.run(20);
    assertEquals("set", read(flag));

    cluster.fate =
        (sender, _, frame) -> sender == 3 && PeerFrame.kind(frame, 0) == PeerFrame.PRE_VOTE ? 0 : 1;
    cluster.kill(cluster.server(2));
    assertEquals(1, cluster.electAnother(1, cluster.server(2)).node);
    assertBegins("BUSY: ", writer.text());
    assertEquals("old", read(data));
    cluster.restart(cluster.server(2));
  }

  @Test
  void pipelinesBehindAMissingLeaderLeaveCapacityForOthers() {
    MiniServer origin = cluster.server(1);
    cluster.isolate(origin);
    cluster.run(500);
    for (int i = 0;
        i <= origin.config.limits().pendingBytes() / origin.config.limits().connectionBytes();
        i++) {
      MiniClient client = connect(1);
      put(client, flag, "waits for a leader");
      while (origin.kernel.takesRequest(1_000 + connections, Integer.MAX_VALUE)) {
        put(client, data, "v".repeat(1_000));
      }
    }
    connect(1);
    assertTrue(origin.kernel.takesRequest(1_000 + connections, Integer.MAX_VALUE));
  }

  @Test
  void aSilentLeaderCancelsAWindow() {
    cluster.fate =
        (sender, _, frame) ->
            sender == 3 && PeerFrame.kind(frame, 0) == PeerFrame.FORWARD_ANSWER ? 0 : 1;
    MiniClient client = connect(1);
    put(client, data, "new");
    put(client, flag, "set");
    get(client, data);
    assertEquals("OK", client.text());
    assertEquals(0, cluster.server(2).kernel.reservations());
    assertBegins("UNKNOWN: ", client.text());
    assertEquals("new", client.text());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void readsThatFillTheWayBackPrecedeALaterWriteOfTheirGroup(int groups) {
    cluster = new MiniCluster(3, groups);
    cluster.electAll();
    cluster.run(4_000);
    int leader = cluster.elect(1).node;
    String large = "v".repeat(8_000);
    String done = cluster.keyOf(1, "done");
    connect(leader).write(data, large);
    MiniClient reader = connect(cluster.follower(1).node);
    for (int i = 0; i < 60; i++) {
      get(reader, data);
    }
    put(reader, done, "yes");
    cluster.await(() -> read(done).equals("yes"), "the write");
    connect(leader).write(data, "later");
    for (int i = 0; i < 60; i++) {
      assertEquals("", reader.text().replace(large, ""), "answer " + i);
    }
  }

  private MiniServer electOnePartition() {
    cluster = new MiniCluster(3, 1);
    cluster.electAll();
    cluster.run(4_000);
    return cluster.elect(1);
  }

  @Test
  void withOnePartitionEachRequestTakesOneFrameEachWay() {
    electOnePartition();
    List<Integer> kinds = new ArrayList<>();
    cluster.fate =
        (_, _, frame) -> {
          int kind = PeerFrame.kind(frame, 0);
          if (kind == PeerFrame.FORWARD || kind == PeerFrame.FORWARD_ANSWER) {
            kinds.add(kind);
          }
          return 1;
        };
    MiniClient client = connect(cluster.follower(1).node);
    get(client, data);
    get(client, flag);
    put(client, data, "new");
    get(client, data);
    assertEquals(
        List.of("NOT_FOUND", "NOT_FOUND", "OK", "new"),
        List.of(client.text(), client.text(), client.text(), client.text()));
    assertEquals(8, kinds.size());
    assertEquals(4, kinds.indexOf(PeerFrame.FORWARD_ANSWER));
  }

  @Test
  void streamedReadsMayTakeLongWhileTheirAnswersFlowAndDelayNoOtherClient() {
    String large = "v".repeat(8_000);
    connect(electOnePartition().node).write(data, large);
    int origin = cluster.follower(1).node;
    cluster.delayMillis = 20;
    MiniClient reader = connect(origin);
    long began = cluster.now;
    for (int i = 0; i < 400; i++) {
      get(reader, data);
    }
    connect(origin).write(flag, "set");
    assertTrue(cluster.now - began < 500 * MiniCluster.MILLI);
    for (int i = 0; i < 400; i++) {
      assertEquals("", reader.text().replace(large, ""), "answer " + i);
    }
    assertTrue(cluster.now - began > Timing.LATE_ANSWER_NANOS, "the reads were slow");
  }

  private MiniClient clientOfABusyLeader() {
    Limits limits = Configs.SMALL.but().pendingBytes(64 << 10).connectionBytes(64 << 10).build();
    cluster = MiniCluster.elected(3, 1, limits);
    cluster.run(4_000);
    MiniServer leader = cluster.elect(1);
    int origin = cluster.follower(1).node;
    cluster.holdDisks(true);
    MiniClient filler = connect(6 - origin - leader.node);
    for (int bytes = 4_096; bytes >= 1; bytes /= 16) {
      for (int i = 0; i < 32; i++) {
        filler.put("k", "v".repeat(bytes));
      }
    }
    cluster.run(5);
    return connect(origin);
  }

  @Test
  void aStreamedReadIsNotRepeatedBehindALaterOneThatWasRefusedFirst() {
    MiniClient client = clientOfABusyLeader();
    List<Runnable> late = new ArrayList<>();
    cluster.fate =
        (sender, receiver, frame) -> {
          if (PeerFrame.kind(frame, 0) != PeerFrame.FORWARD_ANSWER) {
            return 1;
          }
          late.add(() -> cluster.carry(sender, receiver, frame));
          return 0;
        };
    get(client, "k".repeat(1_000));
    cluster.run(5);
    cluster.healAll();
    get(client, "k".repeat(1_000));
    cluster.run(5);
    late.forEach(Runnable::run);
    cluster.run(5);
    cluster.holdDisks(false);
    assertBegins("BUSY: ", client.text());
    assertEquals("NOT_FOUND", client.text());
  }

  @Test
  void onlyTheLastStreamedReadIsRepeatedAfterBusy() {
    MiniClient client = clientOfABusyLeader();
    String key = "k".repeat(1_000);
    get(client, key);
    get(client, key);
    assertBegins("BUSY: ", client.text());
    cluster.run(5);
    client.send(ClientCommand.PUT, IN_ORDER, new Payload().string(key).string("later"));
    cluster.run(5);
    cluster.holdDisks(false);
    assertEquals(List.of("NOT_FOUND", "OK"), List.of(client.text(), client.text()));
  }

  @Test
  void streamedRequestsSurviveALeadershipTransfer() {
    MiniServer leader = electOnePartition();
    int origin = cluster.follower(1).node;
    MiniClient client = connect(origin);
    connect(leader.node)
        .send(ClientCommand.TRANSFER_LEADER, new Payload().u64(1).u64(6 - origin - leader.node));
    for (int i = 0; i < 20; i++) {
      put(client, data, "v" + i);
      get(client, data);
      cluster.step();
    }
    for (int i = 0; i < 20; i++) {
      assertEquals(List.of("OK", "v" + i), List.of(client.text(), client.text()));
    }
    assertEquals(6 - origin - leader.node, cluster.elect(1).node);
  }

  @Test
  void groupsWithoutLeadersShareOneWait() {
    cluster.isolate(cluster.server(1));
    cluster.run(500);
    MiniClient client = connect(1);
    put(client, data, "new");
    put(client, flag, "set");
    cluster.run(2_000);
    assertFalse(client.hasAnswer());
    assertBegins("NO_LEADER: ", client.text());
    cluster.run(2);
    assertTrue(client.hasAnswer());
    assertBegins("NO_LEADER: ", client.text());
  }

  @Test
  void atLevel4ARequestWaitsForTheAnswerBeforeIt() {
    cluster = RollingUpgradeTest.released(3, 2);
    cluster.electAll();
    cluster.run(1_000);
    MiniClient client = connect(cluster.follower(1).node);
    cluster.holdDisks(true);
    for (int i = 0; i < 4; i++) {
      put(client, i % 2 == 0 ? data : flag, "new");
    }
    cluster.run(20);
    assertEquals(0, cluster.elect(1).kernel.reservations());
    MiniClient reader = connect(cluster.elect(2).node);
    reader.get(flag);
    cluster.holdDisks(false);
    assertEquals("NOT_FOUND", reader.text());
    for (int i = 0; i < 4; i++) {
      assertEquals("OK", client.text());
    }
  }
}
