package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Role;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.PeerFrame;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Replicas whose snapshots are damaged get their state back, or stop alone. */
@Tag("full")
final class LostStateTest {

  static final Limits LIMITS =
      Configs.SMALL.but().walSegmentBytes(64 << 10).keptLogBytes(64 << 10).build();

  private static MiniCluster cluster(int size, int groups, Limits limits) {
    MiniCluster cluster = new MiniCluster(size, groups, limits);
    cluster.electAll();
    return cluster;
  }

  private static void write(MiniCluster cluster, int group, int entries) {
    MiniServer leader = Objects.requireNonNull(cluster.leader(group));
    MiniClient client = MiniClient.ordered(cluster, leader, cluster.now);
    for (int i = 0; i < entries; i++) {
      client.write(cluster.keyOf(group, "k" + i % 20 + "-"), i + "v".repeat(4_000));
    }
  }

  static void save(MiniCluster cluster, MiniServer server, long group) {
    long applied = server.kernel.view(group).appliedIndex();
    server.kernel.stateRepair().cover(DamagedPart.STATE, group, applied);
    cluster.await(() -> server.traced("SNAPSHOT_WRITTEN " + group + " " + applied) > 0, "saved");
  }

  /** Three nodes, whose logs have forgotten all that their older snapshots of group 1 cover. */
  private static MiniCluster forgetful(int groups) {
    MiniCluster cluster = cluster(3, groups, LIMITS);
    write(cluster, 1, 50);
    cluster.run(100);
    for (MiniServer server : cluster.servers) {
      save(cluster, server, 1);
      cluster.restart(server); // the superblock forgets the segments too
    }
    cluster.electAll();
    cluster.assertEqualReplicas(1);
    return cluster;
  }

  private static void awaitHealed(MiniCluster cluster) {
    for (MiniServer server : cluster.servers) {
      cluster.await(() -> !server.kernel.view(1).isLoading(), "a state on " + server.node);
      cluster.await(() -> server.kernel.repairs().isHealthy(), "no damage on " + server.node);
    }
    cluster.assertEqualReplicas(1);
    cluster.assertNobodyHalted();
  }

  private static void removeOlder(MiniServer server, long group) {
    server.files.remove(server.kernel.snapshots().files().next(group));
  }

  @Test
  void aDamagedSnapshotIsFetchedAndTheLogStays() {
    MiniCluster cluster = forgetful(1);
    MiniServer damaged = cluster.follower(1);
    for (SnapshotHarm harm : SnapshotHarm.values()) {
      damaged.traces.clear();
      removeOlder(damaged, 1);
      harm.strike(damaged, 1);
      cluster.restart(damaged);
      awaitHealed(cluster);
      assertEquals(1, damaged.traced("SNAPSHOT_FETCHED 1"), harm.name());
      assertEquals(1, damaged.traced("DAMAGE_REPAIRED 1"), harm.name());
      assertEquals(0, damaged.traced("LOG_GIVEN_UP"), harm.name());
    }
    cluster.restart(damaged);
    awaitHealed(cluster);
    assertEquals(1, damaged.traced("DAMAGE_FOUND"));
  }

  @Test
  void anOlderSnapshotThatLooksTheNewestIsNotLoadedAcrossACrashInTheFetch() {
    MiniCluster cluster = forgetful(1);
    MiniServer damaged = cluster.follower(1);
    FileId older = damaged.kernel.snapshots().files().newestFile(1);
    byte[] outdated = Objects.requireNonNull(damaged.files.get(older)).clone();
    write(cluster, 1, 60);
    cluster.run(100);
    damaged.files.remove(SnapshotFiles.file(1, 0));
    damaged.files.remove(SnapshotFiles.file(1, 1));
    damaged.files.put(older, outdated);
    int[] pieces = new int[1];
    cluster.fate =
        (from, to, frame) -> PeerFrame.kind(frame, 0) == PeerFrame.PIECE && ++pieces[0] > 3 ? 0 : 1;
    cluster.restart(damaged);
    cluster.await(() -> pieces[0] > 3, "a part of a snapshot");
    cluster.run(10);
    assertEquals(0, damaged.kernel.view(1).appliedIndex());
    cluster.healAll();
    cluster.restart(damaged);
    awaitHealed(cluster);
    assertEquals(2, damaged.traced("DAMAGE_FOUND 1"));
  }

  @ParameterizedTest
  @EnumSource(names = {"FLIPPED", "HEADER_FLIPPED", "TRUNCATED"})
  void theOnlyVoterUsesItsOlderSnapshotOrItsWholeLog(SnapshotHarm harm) {
    MiniCluster cluster = MiniCluster.elected(1, 1, Configs.SMALL);
    MiniServer server = cluster.server(1);
    for (int snapshots = 1; snapshots <= 2; snapshots++) {
      for (int i = 0; i < snapshots; i++) {
        write(cluster, 1, 2);
        save(cluster, server, 1);
      }
      long digest = server.digest(1);
      FileId file = harm.strike(server, 1);
      cluster.restart(server);
      cluster.elect(1);
      awaitHealed(cluster);
      assertEquals(digest, server.digest(1));
      assertEquals(snapshots - 1, server.traced("SNAPSHOT_LOADED 1"));
      assertFalse(server.files.containsKey(file));
    }
  }

  /** The damaged two vote by their logs, so the third cannot win. Nor can it know what to apply. */
  @Test
  void aReplicaThatCannotLeadGivesItsStateToThoseWithLongerLogs() {
    MiniCluster cluster = forgetful(1);
    MiniServer healthy = cluster.follower(1);
    healthy.snapshotsHeld = true;
    write(cluster, 1, 60);
    cluster.run(50);
    cluster.kill(healthy);
    write(cluster, 1, 1);
    long digest = Objects.requireNonNull(cluster.leader(1)).digest(1);
    healthy.snapshotsHeld = false;
    for (MiniServer server : cluster.servers) {
      if (server != healthy) {
        SnapshotHarm.FLIPPED.strike(server, 1);
        removeOlder(server, 1);
        cluster.restart(server);
      }
    }
    cluster.restart(healthy);
    awaitHealed(cluster);
    assertEquals(digest, healthy.digest(1));
  }

  @Test
  void withoutAHealthyReplicaTheGroupStopsAndOthersGoOn() {
    MiniCluster cluster = forgetful(2);
    MiniServer first = cluster.server(1);
    FileId file = first.kernel.snapshots().files().newestFile(1);
    for (MiniServer server : cluster.servers) {
      cluster.kill(server);
      SnapshotHarm.FLIPPED.strike(server, 1);
      removeOlder(server, 1);
    }
    byte[] damaged = first.copyOfFiles().get(file);
    List.of(cluster.servers).forEach(cluster::restart);
    cluster.await(() -> first.traced("REPAIR_STUCK 1") == 1, "the damage is named");
    assertNull(cluster.leader(1));
    assertArrayEquals(damaged, first.files.get(file));
    write(cluster, 2, 3);
    cluster.assertNobodyHalted();
  }

  @Test
  void aLeaderThatLosesItsStateStepsDownAndItsSuccessorSavesOneForIt() {
    MiniCluster cluster = forgetful(1);
    write(cluster, 1, 1);
    MiniServer leader = cluster.elect(1);
    GroupView view = leader.kernel.view(1);
    long applied = view.appliedIndex();
    leader.kernel.stateRepair().discardState(DamagedPart.STATE, 1, applied);
    assertNotEquals(Role.LEADER, view.role());
    awaitHealed(cluster);
    assertEquals(1, leader.traced("SNAPSHOT_FETCHED 1"));
    assertTrue(view.firstIndex() > applied, "the log has forgotten the damaged entries");
  }

  @Test
  void aBackupThatMeetsDamageGetsASnapshotThatIsSavedAnew() {
    MiniCluster cluster = MiniCluster.elected(1, 1, Configs.SMALL);
    MiniServer server = cluster.server(1);
    write(cluster, 1, 2);
    save(cluster, server, 1);
    FileId file = SnapshotHarm.FLIPPED.strike(server, 1);
    assertEquals(ClientAnswer.NOT_FOUND, fetchAll(cluster, server));
    awaitHealed(cluster);
    assertEquals(ClientAnswer.PIECE, fetchAll(cluster, server));
    assertFalse(server.files.containsKey(file));
  }

  /** Asks for all of the newest snapshot; returns the kind of the answer. */
  private static int fetchAll(MiniCluster cluster, MiniServer server) {
    MiniClient client = new MiniClient(cluster, server, cluster.now);
    long sequence = server.kernel.snapshots().files().newestSequence(1);
    client.send(
        ClientCommand.FETCH_SNAPSHOT,
        new MiniClient.Payload().u64(1).u64(sequence).u64(0).u64(1 << 20));
    return ClientFrame.command(client.frame(), 0);
  }

  @Test
  void theMapAndTheConfigurationComeBackWithThePeersSnapshot() {
    MiniCluster cluster = cluster(2, 1, LIMITS);
    MiniOperator operator = new MiniOperator(cluster);
    MiniServer joined = operator.join(1);
    operator.settle(1);
    write(cluster, 1, 60);
    cluster.run(100);
    cluster.restart(joined);
    GroupView before = joined.kernel.view(0);
    Configuration configuration = before.configuration();
    assertTrue(configuration.index() > 0 && configuration.index() < before.firstIndex());
    SnapshotHarm.HEADER_ZEROED.strike(joined, 0);
    removeOlder(joined, 0);
    cluster.restart(joined);
    assertTrue(joined.kernel.view(0).isStateLost());
    cluster.await(() -> joined.kernel.map().equals(operator.map(1)), "the map");
    assertEquals(configuration, joined.kernel.view(0).configuration());
    cluster.assertNobodyHalted();
  }
}
