package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.kit.Configs;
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
  void theBallastHasRoomForSnapshotsWhenSomebodyElseFillsTheDisk() {
    only.diskBytes = 1L << 30;
    cluster.raiseLevel(2);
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
    only.diskBytes = DISK_BYTES + (100 << 10);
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
  void aNewNodeRefusesADiskThatIsTooSmall() {
    only.files.clear();
    only.files.put(new FileId(FileId.Kind.SUPERBLOCK, 0), Configs.superblock(only.config));
    only.diskBytes = 2L * SEGMENT_BYTES;
    only.boot();
    cluster.run(10);

    assertEquals(
        "DISK_FAILURE: the disk is too small: it has 393216 bytes free, but a node needs 786432 for"
            + " two log segments and empty snapshots. Make room, or lower --segment-bytes",
        only.halted);
    assertEquals(0, only.bytesOf(FileId.Kind.WAL));
  }
}
