package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.store.ForwardingEngine;
import io.apexkv.kernel.store.superblock.Superblock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node fits its disk, and deleting keys ends a full one. */
@Tag("full")
final class SmallDiskTest {
  private static final int SEGMENT_BYTES = Configs.SMALL.walSegmentBytes();
  private static final int DISK_BYTES = 3 << 20;
  private static final String VALUE = "v".repeat(8_000);
  private static final String FULL = "LOG_FULL: the disk";
  private static final Limits LIMITS = Configs.SMALL.but().logBudgetBytes(1L << 30).build();

  private MiniCluster cluster = new MiniCluster(1, 1, LIMITS);
  private final MiniServer only = cluster.server(1);
  private MiniClient client = connect();

  private MiniClient connect() {
    return MiniClient.ordered(cluster, cluster.elect(1), 1);
  }

  private String put(int key) {
    client.put("k" + key, VALUE);
    return client.text();
  }

  private void overwrite(int keys, int times) {
    for (int i = 0; i < times; i++) {
      assertEquals("OK", put(i % keys), this::disk);
    }
  }

  private String disk() {
    StringBuilder files = new StringBuilder();
    only.files.forEach((id, bytes) -> files.append(id.kind() + " " + (bytes.length >> 10) + "K, "));
    return files + "after " + only.traces.reversed().stream().limit(8).toList();
  }

  /** Returns how many keys there are when values are refused. */
  private int fill() {
    int keys = 0;
    String answer = put(keys);
    for (; answer.equals("OK") && keys < 2_000; answer = put(keys)) {
      keys++;
    }
    assertTrue(answer.startsWith(FULL), answer);
    return keys;
  }

  private void delete(int from, int to) {
    for (int key = from; key < to; key++) {
      client.delete("k" + key);
    }
    for (int key = from; key < to; key++) {
      assertEquals("OK", client.text(), "deletion of key " + key);
    }
    cluster.run(1_200);
  }

  @Test
  void theLogGivesWayToTheDataAndDeletionsNeverRunOutOfRoom() {
    only.diskBytes = DISK_BYTES;
    overwrite(5, 300);
    int keys = fill();
    assertTrue(keys * VALUE.length() > DISK_BYTES / 4, keys + " keys");

    cluster.restart(only);
    client = connect();
    for (int i = 0; i < 200; i++) { // three segments
      client.delete("none");
      assertEquals("NOT_FOUND", client.text(), this::disk);
    }
    assertTrue(put(0).startsWith(FULL));
    delete(keys - keys / 4, keys);
    overwrite(keys / 2, 200);
  }

  @Test
  void aBurstOutgrowsTheDiskByNoMoreThanSingleWritesDo() {
    only.diskBytes = DISK_BYTES;
    int keys = fill();
    delete(keys - 40, keys);
    for (int key = keys - 40; key < keys + 60; key++) {
      client.put("k" + key, VALUE);
    }
    int stored = 0;
    for (int i = 0; i < 100; i++) {
      stored += client.text().equals("OK") ? 1 : 0;
    }
    assertTrue(stored > 0 && stored <= 41, stored + " values");
  }

  @Test
  void theDataIsNotMeasuredInEachFlush() {
    int[] looks = new int[1];
    EngineFactory counting =
        (group, slabs, maxValueBytes, seed) ->
            new ForwardingEngine(EngineFactory.MEMORY.create(group, slabs, maxValueBytes, seed)) {
              @Override
              public long bytes() {
                looks[0] += group == 2 ? 1 : 0;
                return super.bytes();
              }
            };
    cluster = new MiniCluster(1, 2, LIMITS, counting);
    cluster.server(1).diskBytes = 100 << 20;
    client = connect();
    long beganNanos = cluster.now;
    looks[0] = 0;
    while (cluster.now < beganNanos + 200 * MiniCluster.MILLI) {
      client.write(cluster.keyOf(1, "k"), "v");
    }
    assertTrue(looks[0] <= 12, looks[0] + " looks in 200 flushes");
  }

  @Test
  void aLeaseIsRenewedWhileValuesAreRefused() {
    only.diskBytes = DISK_BYTES;
    MiniTransaction.run(client, "GRANT l - #9000");
    fill();
    for (int i = 0; i < 100; i++) {
      assertEquals("THEN done", MiniTransaction.run(client, "RENEW l #9000"));
    }
    assertTrue(put(0).startsWith(FULL));
  }

  @Test
  void aSlowLogRecoveryKeepsTheBallast() {
    cluster = new MiniCluster(3, 1, LIMITS);
    MiniServer slow = cluster.server(1);
    slow.diskBytes = 1L << 30;
    client = connect();
    overwrite(400, 400);
    cluster.run(100);
    long ballastBytes = slow.bytesOf(FileId.Kind.BALLAST);
    assertTrue(ballastBytes > 0);

    cluster.kill(slow);
    slow.isDead = false;
    slow.diskHeld = true;
    slow.boot();
    cluster.run(3_000);
    slow.diskHeld = false;
    cluster.await(() -> slow.kernel.bootId() != 0, "the log is read");
    cluster.run(500); // no leader has told it yet what is committed

    assertEquals(ballastBytes, slow.bytesOf(FileId.Kind.BALLAST));
  }

  @Test
  void theBallastHasRoomForSnapshotsWhenSomebodyElseFillsTheDisk() {
    only.diskBytes = 1L << 30;
    client = connect();
    overwrite(150, 150);
    cluster.run(100);
    assertEquals(0, only.traced("SNAPSHOT_WRITTEN"));

    only.diskBytes = only.usedBytes();
    cluster.run(100);
    delete(100, 150);
    overwrite(100, 300);
  }

  @Test
  void aScrubRestoresBallastThatSomebodyHasDeletedOrCutShort() {
    only.diskBytes = 1L << 30;
    client = connect();
    overwrite(150, 150);
    cluster.run(100);
    long bytes = only.bytesOf(FileId.Kind.BALLAST);
    assertTrue(bytes > 2L * 150 * VALUE.length(), this::disk);

    only.files.replaceAll((id, file) -> id.kind() == FileId.Kind.BALLAST ? new byte[100] : file);
    only.kernel.scrubs().demand();
    cluster.await(() -> only.bytesOf(FileId.Kind.BALLAST) >= bytes, "whole ballast");

    only.files.keySet().removeIf(id -> id.kind() == FileId.Kind.BALLAST);
    only.kernel.scrubs().demand();
    cluster.await(() -> only.bytesOf(FileId.Kind.BALLAST) >= bytes, "new ballast");
  }

  @Test
  void aFollowerWithASmallerDiskComesBackWhenKeysAreDeleted() {
    cluster = new MiniCluster(3, 1, LIMITS);
    client = connect();
    MiniServer small = cluster.follower(1);
    small.diskBytes = DISK_BYTES / 2;
    overwrite(250, 250);
    cluster.run(500);
    assertTrue(small.kernel.view(1).lastIndex() < 250, "it takes no more entries");

    delete(20, 250);
    cluster.assertEqualReplicas(1);
    assertEquals(1, small.traced("SNAPSHOT_FETCHED"));
    overwrite(20, 100);
    cluster.assertEqualReplicas(1);
  }

  /** A program that knows nothing of its disk lets the log take all of it. */
  @Test
  void aLogThatHasTakenTheWholeDiskGivesItsFilesBack() {
    only.diskBytes = DISK_BYTES + Superblock.FILE_BYTES + (100 << 10);
    only.hidesRoom = true;
    for (int i = 0; put(i % 30).equals("OK"); i++) {
      assertTrue(i < 2_000, "the disk is never full");
    }
    long logBytes = only.bytesOf(FileId.Kind.WAL);

    only.hidesRoom = false;
    cluster.restart(only);
    client = connect();
    delete(8, 30);
    overwrite(70, 300);
    assertTrue(only.bytesOf(FileId.Kind.WAL) <= logBytes - 3L * SEGMENT_BYTES);
    cluster.restart(only);
    assertEquals(VALUE, connect().read("k69"));
  }

  @Test
  void aNodeThatHasLostItsLogIsNotNew() {
    overwrite(1, 1);
    cluster.kill(only);
    only.files.keySet().removeIf(file -> file.kind() == FileId.Kind.WAL);
    only.diskBytes = 2L * SEGMENT_BYTES;
    cluster.restart(only);
    cluster.run(100);

    assertFalse(only.halted.contains("too small"), only.halted);
  }

  @Test
  void aNewNodeRefusesADiskThatIsTooSmall() {
    only.files.clear();
    only.files.put(new FileId(FileId.Kind.SUPERBLOCK, 0), Configs.superblock(only.config));
    only.diskBytes = 2L * SEGMENT_BYTES;
    only.boot();
    cluster.run(10);

    assertEquals(
        "DISK_FAILURE: the disk is too small: it has 393216 bytes free, but a node needs 851968 for"
            + " two log segments and empty snapshots. Make room, or lower --segment-bytes",
        only.halted);
    assertEquals(0, only.bytesOf(FileId.Kind.WAL));
  }
}
