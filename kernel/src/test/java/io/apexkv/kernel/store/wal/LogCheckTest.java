package io.apexkv.kernel.store.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tools find each damage of a log, wherever it is, and say what was there. */
class LogCheckTest {

  private final Config config = WalNode.config(2);
  private WalNode node = new WalNode(new ModelDisk(), config);
  private Map<FileId, byte[]> files = Map.of();

  /** All batches of the log, as they were written. */
  private List<ModelDisk.Pending> batches = List.of();

  @BeforeEach
  void twoSegments() {
    node = WalNode.boot(WalNode.formatted(config), config);
    node.hardState(1, 1, 2);
    while (node.wal.usedBytes() < WalNode.SEGMENT_BYTES + 40_000) {
      node.append(1, 1, 3_000, 4_000);
      node.append(2, 1, 5_000);
      node.commit();
    }
    files = node.disk.copyOfFiles();
    batches =
        node.disk.written.stream().filter(write -> write.file().kind() == FileId.Kind.WAL).toList();
  }

  private List<DamagedRange> damages(ModelDisk disk) {
    return WalNode.check(disk, new LogVisitor() {}).damages();
  }

  @Test
  void anIntactLogIsShownAsItIs() {
    ModelLog found = new ModelLog(2);
    LogCheck check = WalNode.check(node.disk, found);
    assertEquals(List.of(), check.damages());
    assertEquals(batches.size(), check.batches());
    assertTrue(found.hasEntriesOf(node.durable));
    assertEquals(2, found.group(1).votedFor);
  }

  @Test
  void aFlippedBitIsFoundInEverySector() {
    Random random = new Random(7);
    for (long segment = 1; segment <= 2; segment++) {
      for (int sector = 0; sector < WalNode.SEGMENT_BYTES; sector += 3 * 512) {
        ModelDisk disk = ModelDisk.holding(files);
        disk.segment(segment)[sector + random.nextInt(512)] ^= (byte) (1 << random.nextInt(8));
        List<DamagedRange> found = damages(disk);
        assertEquals(1, found.size(), found::toString);
        DamagedRange range = found.getFirst();
        assertEquals(WalNode.segment(segment), range.file());
        assertTrue(range.offset() <= sector && sector < range.offset() + range.bytes());
        assertTrue(range.what().startsWith(DamagedRange.DAMAGED), range.what());
      }
    }
  }

  @Test
  void theNextBatchKnowsWhatADamagedOneHad() {
    ModelDisk.Pending third = batches.get(2);
    ModelDisk disk = ModelDisk.holding(files);
    disk.segment(1)[(int) third.offset() + 700] ^= 1;
    disk.segment(1)[(int) third.offset() + 9_000] ^= 1;
    String what =
        DamagedRange.DAMAGED + ". Batch 1.3 had entries 5 to 6 of group 1, entry 3 of group 2";
    assertEquals(
        List.of(new DamagedRange(third.file(), third.offset(), third.length(), what)),
        damages(disk));
  }

  @Test
  void damageOfSeveralBatchesIsOneRange() {
    int from = (int) batches.get(2).offset();
    int to = (int) (batches.get(4).offset() + 512);
    ModelDisk disk = ModelDisk.holding(files);
    Arrays.fill(disk.segment(1), from, to, (byte) 1);
    List<DamagedRange> found = damages(disk);
    assertEquals(1, found.size(), found::toString);
    assertEquals(from, found.getFirst().offset());
    assertTrue(found.getFirst().what().endsWith("Others before it are lost, too"));
  }

  @Test
  void aWriteThatTheDeviceLostIsFound() {
    for (int lost = 0; lost < batches.size() - 1; lost++) {
      ModelDisk.Pending batch = batches.get(lost);
      ModelDisk disk = ModelDisk.holding(files);
      int from = (int) batch.offset();
      ByteBuffer place = ByteBuffer.wrap(disk.bytes(batch.file())).position(from).slice();
      Sectors.ofLog(config.cluster(), config.node())
          .blanks(batch.file())
          .put(from, place, (int) batch.length());
      List<DamagedRange> found = damages(disk);
      assertEquals(1, found.size(), found::toString);
      assertEquals(batch.offset(), found.getFirst().offset());
      assertEquals(batch.length(), found.getFirst().bytes());
      String what =
          "Older bytes are there: the device lost a write. Batch 1." + (lost + 1) + " had ";
      assertTrue(found.getFirst().what().startsWith(what), found::toString);
    }
  }

  @Test
  void aMissingFileIsOneDamage() {
    ModelDisk disk = ModelDisk.holding(files);
    disk.files.remove(WalNode.segment(1));
    assertEquals(
        List.of(new DamagedRange(WalNode.segment(1), 0, 0, "The file is missing")), damages(disk));
  }
}
