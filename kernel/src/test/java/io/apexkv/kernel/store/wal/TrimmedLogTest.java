package io.apexkv.kernel.store.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.store.superblock.LogFiles;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFile;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A log whose first segments are gone begins with any other one. */
class TrimmedLogTest {

  private final Config config = WalNode.config(2);
  private WalNode node = new WalNode(new ModelDisk(), config);

  @BeforeEach
  void threeSegments() {
    node = WalNode.boot(WalNode.formatted(config), config);
    node.hardState(1, 2, 1);
    node.append(2, 1, 10, 20, 30); // and never again
    node.fill(2, 9_000, 2 * WalNode.SEGMENT_BYTES + 10_000);
  }

  /** Makes the superblock say that the log begins with another segment. */
  private static void trim(ModelDisk disk, long first, long... files) {
    byte[] bytes = disk.bytes(Superblock.FILE);
    Superblock newest =
        Objects.requireNonNull(
            SuperblockFile.read(ByteBuffer.wrap(bytes.clone())).newest(), "an intact superblock");
    LogFiles log =
        new LogFiles(first, files.length, LongStream.of(files).mapToObj(WalNode::segment).toList());
    Superblock trimmed = newest.withLog(log).withSequence(newest.sequence() + 1);
    int slot = (int) Superblock.slotOffset(trimmed.sequence());
    for (FileId file : Superblock.FILES) {
      Arrays.fill(disk.bytes(file), slot, slot + Superblock.SLOT_BYTES, (byte) 0);
      trimmed.encode(ByteBuffer.wrap(disk.bytes(file)), slot);
    }
  }

  @Test
  void theLogOfAGroupBeginsBehindTheHeadOfTheFirstSegment() {
    trim(node.disk, 2, 2, 3, 1);
    WalNode next = boot();
    assertTrue(next.recovered.hasEntriesOf(node.durable));
    ModelLog.Group busy = next.recovered.group(1);
    assertTrue(busy.before > 10 && busy.entries.size() > 10, "it begins in the middle");
    assertEquals(2, busy.termBefore);
    ModelLog.Group idle = next.recovered.group(2);
    assertEquals(3, idle.before);
    assertEquals(1, idle.termBefore);
    assertEquals(0, idle.entries.size());
    assertEquals(2, busy.term, "hard states stand in each segment's heads");
  }

  @Test
  void aFileThatHadAnotherSegmentBeforeIsWrittenOver() {
    trim(node.disk, 2, 2, 3, 1);
    WalNode next = boot();
    next.fill(2, 9_000, 3 * WalNode.SEGMENT_BYTES + 20_000);
    WalNode last = boot();
    assertTrue(last.recovered.hasEntriesOf(next.durable));
    assertEquals(node.durable.group(1).lastIndex(), next.recovered.group(1).lastIndex());
  }

  @Test
  void aTruncationMayGoBackBehindTheFirstSegment() {
    long cut = node.durable.group(1).lastIndex() - 3;
    ModelLog.Group log = node.durable.group(1);
    while (node.wal.usedBytes() < 3 * WalNode.SEGMENT_BYTES) {
      node.append(2, 1, 9_000);
      node.commit();
    }
    node.fill(2, 9_000, 3 * WalNode.SEGMENT_BYTES + 20_000);
    assertTrue(log.lastIndex() > cut);
    assertTrue(node.truncate(1, cut));
    node.append(1, 5, 100);
    node.commit();
    trim(node.disk, 4, 4, 1, 2, 3);
    WalNode next = boot();
    assertEquals(cut - 1, next.recovered.group(1).before);
    assertEquals(2, next.recovered.group(1).termBefore);
    assertTrue(next.recovered.hasEntriesOf(node.durable));
  }

  @Test
  void aFirstSegmentWithoutItsFirstBatchIsDamage() {
    trim(node.disk, 2, 2, 3, 1);
    byte[] second = node.disk.segment(2);
    byte[] whole = second.clone();
    Arrays.fill(second, 0, 4096, (byte) 0);
    assertLoss();
    Arrays.fill(second, (byte) 0);
    assertLoss();
    System.arraycopy(whole, 0, second, 0, whole.length);
    trim(node.disk, 2, 3, 2, 1); // another segment's file
    WalNode misled = WalNode.boot(node.disk, config);
    assertEquals(HaltReason.DAMAGE, misled.haltReason);
    assertTrue(misled.haltMessage.contains("a header of another place"), misled.haltMessage);
  }

  private void assertLoss() {
    WalNode next = WalNode.boot(ModelDisk.holding(node.disk.copyOfFiles()), config);
    assertTrue(next.wal.awaitsCut(), next.haltMessage);
  }

  private WalNode boot() {
    WalNode next = WalNode.boot(node.disk, config);
    assertTrue(next.isServing(), next.haltMessage);
    assertNull(next.wal.loss());
    return next;
  }
}
