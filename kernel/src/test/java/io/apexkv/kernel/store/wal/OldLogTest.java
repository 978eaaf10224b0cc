package io.apexkv.kernel.store.wal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.kit.OldDirectories;
import io.apexkv.kernel.store.io.Damage;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.Superblock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Logs of level 0, with the results that 0.3.0 has for them. Relocated entries are a truncation and
 * the same entries again, in one batch.
 */
class OldLogTest {

  private static final int SEGMENT_BYTES = 64 << 10;
  private static final String WHOLE = "relocated-entries";
  private static final String TRIMMED = "relocated-entries-trimmed";

  private static final List<ModelLog.Entry> FROM_INDEX_2 =
      List.of(entry(1, 2, 20), entry(2, 3, 30), entry(2, 4, 40));

  private static ModelLog.Entry entry(long term, long index, int payloadBytes) {
    return new ModelLog.Entry(term, ModelLog.hex(WalNode.entry(term, 2, index, payloadBytes)));
  }

  private static WalNode boot(ModelDisk disk) {
    Config config = WalNode.trimming(2, SEGMENT_BYTES, SEGMENT_BYTES);
    return WalNode.boot(disk, config);
  }

  private static ModelDisk disk(String archive) {
    return ModelDisk.holding(OldDirectories.files(archive, 1));
  }

  private static List<ModelLog.Entry> readFromIndex2(WalNode node, int count) {
    List<ModelLog.Entry> found = new ArrayList<>();
    for (int reads = 0; reads < count && found.size() < count; reads++) {
      node.wal.read(
          2,
          2 + found.size(),
          SEGMENT_BYTES,
          (_, entries, buffer, offset, length) ->
              found.addAll(ModelLog.decode(entries, buffer, offset, length)));
      node.settle();
    }
    return found;
  }

  @ParameterizedTest
  @ValueSource(strings = {WHOLE, TRIMMED})
  void relocatedEntriesAreInTheLogOnce(String archive) {
    ModelDisk disk = disk(archive);
    List<ModelLog.Entry> all = new ArrayList<>(FROM_INDEX_2);
    if (archive.equals(WHOLE)) {
      all.addFirst(entry(1, 1, 10));
    }
    for (int boot = 0; boot < 2; boot++) {
      WalNode node = boot(disk);
      assertTrue(node.isServing(), node.haltMessage);
      assertEquals(all, node.recovered.group(2).entries);
      assertEquals(4, node.recovered.group(2).lastIndex());
      assertEquals(1, node.recovered.group(2).termBefore(2));
      assertEquals(archive.equals(WHOLE) ? 60 : 63, node.recovered.group(1).lastIndex());
      assertEquals(FROM_INDEX_2, readFromIndex2(node, 3));
    }
    assertEquals(List.of(), WalNode.check(disk, new LogVisitor() {}).damages());
  }

  @ParameterizedTest
  @ValueSource(strings = {WHOLE, TRIMMED})
  void aNewLeaderCanReplaceRelocatedEntries(String archive) {
    WalNode node = boot(disk(archive));
    assertTrue(node.truncate(2, 3));
    node.append(2, 5, 50);
    node.commit();
    List<ModelLog.Entry> expected = List.of(entry(1, 2, 20), entry(5, 3, 50));
    assertEquals(expected, readFromIndex2(node, 2));
    WalNode next = boot(node.disk);
    assertEquals(3, next.recovered.group(2).lastIndex());
    assertEquals(expected, readFromIndex2(next, 2));
  }

  /** Its superblock cannot note a loss, so nothing is cut, and the directory keeps its format. */
  @Test
  void aFlippedBitHaltsAtItsSectorUnlessNoBatchCanHaveBeenThere() {
    Map<FileId, byte[]> files = OldDirectories.files(WHOLE, 1);
    Random random = new Random(7);
    for (long segment = 1; segment <= 5; segment++) {
      for (int at = 0; at < SEGMENT_BYTES; at += 3 * Sectors.SECTOR_BYTES) {
        ModelDisk disk = ModelDisk.holding(files);
        disk.segment(segment)[at + random.nextInt(512)] ^= (byte) (1 << random.nextInt(8));
        WalNode damaged = boot(disk);
        if (segment == 5) { // 64 batches of one block fill four segments
          assertNull(damaged.haltReason, damaged.haltMessage);
          assertEquals(4, damaged.recovered.group(2).lastIndex());
        } else {
          assertEquals(HaltReason.DAMAGE, damaged.haltReason, segment + ", " + at);
          String place = "log file " + segment + ", offset " + at + ":";
          assertTrue(damaged.haltMessage.startsWith(place), damaged.haltMessage);
          assertTrue(damaged.haltMessage.endsWith(Damage.ADVICE), damaged.haltMessage);
          assertArrayEquals(files.get(Superblock.FILE), disk.bytes(Superblock.FILE));
        }
      }
    }
  }

  @Test
  void aMissingSegmentHalts() {
    ModelDisk disk = disk(WHOLE);
    disk.files.remove(WalNode.segment(1));
    WalNode node = boot(disk);
    assertEquals(HaltReason.DAMAGE, node.haltReason);
    assertTrue(node.haltMessage.contains("log file 1 is missing"), node.haltMessage);
  }

  @Test
  void aSegmentFarFromTheRecordedOnesHalts() {
    ModelDisk disk = disk(WHOLE);
    disk.files.put(WalNode.segment(7), new byte[SEGMENT_BYTES]);
    WalNode node = boot(disk);
    assertEquals(HaltReason.DAMAGE, node.haltReason);
    assertTrue(node.haltMessage.contains("log file 7"), node.haltMessage);
  }

  @Test
  void aFlippedBitInTheOnlySuperblockHaltsExceptBehindACopy() {
    Map<FileId, byte[]> files = OldDirectories.files(WHOLE, 1);
    Random random = new Random(8);
    for (int at = 0; at < Superblock.FILE_BYTES; at += Sectors.SECTOR_BYTES) {
      ModelDisk disk = ModelDisk.holding(files);
      disk.bytes(Superblock.FILE)[at + random.nextInt(512)] ^= (byte) (1 << random.nextInt(8));
      WalNode damaged = boot(disk);
      if (at % Superblock.SLOT_BYTES >= Sectors.BLOCK_BYTES) {
        assertNull(damaged.haltReason, damaged.haltMessage);
      } else {
        assertEquals(HaltReason.DAMAGE, damaged.haltReason, "offset " + at);
        assertTrue(damaged.haltMessage.contains("offset " + at + " "), damaged.haltMessage);
        assertTrue(damaged.haltMessage.endsWith(Damage.ADVICE), damaged.haltMessage);
      }
    }
  }
}
