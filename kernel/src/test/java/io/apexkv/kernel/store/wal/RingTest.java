package io.apexkv.kernel.store.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.LogFiles;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFile;
import io.apexkv.kernel.store.superblock.SuperblockPair;
import io.apexkv.kernel.store.superblock.SuperblockStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Segments that snapshots cover are forgotten, and their files written over. */
class RingTest {

  private static final int SEGMENT_BYTES = 64 << 10;

  private final Config config = WalNode.trimming(2, SEGMENT_BYTES, 3 * SEGMENT_BYTES);
  private WalNode node = WalNode.boot(WalNode.formatted(config), config);

  /** Writes entries of a group until the log has grown by so much. */
  private void write(int group, long bytes) {
    long until = node.wal.writtenBytes() + bytes;
    while (node.wal.writtenBytes() < until) {
      node.append(group, 1, 3_000);
      node.commit();
    }
  }

  private void cover(int group) {
    ModelLog.Group log = node.durable.group(group);
    node.snapshots.take(node, group, log.lastIndex(), log.lastTerm());
  }

  private int logFiles() {
    return logIds().size();
  }

  @Test
  void theLogKeepsWhatAnyGroupNeeds() {
    node.append(2, 1, 10);
    write(1, 8 * SEGMENT_BYTES);
    cover(1);
    assertEquals(node.wal.writtenBytes(), node.wal.usedBytes(), "group 2 needs the first segment");
    cover(2);
    assertTrue(node.wal.usedBytes() < 4 * SEGMENT_BYTES, "used: " + node.wal.usedBytes());
    assertTrue(node.wal.usedBytes() >= 3 * SEGMENT_BYTES, "so much is kept");
    assertEquals(1, node.durable.group(2).before);
    assertTrue(node.durable.group(1).before > 50);
  }

  @Test
  void aLogThatIsCoveredInTimeNeedsNoMoreFiles() {
    write(1, 6 * SEGMENT_BYTES);
    cover(1);
    int files = logFiles();
    for (int round = 0; round < 20; round++) {
      write(1 + round % 2, SEGMENT_BYTES);
      cover(1);
      cover(2);
    }
    assertEquals(files, logFiles());
    assertTrue(node.wal.usedBytes() < 5 * SEGMENT_BYTES);
    WalNode next = WalNode.boot(node.disk, config);
    assertTrue(next.isServing(), next.haltMessage);
    assertTrue(next.recovered.hasEntriesOf(node.durable));
    assertTrue(next.wal.usedBytes() < 6 * SEGMENT_BYTES, "a restart reads what was needed");
  }

  private void shrinkToTwoFiles() {
    node.wal.limit(new LogLimit(2 * SEGMENT_BYTES, 2, 2));
    cover(1);
    for (int step = 0; step < 20; step++) {
      node.wal.time(0);
      node.settle();
    }
  }

  private List<Long> logIds() {
    return node.disk.files.keySet().stream()
        .filter(file -> file.kind() == FileId.Kind.WAL)
        .map(FileId::id)
        .toList();
  }

  private void assertRestarts() {
    WalNode next = WalNode.boot(node.disk, config, node.snapshots);
    assertTrue(next.isServing(), next.haltMessage);
    assertTrue(next.recovered.hasEntriesOf(node.durable));
  }

  @Test
  void spareFilesBelowTheUsedOnesAreReleasedAndTheirIdsReused() {
    write(1, 9 * SEGMENT_BYTES / 2);
    shrinkToTwoFiles();
    assertEquals(List.of(5L, 6L), logIds());
    node.wal.limit(LogLimit.NONE);
    write(1, 2 * SEGMENT_BYTES);
    assertEquals(List.of(1L, 2L, 5L, 6L), logIds());
    assertRestarts();
  }

  @Test
  void aRestartDeletesTheFileThatWasBeingReleased() {
    write(1, 9 * SEGMENT_BYTES / 2);
    byte[] third = node.disk.segment(3);
    shrinkToTwoFiles();
    node.disk.files.put(WalNode.segment(3), third);
    assertRestarts();
    assertEquals(List.of(5L, 6L), logIds());
  }

  @Test
  void aHalfCreatedFileIsDeletedAtOnce() {
    write(1, 7 * SEGMENT_BYTES / 2);
    node.disk.full = true;
    write(1, SEGMENT_BYTES);
    assertEquals(List.of(1L, 2L, 3L, 4L, 5L), logIds());
    shrinkToTwoFiles();
    assertEquals(List.of(1L, 5L), logIds());
    assertRestarts();
  }

  @Test
  void aRestartReadsNoSegmentBeforeWhatSnapshotsCover() {
    write(2, 4 * SEGMENT_BYTES);
    cover(2);
    write(1, 12 * SEGMENT_BYTES);
    cover(1);
    write(1, SEGMENT_BYTES / 2);
    assertTrue(node.wal.usedBytes() >= 3 * SEGMENT_BYTES);
    WalNode next = WalNode.boot(node.disk, config, node.snapshots);
    assertTrue(next.wal.usedBytes() < 2 * SEGMENT_BYTES, "used: " + next.wal.usedBytes());
    assertTrue(next.recovered.hasEntriesOf(node.durable));
    node.snapshots.checkNeeded(next.recovered);
  }

  @Test
  void aRestartReadsFromWhereTheFirstGroupNeedsTheLog() {
    write(1, 8 * SEGMENT_BYTES);
    long first = node.durable.group(2).lastIndex();
    write(2, SEGMENT_BYTES);
    write(1, 8 * SEGMENT_BYTES);
    cover(1);
    WalNode next = WalNode.boot(node.disk, config, node.snapshots);
    long used = next.wal.usedBytes();
    assertTrue(used > 8 * SEGMENT_BYTES && used < 11 * SEGMENT_BYTES, "used: " + used);
    assertEquals(first, next.recovered.group(2).before);
  }

  @Test
  void withTwiceTheDataMoreIsKeptButAtMostHalfOfTheBudget() {
    node.wal.dataBytes(3 * SEGMENT_BYTES);
    write(1, 12 * SEGMENT_BYTES);
    cover(1);
    assertEquals(6, node.wal.usedBytes() / SEGMENT_BYTES);
    assertEquals(1 << 23, config.limits().logToKeep(1L << 40, Long.MAX_VALUE));
    assertEquals(3 * SEGMENT_BYTES, config.limits().logToKeep(10, Long.MAX_VALUE));
  }

  @Test
  void aSegmentThatALostBatchCutsIsKeptUntilTheBatchIsDurable() {
    node.append(2, 1, 10, 20, 30);
    write(1, 6 * SEGMENT_BYTES);
    node.wal.covered(2, 1);
    node.truncate(2, 2); // the rest of group 2 is void once this is durable
    node.wal.submit();
    cover(1);
    assertEquals(node.wal.writtenBytes(), node.wal.usedBytes());
    node.settle();
    assertTrue(node.wal.usedBytes() < 4 * SEGMENT_BYTES);
  }

  @Test
  void aLogBeginsAnewBehindASnapshotThatIsAheadOfIt() {
    node.append(1, 1, 10, 20);
    node.commit();
    node.wal.covered(1, 70);
    assertTrue(node.start(1, 70, 4));
    assertEquals(1, node.append(1, 5, 30));
    assertFalse(node.start(1, 80, 4), "not behind entries of the same batch");
    node.commit();
    WalNode next = WalNode.boot(node.disk, config);
    ModelLog.Group log = next.recovered.group(1);
    assertEquals(70, log.before);
    assertEquals(4, log.termBefore);
    assertEquals(71, log.lastIndex());
  }

  @Test
  void whatIsForgottenWhileItIsReadDoesNotComeBack() {
    write(1, 6 * SEGMENT_BYTES);
    List<Integer> counts = new ArrayList<>();
    node.wal.read(1, 1, 1000, (first, count, buffer, offset, length) -> counts.add(count));
    node.wal.read(1, 2, 1000, (first, count, buffer, offset, length) -> counts.add(count));
    node.queue.emit(node.disk);
    cover(1);
    node.settle();
    assertEquals(List.of(0, 0), counts);
  }

  @Test
  void aFullDiskHasRoomAgainWhenALongLogIsCovered() {
    node.disk.full = true;
    while (!node.wal.isFull()) {
      node.append(1, 1, 3_000);
      node.commit();
    }
    node.disk.full = false;
    elapse(1);
    write(1, 6 * SEGMENT_BYTES);
    node.disk.full = true;
    while (!node.wal.isFull()) {
      node.append(1, 1, 3_000);
      node.commit();
    }
    cover(1);
    elapse(3);
    assertFalse(node.wal.isFull());
    write(1, SEGMENT_BYTES);
  }

  private void elapse(long second) {
    node.wal.time(second * 1_000_000_000L);
    node.wal.time((second + 1) * 1_000_000_000L);
    node.settle();
  }

  @Test
  void aLogWithMostFilesIsFull() {
    List<FileId> files = new ArrayList<>();
    for (int id = 1; id <= LogFiles.MAX_FILES; id++) {
      files.add(WalNode.segment(id));
    }
    Superblock block =
        Superblock.formatted(WalNode.CLUSTER, 1, 2).withLog(new LogFiles(1, files.size(), files));
    ByteBuffer buffer = ByteBuffer.allocate(Superblock.SLOT_BYTES);
    Disk disk = new Disk();
    Halt halt = (reason, message) -> {};
    SuperblockPair pair = new SuperblockPair(disk, buffer, RepairTracker.detached(), halt);
    SuperblockStore store = new SuperblockStore(pair, block, 3, () -> {});
    Segments segments =
        new Segments(disk, Sectors.ofSuperblock(), store, SEGMENT_BYTES, 4096, halt);
    segments.logReached(files.size(), SEGMENT_BYTES);
    assertTrue(segments.isFull());
    assertEquals(0, disk.pending(), "no file is made");
  }

  /** A crash may come between a file's creation and the superblock that gives it to the log. */
  @Test
  void anUnrecordedFileIsDeletedAtBootThoughOthersBecomeSpareThen() {
    write(1, 8 * SEGMENT_BYTES);
    cover(1);
    FileId unrecorded = WalNode.segment(logFiles() + 1);
    node.disk.files.put(unrecorded, new byte[4096]);
    WalNode next = WalNode.boot(node.disk, config, node.snapshots);
    assertTrue(next.isServing(), next.haltMessage);
    assertTrue(files().hasSpare());
    assertFalse(node.disk.files.containsKey(unrecorded));
  }

  /** No superblock gives this file to the log, so one that did was lost. */
  @Test
  void aNewerBatchInASpareFileIsDamage() {
    write(1, 12 * SEGMENT_BYTES);
    cover(1);
    write(1, SEGMENT_BYTES);
    LogFiles log = files();
    assertTrue(log.hasSpare());
    byte[] spare = node.disk.bytes(log.next());
    ByteBuffer bytes = ByteBuffer.wrap(spare);
    Sectors.ofLog(WalNode.CLUSTER, 1).stamp(log.next(), 0, bytes, 0, 4096, 1L << 40 | 9_999);
    assertEquals(HaltReason.DAMAGE, WalNode.boot(node.disk, config).haltReason);
  }

  private LogFiles files() {
    byte[] copy = node.disk.bytes(Superblock.FILE).clone();
    Superblock newest = SuperblockFile.read(ByteBuffer.wrap(copy)).newest();
    return newest == null ? LogFiles.NONE : newest.log();
  }
}
