package io.apexkv.kernel.store.wal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What a boot does with a damaged log. */
class LogTruncationTest {

  private static final int SEGMENT_BYTES = WalNode.SEGMENT_BYTES;

  private final Config config = WalNode.config(1);
  private final WalNode node = WalNode.boot(WalNode.formatted(config), config);
  private final Map<FileId, byte[]> files;

  /** Where in segment 2 the log ends. Segment 3 is recorded, and empty. */
  private final int end;

  LogTruncationTest() {
    node.hardState(1, 1, 2);
    node.fill(1, 9_000, 100_000);
    node.hardState(1, 7, 3);
    node.fill(7, 9_000, SEGMENT_BYTES + 60_000);
    files = node.disk.copyOfFiles();
    end = (int) node.wal.usedBytes() - SEGMENT_BYTES;
  }

  private List<Consumer<ModelDisk>> losses() {
    return List.of(
        disk -> disk.segment(1)[100] ^= 1,
        disk -> Arrays.fill(disk.segment(2), 0, 20_480, (byte) 1), // one batch would be a hole
        disk -> disk.segment(2)[end - 1] ^= 1,
        disk -> Arrays.fill(disk.segment(2), end - 512, end, (byte) 0),
        disk -> Arrays.fill(disk.segment(2), end, end + 4_096, (byte) 0),
        disk -> Arrays.fill(disk.segment(1), 8_192, 40_960, (byte) 0),
        disk -> Arrays.fill(disk.segment(2), (byte) 0),
        disk -> disk.files.remove(WalNode.segment(1)),
        disk -> cutShort(disk, 1, 50_000),
        disk -> cutShort(disk, 2, 8_192));
  }

  @Test
  void aLossChangesNoFileOfTheLogUntilItIsCut() {
    for (Consumer<ModelDisk> loss : losses()) {
      ModelDisk disk = damaged(loss);
      Map<FileId, byte[]> before = disk.copyOfFiles();
      WalNode held = boot(disk);
      assertTrue(held.wal.awaitsCut());
      assertFalse(held.wal.idle());
      assertEquals(7, held.recovered.group(1).term);
      assertEquals(3, held.recovered.group(1).votedFor);
      assertTrue(held.wal.notes().logPosition() >= node.wal.notes().logPosition());
      before.keySet().removeIf(file -> file.kind() != FileId.Kind.WAL);
      before.forEach((file, bytes) -> assertArrayEquals(bytes, disk.bytes(file)));
    }
  }

  @Test
  void bytesThatComeBackBeforeTheCutCostNothing() {
    ModelDisk disk = damaged(any -> any.files.remove(WalNode.segment(1)));
    long position = boot(disk).wal.notes().logPosition();
    disk.files.put(WalNode.segment(1), node.disk.segment(1).clone());
    WalNode whole = boot(disk);
    assertFalse(whole.wal.isDamaged());
    assertTrue(whole.recovered.hasEntriesOf(node.durable));
    assertTrue(whole.wal.notes().logPosition() >= position);
  }

  @Test
  void aLossIsNotForgottenIfItsOnlySignBecomesZeros() {
    ModelDisk disk = damaged(any -> any.segment(2)[end - 1] ^= 1);
    assertTrue(boot(disk).wal.isHeld());
    Arrays.fill(disk.segment(2), end - 512, end, (byte) 0);
    assertTrue(boot(disk).wal.isHeld());
  }

  @Test
  void aCutThatIsInterruptedAnywhereKeepsItsDoubtAndEndsWithAnIntactLog() {
    for (Consumer<ModelDisk> loss : losses()) {
      boolean wasInterrupted = true;
      for (int steps = 0; wasInterrupted; steps++) {
        ModelDisk disk = damaged(loss);
        WalNode first = boot(disk);
        first.wal.cut(0);
        first.queue.emit(disk);
        for (int step = 0; step < steps && !disk.pending.isEmpty(); step++) {
          disk.complete(0, first.queue);
          first.queue.emit(disk);
        }
        wasInterrupted = !disk.pending.isEmpty();
        disk.crash(new Random(steps));
        goesOn(boot(disk), first.wal.notes().logPosition(), !wasInterrupted);
      }
    }
  }

  private void goesOn(WalNode next, long heardPosition, boolean isChecked) {
    assertTrue(next.wal.isDamaged());
    assertTrue(next.wal.notes().logPosition() >= heardPosition);
    if (next.wal.awaitsCut()) {
      next.wal.cut(0);
      next.settle();
    }
    next.append(1, 7, 10);
    next.commit();
    if (isChecked) {
      assertEquals(List.of(), WalNode.check(next.disk, new LogVisitor() {}).damages());
      WalNode later = boot(next.disk);
      assertFalse(later.wal.isHeld());
      assertTrue(later.wal.isDamaged());
      assertTrue(later.recovered.hasEntriesOf(next.durable));
    }
  }

  @Test
  void theBatchesBeforeTheEndOfAShortFileCount() {
    ModelDisk disk = damaged(any -> cutShort(any, 2, end - 100));
    WalNode next = boot(disk);
    List<ModelLog.Entry> all = node.durable.group(1).entries;
    assertEquals(all.size() - 1, next.recovered.group(1).lastIndex());
    List<ModelLog.Entry> read = new ArrayList<>();
    next.wal.read(
        1,
        all.size() - 1,
        100,
        (first, count, buffer, at, length) ->
            read.addAll(ModelLog.decode(count, buffer, at, length)));
    next.settle();
    assertEquals(List.of(all.get(all.size() - 2)), read);

    disk.failKind = "write";
    next.wal.cut(0);
    while (disk.pending.isEmpty() || !disk.pending.getFirst().file().equals(WalNode.segment(2))) {
      if (!disk.pending.isEmpty()) {
        disk.complete(0, next.queue);
      }
      next.queue.emit(disk);
    }
    disk.failNext = DiskStatus.NO_SPACE;
    next.settle();
    assertTrue(next.isServing() && next.wal.isHeld(), "it waits for room");
    next.wal.time(next.wal.nextDeadlineNanos());
    next.settle();
    assertEquals(SEGMENT_BYTES, disk.segment(2).length);
    assertEquals(SEGMENT_BYTES, next.queue.space().bytes(WalNode.segment(2)));
    assertEquals(all.subList(0, all.size() - 1), boot(disk).recovered.group(1).entries);
  }

  @Test
  void anEarlierFileThatLacksOnlyUnusedBytesCostsNothing() {
    ModelDisk disk = damaged(any -> cutShort(any, 1, SEGMENT_BYTES - 100));
    assertRepaired(boot(disk));
    assertArrayEquals(node.disk.segment(1), disk.segment(1));
  }

  private static void cutShort(ModelDisk disk, long segment, int bytes) {
    disk.files.put(WalNode.segment(segment), Arrays.copyOf(disk.segment(segment), bytes));
  }

  @Test
  void damageWhereNoBatchCanHaveBeenIsOverwrittenWithoutDoubt() {
    List<Consumer<ModelDisk>> harmless =
        List.of(
            disk -> disk.segment(2)[end + 4_096] ^= 1,
            disk -> disk.segment(3)[100] ^= 1,
            disk -> disk.files.remove(WalNode.segment(3)),
            disk -> disk.files.put(WalNode.segment(3), new byte[100]));
    for (Consumer<ModelDisk> damage : harmless) {
      WalNode next = boot(damaged(damage));
      assertRepaired(next);
      assertEquals(List.of(), WalNode.check(next.disk, new LogVisitor() {}).damages());
    }
  }

  @Test
  void aFailedReadIsRepeated() {
    ModelDisk disk = ModelDisk.holding(files);
    WalNode next = bootUntilReadOf(disk, 1);
    disk.failKind = "read";
    disk.failNext = DiskStatus.IO_ERROR;
    next.settle();
    assertFalse(next.wal.isDamaged());
    assertTrue(next.recovered.hasEntriesOf(node.durable));
  }

  /** Read once more, such a last batch would look like a torn one. */
  @Test
  void aMisreadOfTheLastBatchLosesNothing() {
    ModelDisk disk = ModelDisk.holding(files);
    disk.segment(2)[end - 1] ^= 1;
    WalNode next = bootUntilReadOf(disk, 2);
    while (disk.pending.getFirst().offset() == 0) {
      disk.complete(0, next.queue);
      next.queue.emit(disk);
    }
    disk.segment(2)[end - 1] ^= 1;
    next.settle();
    assertRepaired(next);
  }

  private WalNode bootUntilReadOf(ModelDisk disk, long segment) {
    WalNode next = new WalNode(disk, config);
    next.recover();
    boolean hasBegun = false;
    while (true) {
      next.queue.emit(disk);
      FileId file = disk.pending.getFirst().file();
      hasBegun |= file.equals(WalNode.segment(1));
      if (hasBegun && file.equals(WalNode.segment(segment))) {
        return next;
      }
      disk.complete(0, next.queue);
    }
  }

  private void assertRepaired(WalNode next) {
    assertFalse(next.wal.isDamaged());
    assertTrue(next.recovered.hasEntriesOf(node.durable));
    assertEquals(1, next.repairs.repairedCount());
  }

  private ModelDisk damaged(Consumer<ModelDisk> damage) {
    ModelDisk disk = ModelDisk.holding(files);
    damage.accept(disk);
    return disk;
  }

  private WalNode boot(ModelDisk disk) {
    WalNode next = WalNode.boot(disk, config);
    assertTrue(next.isServing(), next.haltMessage);
    return next;
  }
}
