package io.apexkv.kernel.store.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFiles;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A release leaves zeros where this program has blanks. Its first boot here replaces them. */
class BlankLogTest {

  private final Config config = WalNode.config(1);
  private final WalNode node = WalNode.boot(WalNode.formatted(config), config);
  private final Map<FileId, byte[]> ofRelease;
  private final int end;

  BlankLogTest() {
    node.hardState(1, 1, 2);
    node.fill(1, 9_000, WalNode.SEGMENT_BYTES + 60_000);
    end = (int) node.wal.usedBytes() - WalNode.SEGMENT_BYTES;
    ofRelease = node.disk.copyOfFiles();
    ofRelease.forEach((file, bytes) -> replaceBlanksWithZeros(bytes));
    Superblock next = newest(node.disk).without(Superblock.HAS_BLANKS).next(0);
    next.encode(
        ByteBuffer.wrap(ofRelease.get(Superblock.FILE)),
        (int) Superblock.slotOffset(next.sequence()));
  }

  private static void replaceBlanksWithZeros(byte[] file) {
    for (int at = 0; at < file.length; at += Sectors.SECTOR_BYTES) {
      if (Sectors.sequence(ByteBuffer.wrap(file), at) == 0) {
        Arrays.fill(file, at, at + Sectors.SECTOR_BYTES, (byte) 0);
      }
    }
  }

  private static Superblock newest(ModelDisk disk) {
    return Objects.requireNonNull(SuperblockFiles.read(disk.image()).newest());
  }

  @Test
  void theFirstBootMayBeInterruptedAnywhereAndReportsNoDamage() {
    boolean wasInterrupted = true;
    for (int steps = 0; wasInterrupted; steps++) {
      ModelDisk disk = ModelDisk.holding(ofRelease);
      WalNode first = new WalNode(disk, config);
      first.recover();
      first.queue.emit(disk);
      for (int step = 0; step < steps && !disk.pending.isEmpty(); step++) {
        disk.complete(0, first.queue);
        first.queue.emit(disk);
      }
      wasInterrupted = !disk.pending.isEmpty();
      disk.crash(new Random(steps));
      WalNode next = WalNode.boot(disk, config);
      assertNull(next.haltReason, next.haltMessage);
      assertEquals(0, first.repairs.repairedCount() + next.repairs.repairedCount());
      assertTrue(next.recovered.hasEntriesOf(node.durable));
      assertTrue(newest(disk).has(Superblock.HAS_BLANKS));
      assertEquals(List.of(), WalNode.check(disk, new LogVisitor() {}).damages());
    }
  }

  @Test
  void afterItAnErasedLastBatchIsFound() {
    WalNode first = WalNode.boot(ModelDisk.holding(ofRelease), config);
    int from = (int) first.wal.usedBytes() - WalNode.SEGMENT_BYTES;
    first.append(1, 1, 10);
    first.commit();
    Arrays.fill(first.disk.segment(2), from, from + Sectors.BLOCK_BYTES, (byte) 0);
    assertEquals(1, WalNode.check(first.disk, new LogVisitor() {}).damages().size());
    assertTrue(WalNode.boot(first.disk, config).wal.awaitsCut());
  }

  @Test
  void zerosThatOnlyOneReadShowsDestroyNoBatch() {
    ModelDisk disk = ModelDisk.holding(ofRelease);
    WalNode first = new WalNode(disk, config);
    first.recover();
    int reads = 0;
    for (first.queue.emit(disk); !disk.pending.isEmpty(); first.queue.emit(disk)) {
      ModelDisk.Pending next = disk.pending.getFirst();
      byte[] whole = disk.segment(1).clone();
      boolean isOfFront = next.file().equals(WalNode.segment(1)) && next.offset() == 0;
      boolean isWrong = isOfFront && next.kind().equals("read") && ++reads == 2;
      Arrays.fill(disk.segment(1), 0, isWrong ? Sectors.SECTOR_BYTES : 0, (byte) 0);
      disk.complete(0, first.queue);
      System.arraycopy(whole, 0, disk.segment(1), 0, isWrong ? Sectors.SECTOR_BYTES : 0);
    }
    assertEquals(3, reads);
    assertTrue(WalNode.boot(disk, config).recovered.hasEntriesOf(node.durable));
  }

  @Test
  void zerosStayWhileThereIsDamage() {
    ModelDisk disk = ModelDisk.holding(ofRelease);
    disk.segment(2)[end + 2 * Sectors.BLOCK_BYTES] ^= 1;
    assertNull(WalNode.boot(disk, config).haltReason);
    assertFalse(newest(disk).has(Superblock.HAS_BLANKS));
    assertNull(WalNode.boot(disk, config).haltReason);
    assertTrue(newest(disk).has(Superblock.HAS_BLANKS));
  }
}
