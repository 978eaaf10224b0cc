package io.apexkv.kernel.store.superblock;

import static io.apexkv.kernel.store.superblock.Superblock.FILE;
import static io.apexkv.kernel.store.superblock.Superblock.SECOND_FILE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.wal.ModelDisk;
import io.apexkv.kernel.store.wal.WalNode;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The promise of the tests is the index of the map, because only the superblock has it. */
class SuperblockPairTest {

  private final Config config = WalNode.config(WalNode.CLUSTER, 1, 1, 64 << 10, List.of(1, 2, 3));
  private final ModelDisk disk = WalNode.formatted(config);
  private WalNode node = WalNode.boot(disk, config);
  private long promised;

  private void promise() {
    node.wal.notes().mapCommitted(++promised, 1);
    node.settle();
  }

  private long newest() {
    return Objects.requireNonNull(SuperblockFiles.read(disk.image()).newest()).sequence();
  }

  private void flip(FileId file, long sequence) {
    disk.bytes(file)[(int) Superblock.slotOffset(sequence) + 100] ^= 1;
  }

  private void assertHealsAtABoot(int damages) {
    node = WalNode.boot(disk, config);
    assertWhole(damages);
  }

  private void assertWhole(int damages) {
    assertNull(node.haltReason, node.haltMessage);
    assertEquals(promised, node.wal.notes().mapCommitIndex());
    assertEquals(damages, node.repairs.repairedCount());
    assertTrue(node.repairs.isHealthy());
    SuperblockFiles files = SuperblockFiles.read(disk.image());
    assertEquals(List.of(), files.damages());
    assertEquals(files.first().newest(), files.second().newest());
  }

  @Test
  void theSecondFileComesWithTheFirstBootAndIsNoRepair() {
    assertFalse(WalNode.formatted(config).files.containsKey(SECOND_FILE));
    promise();
    assertWhole(0);
  }

  @Test
  void aNewestCopyThatIsErasedInBothFilesIsNotTakenForUnwritten() {
    promise();
    int at = (int) Superblock.slotOffset(newest());
    Arrays.fill(disk.bytes(Superblock.FILE), at, at + 4096, (byte) 0);
    assertNull(SuperblockFiles.read(disk.image()).problem());
    Arrays.fill(disk.bytes(SECOND_FILE), at + 512, at + 1024, (byte) 0);
    assertEquals(HaltReason.DAMAGE, WalNode.boot(disk, config).haltReason);
  }

  @Test
  void aCheckMendsOlderCopiesThatAreErased() {
    promise();
    int at = (int) Superblock.slotOffset(newest() + 1);
    Superblock.FILES.forEach(file -> Arrays.fill(disk.bytes(file), at, at + 512, (byte) 0));
    node.wal.notes().check(() -> {});
    node.settle();
    assertEquals(2, node.repairs.repairedCount());
    assertHealsAtABoot(0);
    SuperblockFile first = SuperblockFiles.read(disk.image()).first();
    assertEquals(List.of(-1L, -1L), List.of(first.even().zerosAt(), first.odd().zerosAt()));
  }

  @Test
  void bothWritesAreUnderWayAtOnceAndBothCount() {
    promise();
    node.wal.notes().mapCommitted(++promised, 1);
    node.queue.emit(disk);
    assertEquals(Superblock.FILES, disk.pending.stream().map(ModelDisk.Pending::file).toList());
    disk.complete(0, node.queue);
    assertFalse(node.wal.notes().isMapCommitDurable());
    disk.complete(0, node.queue);
    assertTrue(node.wal.notes().isMapCommitDurable());
  }

  @Test
  void aBootWritesADamagedMissingOrShortFileAnew() {
    promise();
    for (FileId file : Superblock.FILES) {
      flip(file, newest());
      assertHealsAtABoot(1);
      flip(file, newest() + 1);
      assertHealsAtABoot(1);
      disk.files.remove(file);
      assertHealsAtABoot(1);
      disk.files.put(file, Arrays.copyOf(disk.bytes(file), Superblock.SLOT_BYTES));
      assertHealsAtABoot(1);
    }
  }

  @Test
  void twoDamagedFilesDoIfOneShowsThatNoNewerCopyWasWritten() {
    promise();
    long sequence = newest();
    flip(FILE, sequence + 1);
    flip(SECOND_FILE, sequence);
    assertHealsAtABoot(2);
  }

  @Test
  void theSameSlotDamagedInBothHalts() {
    promise();
    long sequence = newest();
    Superblock.FILES.forEach(file -> flip(file, sequence));
    assertEquals(HaltReason.DAMAGE, WalNode.boot(disk, config).haltReason);
  }

  @Test
  void aSecondFileWithoutAnIntactCopyProvesNothing() {
    promise();
    long sequence = newest();
    byte[] begun = new byte[Superblock.FILE_BYTES];
    int slot = (int) Superblock.slotOffset(sequence);
    System.arraycopy(disk.bytes(FILE), slot, begun, slot, Sectors.SECTOR_BYTES);
    disk.files.put(SECOND_FILE, begun);
    flip(FILE, sequence);
    assertEquals(HaltReason.DAMAGE, WalNode.boot(disk, config).haltReason);
  }

  @Test
  void theFileOfAnotherNodeIsNeitherBelievedNorOverwritten() {
    promise();
    byte[] foreign = new byte[Superblock.FILE_BYTES];
    Superblock.formatted(new ClusterId(7, 7), 1, 1)
        .encode(ByteBuffer.wrap(foreign), Superblock.SLOT_BYTES);
    disk.files.put(SECOND_FILE, foreign.clone());
    assertTrue(WalNode.boot(disk, config).haltMessage.contains("of different nodes"));
    assertArrayEquals(foreign, disk.bytes(SECOND_FILE));
  }

  @Test
  void onAFullDiskOneFileDoesUntilThereIsRoom() {
    promise();
    disk.files.remove(FILE);
    disk.full = true;
    node = WalNode.boot(disk, config);
    promise();
    assertTrue(node.wal.notes().isMapCommitDurable());
    assertTrue(node.repairs.open().getFirst().isStuck());
    disk.full = false;
    promise();
    assertWhole(1);
  }

  @Test
  void aRunningNodeMendsBothFilesFromMemory() {
    promise();
    Arrays.fill(disk.bytes(FILE), (byte) 0);
    disk.files.remove(SECOND_FILE);
    node.wal.notes().check(() -> {});
    promise(); // it waits for the check
    assertWhole(2);
    node.wal.notes().mapCommitted(++promised, 1);
    node.wal.notes().check(() -> {}); // it waits for the write
    node.settle();
    assertWhole(2);
  }

  /** Crashes come at any step, also of a repair. The damage stays in one file. */
  @Test
  @Tag("full")
  void crashesAndOneBadFileLoseNoPromise() {
    Random random = new Random(1);
    promise();
    for (int round = 0; round < 150; round++) {
      FileId bad = Superblock.FILES.get(random.nextInt(2));
      for (int crash = 0; crash < 4; crash++) {
        runAndCrash(random);
        if (crash > 0 && random.nextInt(3) == 0) {
          harm(bad, random);
        }
        node = new WalNode(disk, WalNode.config(WalNode.CLUSTER, 1, 1, 64 << 10, List.of(1, 2, 3)));
        node.recover();
      }
      node.settle();
      assertNull(node.haltReason, node.haltMessage);
      assertTrue(node.wal.notes().mapCommitIndex() >= promised, "round " + round);
      assertEquals(List.of(), SuperblockFiles.read(disk.image()).damages());
    }
  }

  /** Ends in a write of the superblock, or in the creation of a file. */
  private void runAndCrash(Random random) {
    for (int changes = random.nextInt(5); ; ) {
      assertNull(node.haltReason, node.haltMessage);
      if (node.isServing() && node.wal.notes().isMapCommitDurable()) {
        assertTrue(node.wal.notes().mapCommitIndex() >= promised);
        promised = node.wal.notes().mapCommitIndex();
        node.wal.notes().mapCommitted(promised + 1, 1);
      }
      node.queue.emit(disk);
      int next = random.nextInt(disk.pending.size());
      if (List.of("write", "create").contains(disk.pending.get(next).kind()) && changes-- == 0) {
        break;
      }
      disk.complete(next, node.queue);
    }
    disk.losePower(random);
  }

  private void harm(FileId file, Random random) {
    if (random.nextBoolean() || !disk.files.containsKey(file)) {
      disk.files.remove(file);
    } else {
      flip(file, random.nextInt(2));
    }
  }
}
