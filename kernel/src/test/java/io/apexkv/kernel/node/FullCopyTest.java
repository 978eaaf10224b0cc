package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.store.superblock.Superblock;
import org.junit.jupiter.api.Test;

/** A quorum copy on a full disk. */
final class FullCopyTest {

  private static final int KEYS = 200;

  @Test
  void tombstonesAreForgottenAlthoughItOmitsThoseOfAbsentKeys() {
    MiniCluster cluster = new MiniCluster(3, 1);
    cluster.electAll();
    MiniKeyspace carts = MiniKeyspace.carts(new MiniOperator(cluster), false);
    assertEquals("-", carts.put(3, "own", "value"));
    MiniServer full = cluster.server(3);
    full.diskBytes = full.usedBytes();
    cluster.await(() -> full.traced("DISK_FULL") > 0, "the disk is full");

    for (int i = 0; i < KEYS; i++) {
      assertEquals("-", carts.delete(1, "k".repeat(200) + i));
      assertTrue(carts.holding(3).tombstones() < KEYS / 4, "only its allowance");
    }
    assertEquals("-", carts.delete(1, "own"));
    cluster.await(() -> carts.holding(3).keys() == 0, "it deletes the key that it has");
    cluster.await(() -> carts.sum(Holding::tombstones) == 0, "the tombstones are forgotten");

    assertEquals(0, full.traced("DISK_HAS_ROOM"));
    assertEquals("-", carts.get(3, "own"));
  }

  @Test
  void aFullDiskTakesTheValueThatBlocksForgetting() {
    MiniCluster cluster = new MiniCluster(3, 1);
    cluster.electAll();
    MiniKeyspace carts = MiniKeyspace.carts(new MiniOperator(cluster), false);
    assertEquals("-", carts.put(3, "own", "value"));
    MiniServer full = cluster.server(3);
    full.diskBytes =
        2L * (Superblock.FILE_BYTES + Configs.SMALL.walSegmentBytes()) + 4 * 65_536 - 1;
    cluster.await(() -> full.traced("DISK_FULL") > 0, "the disk is one byte too small");

    assertEquals("-", carts.put(1, "missed", "value"));
    assertEquals("-", carts.delete(1, "own"));
    cluster.await(() -> carts.holding(3).tombstones() == 1, "it deletes the key that it has");
    cluster.await(() -> carts.sum(Holding::tombstones) == 0, "the tombstones are forgotten");

    assertEquals(1, carts.holding(3).keys());
    assertEquals(0, full.traced("DISK_HAS_ROOM"));
  }
}
