package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.superblock.Superblock;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A restored directory has no log that would tell of a snapshot which has lost its header. */
@Tag("full")
final class RestoredDirectoryTest {

  private static final int FLAGS_OF_LEVELS = 16 | 256 | 32_768;
  private static final FileId SNAPSHOT = SnapshotFiles.file(1, 0);
  private static final SnapshotHeader HEADER = SnapshotHeader.empty(1, 9, 4).restored();
  private static final List<Superblock.HardState> ROWS = List.of(new Superblock.HardState(1, 4, 0));

  /** Server 1 has zeros in place of its snapshot. */
  private static MiniCluster restored(int size) {
    MiniCluster cluster = new MiniCluster(size, 1);
    for (MiniServer server : cluster.servers) {
      cluster.kill(server);
      install(server, Superblock.restored(server.config.cluster(), server.node, 1, ROWS));
    }
    for (MiniServer server : cluster.servers) {
      server.isDead = false;
      server.boot();
    }
    cluster.connectAll();
    return cluster;
  }

  private static void install(MiniServer server, Superblock first) {
    ByteBuffer superblock = ByteBuffer.allocate(Superblock.FILE_BYTES);
    first.encode(superblock, (int) Superblock.slotOffset(1));
    first.withSequence(2).encode(superblock, (int) Superblock.slotOffset(2));
    ByteBuffer snapshot = ByteBuffer.allocate((int) SnapshotFiles.newFileBytes(0));
    if (server.node != 1) {
      HEADER.encodeSector(snapshot, 0);
      Sectors.ofLog(server.config.cluster(), server.node)
          .stamp(SNAPSHOT, 0, snapshot, 0, Sectors.BLOCK_BYTES, 1, 0);
    }
    server.files.clear();
    server.files.put(Superblock.FILE, superblock.array());
    server.files.put(SNAPSHOT, snapshot.array());
  }

  @Test
  void aSingleNodeNamesTheLossAtEachStartAndServesNoEmptyGroup() {
    MiniCluster cluster = restored(1);
    MiniServer server = cluster.server(1);
    for (int start = 1; start <= 2; start++) {
      cluster.run(300);
      assertNull(cluster.leader(1));
      assertEquals(start, server.traced("DAMAGE_FOUND 1"));
      cluster.restart(server);
    }
    assertEquals(0, server.traced("DAMAGE_FOUND " + Config.LOCAL_GROUP));
  }

  @Test
  void peersGiveTheSnapshotBack() {
    MiniCluster cluster = restored(3);
    MiniServer server = cluster.server(1);
    cluster.await(() -> server.traced("DAMAGE_REPAIRED 1") == 1, "the repair");
    new MiniOperator(cluster).client(cluster.elect(1).node).write("k", "v");
    cluster.restart(server);
    cluster.assertEqualReplicas(1);
    assertEquals(1, server.traced("DAMAGE_FOUND"));
    cluster.assertNobodyHalted();
  }

  @Test
  void aDirectoryThatWasRestoredAtLevel0IsRefused() {
    MiniCluster cluster = new MiniCluster(1, 1);
    MiniServer server = cluster.server(1);
    Superblock formatted = Superblock.formatted(server.config.cluster(), 1, 1);
    install(server, formatted.without(FLAGS_OF_LEVELS).withHardStates(ROWS));
    server.boot();
    cluster.run(50);
    assertTrue(server.halted.contains("restore its directory again"), server.halted);
  }
}
