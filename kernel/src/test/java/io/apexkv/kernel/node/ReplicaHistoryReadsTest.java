package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniHistory.changes;
import static io.apexkv.kernel.node.MiniHistory.put;
import static io.apexkv.kernel.node.MiniHistory.range;
import static io.apexkv.kernel.node.MiniHistory.transact;
import static io.apexkv.kernel.node.MiniHistory.when;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Linearizable reads of a history keyspace at a follower. */
final class ReplicaHistoryReadsTest {

  private static final String READ = range("a", "", 0, 0);

  private final MiniCluster cluster = new MiniCluster(3, 1);
  private final MiniHistory history = new MiniHistory(cluster, 0);
  private MiniServer follower = cluster.follower(1);
  private MiniClient reader = new MiniClient(cluster, follower, 1);

  @BeforeEach
  void theClusterHasItsLevel() {
    cluster.run(500);
  }

  private void send(String clause) {
    reader.send(
        MiniHistory.command(clause),
        ClientFrame.FLAG_REPLICA | ClientFrame.FLAG_REDIRECT,
        history.payload(new Payload(), clause));
  }

  private long revision() {
    ByteBuffer answer = reader.frame();
    int code = ClientFrame.command(answer, 0);
    assertTrue(code == ClientAnswer.ROWS || code == ClientAnswer.RESULTS, MiniClient.text(answer));
    return answer.getLong(ClientFrame.HEADER_BYTES + RevisionAnswer.REVISION_AT);
  }

  private void assertRedirected() {
    assertEquals(ClientAnswer.REDIRECT, ClientFrame.command(reader.frame(), 0));
  }

  @Test
  void rangesAndTransactionsSeeTheLastWriteButLeasesNeedTheLeader() {
    for (String read : new String[] {READ, transact(when("", "", ""))}) {
      long written = history.write(put("a", "", 0));
      send(read);
      assertEquals(written, revision());
    }
    send(MiniHistory.clause(RevisionClause.LEASES, 0, 0));
    assertRedirected();
  }

  @Test
  void aWatchGetsItsChangeWithoutAHeartbeat() {
    for (int next = 2; next < 7; next++) {
      send(changes("a", next, 1000));
      cluster.run(7);
      assertFalse(reader.hasAnswer());
      history.write(put("a", "", 0));
      cluster.run(2);
      assertTrue(reader.hasAnswer());
      assertEquals(next, revision());
    }
  }

  @Test
  void aLaggingReplicaDelaysOnlyItsFirstRead() {
    cluster.fate =
        (_, to, frame) ->
            to == follower.node && PeerFrame.kind(frame, 0) == PeerFrame.APPEND ? 0 : 1;
    long written = history.write(put("a", "", 0));
    send(READ);
    assertRedirected();
    send(READ);
    cluster.step();
    assertTrue(reader.hasAnswer());
    assertRedirected();
    cluster.healAll();
    cluster.assertEqualReplicas(1);
    send(READ);
    assertEquals(written, revision());
  }

  /**
   * Fills the keyspace under a leader that needs many flushes to delete it. Returns the revision.
   */
  private long fillUnderSlowLeader(int keys) {
    MiniServer slow = cluster.elect(1);
    slow.config = slow.config.with(Knobs.DEFAULT.with(Knob.APPLY_BYTES, 512));
    do {
      cluster.restart(cluster.elect(1));
    } while (cluster.elect(1) != slow);
    history.connect(slow);
    follower = cluster.follower(1);
    reader = new MiniClient(cluster, follower, 2);
    long before = 0;
    for (int i = 0; i < keys; i++) {
      before = history.write(put("k".repeat(500) + i, "", 0));
    }
    return before;
  }

  @Test
  void aLongDeletionDelaysNoStaleReadAndOnlyTheFirstReadOfAFollower() {
    long before = fillUnderSlowLeader(800);
    history.send(transact(MiniHistory.delete("", MiniHistory.ENDLESS)));
    cluster.run(10);
    send(READ);
    assertRedirected();
    send(READ);
    cluster.step();
    assertTrue(reader.hasAnswer());
    assertRedirected();
    reader = new MiniClient(cluster, cluster.elect(1), 3);
    reader.send(
        MiniHistory.command(READ),
        ClientFrame.FLAG_STALE | ClientFrame.FLAG_REDIRECT,
        history.payload(new Payload(), READ));
    assertEquals(before, revision());
    assertFalse(history.client.hasAnswer(), "the deletion continues");
  }

  @Test
  void noFollowerFinishesALongDeletionWhileTheLeaderStillReadsBeforeIt() {
    long before = fillUnderSlowLeader(100);
    MiniServer slow = cluster.elect(1);
    send(changes("k".repeat(500) + 0, before + 1, 1000));
    cluster.run(10);
    history.send(transact(MiniHistory.delete("", MiniHistory.ENDLESS)));
    history.connect(slow);
    int oldReads = 0;
    for (; !reader.hasAnswer(); cluster.step()) {
      oldReads += history.ok(READ).revision() == before ? 1 : 0;
    }
    assertEquals(before + 1, revision());
    assertEquals(before + 1, history.ok(READ).revision());
    assertTrue(oldReads > 5, "only " + oldReads + " reads have passed the deletion");
  }

  @Test
  void aClusterAtLevelFourReadsAtItsLeader() {
    MiniCluster old = RollingUpgradeTest.released(3, 1);
    MiniHistory past = new MiniHistory(old, 0);
    old.assertEqualReplicas(1);
    reader = new MiniClient(old, old.follower(1), 1);
    reader.send(
        MiniHistory.command(READ),
        ClientFrame.FLAG_REPLICA | ClientFrame.FLAG_REDIRECT,
        past.payload(new Payload(), READ));
    assertRedirected();
  }
}
