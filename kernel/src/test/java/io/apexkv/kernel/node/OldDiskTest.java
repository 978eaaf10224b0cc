package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.FileId;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Disks that went back in time, or lost the end of their log. */
class OldDiskTest {

  private final MiniCluster cluster = new MiniCluster(3, 1);
  private final MiniServer leader = cluster.elect(1);
  private final MiniServer other = cluster.follower(1);

  /** The server's next process finds other files, and has luck of its own. */
  private void restartWith(MiniServer server, Map<FileId, byte[]> files) {
    server.files.clear();
    server.files.putAll(files);
    server.seed++;
    cluster.restart(server);
  }

  private void put(String value) {
    new MiniClient(cluster, cluster.elect(1), 1).write("k", value);
  }

  @Test
  void aNodeWithAnOlderCopyOfItsDiskIsRefusedAndHalts() {
    Map<FileId, byte[]> old = other.copyOfFiles();
    cluster.restart(other);
    cluster.restart(other);
    put("v");
    restartWith(other, old);
    cluster.await(() -> !other.halted.isEmpty(), "it halts");
    String expected =
        "DAMAGE: node %d runs on an older copy of its data directory: node %d has heard its boot"
            + " 3, but this is its boot 2. Leave this node down";
    assertTrue(other.halted.startsWith(expected.formatted(other.node, 1)), other.halted);
    assertEquals(1, leader.traced("PEER_OUTDATED 0 " + other.node + " 2"));

    other.halted = "";
    other.boot();
    cluster.await(() -> !other.halted.isEmpty(), "it does not begin again with a higher number");
    expected =
        "DAMAGE: this data directory is an older copy: another node refused it in boot 2; nothing";
    assertTrue(other.halted.startsWith(expected), other.halted);
  }

  @Test
  void aCopyWhoseBootHasTheSameNumberIsToldApart() {
    Map<FileId, byte[]> old = other.copyOfFiles();
    cluster.restart(other);
    put("v");
    restartWith(other, old);
    cluster.await(() -> !other.halted.isEmpty(), "it halts");
    assertTrue(other.halted.contains(" has heard its boot 2, but"), other.halted);
    assertTrue(other.halted.contains(" this copy had another boot 2. "), other.halted);
  }

  @Test
  void aCopyThatWasMadeWhileTheNodeRanIsRefusedEvenIfItLacksOneBatch() {
    put("before");
    cluster.run(5);
    Map<FileId, byte[]> old = other.copyOfFiles();
    put("after");
    cluster.run(5);
    restartWith(other, old);
    cluster.await(() -> !other.halted.isEmpty(), "it halts");
    assertTrue(other.halted.contains(" has heard that its log had "), other.halted);
  }

  @Test
  void allNodesRememberALogPositionOnDiskAndStillWelcomeTheRightDisk() {
    Map<FileId, byte[]> old = other.copyOfFiles();
    put("v");
    cluster.run(12_000);
    Map<FileId, byte[]> right = other.copyOfFiles();
    cluster.fate = (sender, receiver, frame) -> 0;
    for (MiniServer server : cluster.servers) {
      restartWith(server, server == other ? old : server.copyOfFiles());
    }
    cluster.isolate(leader);
    cluster.await(() -> !other.halted.isEmpty(), "the other follower refuses it");

    other.halted = "";
    restartWith(other, right);
    cluster.fate = (sender, receiver, frame) -> 1;
    put("w");
    cluster.run(100);
    assertEquals("", other.halted);
    cluster.assertEqualReplicas(1);
  }

  @Test
  void whatAnOldDiskAcknowledgesDoesNotCount() {
    Map<FileId, byte[]> old = other.copyOfFiles();
    cluster.restart(other);
    cluster.run(50);
    cluster.fate =
        (sender, receiver, frame) -> sender == other.node || receiver == other.node ? 1 : 0;
    MiniClient client = new MiniClient(cluster, leader, 1);
    restartWith(other, old);
    client.put("k", "v");
    cluster.run(100);
    assertFalse(client.hasAnswer(), "besides the leader's only the old disk can have it");
  }

  @Test
  void aCopyThatOnePeerHasAcceptedHaltsWhenItMeetsOneThatKnowsBetter() {
    MiniServer ignorant = cluster.server(6 - leader.node - other.node);
    Map<FileId, byte[]> old = other.copyOfFiles();
    cluster.kill(ignorant);
    cluster.restart(other);
    cluster.run(50);
    cluster.kill(leader);
    restartWith(other, old);
    cluster.restart(ignorant);
    cluster.run(1_000);
    assertEquals("", other.halted);
    cluster.restart(leader);
    cluster.await(() -> !other.halted.isEmpty(), "it halts");
  }

  @Test
  void aNodeRemembersWhatItHeardOverARestart() {
    Map<FileId, byte[]> old = other.copyOfFiles();
    cluster.restart(other);
    cluster.run(5);
    for (MiniServer server : cluster.servers) {
      if (server != other) {
        cluster.restart(server);
      }
    }
    restartWith(other, old);
    cluster.await(() -> !other.halted.isEmpty(), "it halts");
  }

  @Test
  void whoeverConnectsAgainInTheSameBootIsWelcome() {
    for (int i = 0; i < 3; i++) {
      cluster.disconnect(leader.node, other.node);
      cluster.connect(leader.node, other.node);
      cluster.run(5);
    }
    put("v");
    cluster.assertEqualReplicas(1);
    assertEquals(0, leader.traced("PEER_OUTDATED"));
  }

  @Test
  void afterACleanStopAMissingEndOfTheLogIsNoticed() {
    FileId log = new FileId(FileId.Kind.WAL, 1);
    byte[] before = other.copyOfFiles().get(log);
    put("v");
    cluster.run(5);
    other.kernel.admin(cluster.now, AdminOrder.DRAIN);
    cluster.await(() -> other.traced("DRAINED") == 1, "it has ended its log");
    other.files.put(log, before);
    cluster.restart(other);
    cluster.await(() -> other.traced("DAMAGE_REPAIRED") > 0, "its peers repair it");
    assertTrue(other.traced("DAMAGE_FOUND") > 0 && other.traced("IN_DOUBT 1") > 0);
    cluster.assertEqualReplicas(1);
    cluster.assertNobodyHalted();
  }
}
