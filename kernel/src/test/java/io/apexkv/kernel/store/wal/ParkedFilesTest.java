package io.apexkv.kernel.store.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.superblock.Life;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Group 1 is busy and is saved. The entries of the others are parked. */
class ParkedFilesTest implements ParkedFiles.Listener {

  private static final int GROUPS = 3;
  private static final int SEGMENT_BYTES = 64 << 10;

  private final Config config = WalNode.trimming(GROUPS, SEGMENT_BYTES, 4096);
  private final ModelSnapshots snapshots = new ModelSnapshots(GROUPS);
  private final ModelDisk disk = WalNode.formatted(config);
  private WalNode node = WalNode.boot(disk, config, snapshots);
  private int filesMade;
  private int refusals;
  private int scrubs;
  private long lastTerm;

  @Override
  public void parked(long group, long firstIndex, int count) {
    filesMade++;
  }

  @Override
  public void refused(long group, long fileBytes) {
    refusals++;
  }

  @Test
  void theLogForgetsTheirSegmentAndABootFindsThem() {
    append(2, 1, 30, 3000);
    append(2, 4, 30, 3000);
    moveOn();
    assertTrue(node.wal.usedBytes() > 5L * SEGMENT_BYTES);
    parkAll(2);
    assertEquals(3, files().size());
    assertTrue(node.wal.usedBytes() < 2L * SEGMENT_BYTES);
    assertReads(2);
    moveOn();
    boot();
    assertEquals(60, node.recovered.group(2).entries.size());
    assertReads(2);
  }

  @Test
  void aFileThatATruncationMadeVoidDoesNotCountAgainIfItComesBack() {
    append(2, 1, 5, 100);
    parkAll(2);
    moveOn();
    Map<FileId, byte[]> before = disk.copyOfFiles();
    FileId stale = files().getFirst();
    node.truncate(2, 1);
    append(2, 2, 5, 100);
    assertEquals(List.of(), files());
    parkAll(2);
    moveOn();
    FileId right = files().getFirst();
    disk.files.put(stale, before.get(stale));
    boot();
    assertEquals(List.of(right), files());
    assertReads(2);
    disk.files.remove(right);
    disk.files.put(stale, before.get(stale));
    node = WalNode.boot(disk, config, snapshots);
    assertEquals(5, node.recovered.group(2).before, "a gap, and not the entries of term 1");
  }

  @Test
  void aSnapshotALogStartAndANewLifeEachEndTheFiles() {
    append(2, 1, 5, 100);
    parkAll(2);
    snapshots.take(node, 2, 4, 1);
    node.settle();
    assertEquals(1, files().size());
    snapshots.take(node, 2, 5, 1);
    node.settle();
    assertEquals(List.of(), files());

    append(2, 1, 5, 100);
    parkAll(2);
    snapshots.take(node, 2, 7, 2);
    node.start(2, 7, 2);
    node.commit();
    assertEquals(List.of(), files());

    append(3, 1, 5, 100);
    parkAll(3);
    node.wal.beginLife(3, Life.after(1));
    node.commit();
    assertEquals(List.of(), files());
    assertEquals(0, node.wal.parked().bytes());
  }

  /** Entry 3 of group 2 was parked as a hole, and then filled. Returns the whole log. */
  private ModelLog.Group parkAHoleAndFillIt() {
    append(2, 1, 2, 3000);
    int holeAt = (int) node.wal.usedBytes();
    append(2, 1, 1, 30_000);
    append(2, 1, 30, 3000);
    ModelLog.Group whole = node.durable.copy().group(2);
    disk.segment(1)[holeAt + 100] ^= 1;
    node = WalNode.boot(disk, config, snapshots);
    parkAll(2);
    moveOn();
    assertEquals(1, node.wal.fill(2, 3, 1, ByteBuffer.wrap(WalNode.entry(1, 2, 3, 30_000))));
    node.commit();
    moveOn();
    return whole;
  }

  @Test
  void theFillOfADamagedFileHoldsUpNothingAndItsHoleIsNeverRead() {
    parkAHoleAndFillIt();
    ParkedHeader file = node.wal.parked().files().getFirst();
    disk.bytes(file.file())[0] ^= 1;
    node.wal.parked().scrub(file, () -> scrubs++);
    node.settle();
    moveOn();
    assertTrue(node.wal.usedBytes() < 2L * SEGMENT_BYTES, "the log has moved on");

    List<Integer> counts = new ArrayList<>();
    for (long index : List.of(1L, 3L)) {
      node.wal.read(2, index, 10_000, (first, count, buffer, offset, length) -> counts.add(count));
      node.settle();
    }
    assertEquals(List.of(2, 0), counts);
  }

  @Test
  void aFileWithAHoleThatWasFilledIsMadeAnewInPartsThatEachSurviveABoot() {
    ModelLog.Group whole = parkAHoleAndFillIt();
    for (int part = 0; part < 2; part++) {
      assertTrue(node.wal.pinnedBytes(2, 0) > 0, "the fill holds up the log");
      node.wal.parked().park(2, this);
      node.settle();
      assertReads(2, whole);
      moveOn();
      node = WalNode.boot(disk, config, snapshots);
      assertReads(2, whole);
    }
    assertEquals(0, node.wal.pinnedBytes(2, 0));
    assertTrue(node.wal.usedBytes() < 2L * SEGMENT_BYTES);
  }

  @Test
  void aFewEntriesAtATimeShareOneFile() {
    for (int term = 1; term <= 10; term++) {
      append(2, term, 1, 10);
      parkAll(2);
    }
    assertEquals(1, files().size());
    append(2, 10, 1, 5_000);
    parkAll(2);
    append(2, 10, 1, 10);
    parkAll(2);
    assertEquals(2, files().size());
    moveOn();
    boot();
    assertReads(2);
  }

  @Test
  void aFullDiskLeavesNoFileAndTheNextAttemptWorks() {
    append(2, 1, 5, 100);
    disk.full = true;
    for (int i = 0; i < 2; i++) {
      node.wal.parked().park(2, this);
      node.settle();
    }
    assertEquals(2, refusals);
    assertEquals(List.of(), files());
    disk.full = false;
    parkAll(2);
    assertEquals(5, node.wal.parked().lastIndex(2));
  }

  @Test
  void aCheckNamesADamagedSectorAndAMissingEnd() {
    append(2, 1, 5, 3000);
    parkAll(2);
    FileId file = files().getFirst();
    assertEquals(List.of(), check(file));
    disk.bytes(file)[9000] ^= 1;
    assertEquals(List.of(8704L), check(file));
    disk.files.put(file, Arrays.copyOf(disk.bytes(file), 8192));
    assertEquals(List.of(8192L), check(file));
  }

  @Test
  void aScrubDropsADamagedFileWhoseEntriesTheLogStillHas() {
    append(2, 1, 5, 3000);
    parkAll(2);
    ParkedHeader file = node.wal.parked().files().getFirst();
    node.wal.parked().scrub(file, () -> scrubs++);
    node.settle();
    assertEquals(1, files().size());
    disk.bytes(file.file())[9000] ^= 1;
    node.wal.parked().scrub(file, () -> scrubs++);
    node.settle();
    assertEquals(2, scrubs);
    assertEquals(List.of(), files());
    moveOn();
    boot();
  }

  @Test
  void whenASnapshotIsLostTheLogKeepsWhatLiesBetweenItAndTheFiles() {
    append(1, 1, 1, 10);
    append(2, 1, 10, 100);
    snapshots.take(node, 2, 5, 1);
    parkAll(2);
    node.wal.uncovered(2, 0);
    moveOn();
    assertReads(2);
    assertEquals(0, node.durable.group(2).before);
  }

  private List<Long> check(FileId file) {
    ByteBuffer superblock = ByteBuffer.wrap(disk.bytes(Superblock.FILE).clone());
    Superblock newest = Objects.requireNonNull(SuperblockFile.read(superblock).newest());
    return ParkedCheck.of(newest, disk.image(), file).damages().stream()
        .map(DamagedRange::offset)
        .toList();
  }

  @Test
  @Tag("full")
  void aCrashAtAnyMomentLosesNothing() {
    Random random = new Random(1);
    int bootsWithParked = 0;
    for (int life = 0; life < Integer.getInteger("lives", 100); life++) {
      for (int steps = random.nextInt(200); steps > 0; steps--) {
        step(random);
      }
      ModelLog durable = node.durable;
      ModelLog staged = node.staged;
      disk.crash(random);
      node = WalNode.boot(disk, config, snapshots);
      assertEquals("", node.haltMessage);
      assertTrue(node.recovered.hasEntriesOf(durable) || node.recovered.hasEntriesOf(staged));
      snapshots.checkNeeded(node.recovered);
      long fileBytes = files().stream().mapToLong(file -> disk.bytes(file).length).sum();
      assertEquals(fileBytes, node.wal.parked().bytes(), "only files that count are left");
      bootsWithParked += fileBytes > 0 ? 1 : 0;
      assertReads(1 + random.nextInt(GROUPS));
    }
    assertTrue(bootsWithParked > 30, "boots with parked entries: " + bootsWithParked);
  }

  private void step(Random random) {
    int group = 1 + random.nextInt(GROUPS);
    ModelLog.Group log = node.staged.group(group);
    long covered = snapshots.index(group);
    int lot = random.nextInt(10);
    if (!disk.pending.isEmpty() && lot < 7) {
      disk.complete(random.nextInt(disk.pending.size()), node.queue);
    } else if (!node.wal.idle()) {
      return;
    } else if (snapshots.isAhead(group, log.lastIndex())) {
      node.start(group, covered, snapshots.term(group));
    } else if (lot < 3 && !node.wal.parked().isWriting() && isPinning(group)) {
      node.wal.parked().park(group, this);
    } else if (lot == 3 && random.nextInt(4) == 0) {
      snapshots.take(node, random);
    } else {
      if (lot == 4 && log.lastIndex() > covered) {
        node.truncate(group, covered + 1 + random.nextInt((int) (log.lastIndex() - covered)));
      }
      // A new term for each batch, so that no index has two entries of one term.
      node.append(group, lastTerm += 2, random.nextInt(9000), random.nextInt(100));
    }
    if (node.wal.idle()) {
      node.wal.submit();
    }
    node.queue.emit(disk);
  }

  private boolean isPinning(int group) {
    long safe = Math.max(snapshots.index(group), node.wal.parked().lastIndex(group));
    return node.durable.group(group).lastIndex() > safe;
  }

  private void append(int group, long term, int count, int bytes) {
    for (int i = 0; i < count; i++) {
      assertEquals(1, node.append(group, term, bytes));
      node.commit();
    }
  }

  private void parkAll(int group) {
    while (isPinning(group)) {
      int before = filesMade;
      node.wal.parked().park(group, this);
      node.settle();
      assertEquals(before + 1, filesMade);
    }
    assertFalse(node.wal.parked().isWriting());
  }

  /** Group 1 fills some segments. */
  private void moveOn() {
    for (int i = 0; i < 8; i++) {
      append(1, 1, 1, 30_000);
      snapshots.take(node, 1, node.durable.group(1).lastIndex(), 1);
    }
    node.settle();
  }

  private void boot() {
    ModelLog durable = node.durable;
    node = WalNode.boot(disk, config, snapshots);
    assertTrue(node.recovered.hasEntriesOf(durable));
    snapshots.checkNeeded(node.recovered);
  }

  private void assertReads(int group) {
    assertReads(group, node.durable.group(group));
  }

  private void assertReads(int group, ModelLog.Group log) {
    List<ModelLog.Entry> read = new ArrayList<>();
    while (read.size() < log.entries.size()) {
      node.wal.read(
          group,
          log.before + 1 + read.size(),
          10_000,
          (first, count, buffer, offset, length) -> {
            assertTrue(count == 1 || (count > 1 && length <= 10_000));
            read.addAll(ModelLog.decode(count, buffer, offset, length));
          });
      node.settle();
    }
    assertEquals(log.entries, read);
  }

  private List<FileId> files() {
    return disk.files.keySet().stream().filter(file -> file.kind() == FileId.Kind.PARKED).toList();
  }
}
