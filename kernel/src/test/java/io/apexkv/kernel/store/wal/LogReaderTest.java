package io.apexkv.kernel.store.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.store.io.Sectors;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class LogReaderTest {

  private final Config config = WalNode.config(3);

  @Property(tries = 60)
  void anyRangeReadsBackAsItWasWrittenAlsoAfterARestart(@ForAll long seed, @ForAll boolean isWide) {
    Config config = isWide ? WalNode.withWideWindow(3) : this.config;
    Random random = new Random(seed);
    WalNode node = WalNode.boot(WalNode.formatted(config), config);
    for (int batch = 0; batch < 60; batch++) {
      stage(node, random);
      node.commit();
    }
    readAll(node, random);
    WalNode restarted = WalNode.boot(node.disk, config);
    readAll(restarted, random);
    stage(restarted, random);
    restarted.commit();
    readAll(restarted, random);
    assertNull(restarted.haltReason, restarted.haltMessage);
  }

  private static void stage(WalNode node, Random random) {
    int largest = random.nextInt(8) == 0 ? 9000 : 400;
    for (int group = 1; group <= 3; group++) {
      int size = node.staged.group(group).entries.size();
      if (random.nextInt(10) == 0 && size > 0) {
        node.truncate(group, 1 + size - random.nextInt(1 + Math.min(size, 30)));
      }
      node.append(group, 1, random.ints(random.nextInt(9), 0, largest).toArray());
    }
  }

  /** Reads every group from end to end, in random portions, with all groups' reads mixed. */
  private static void readAll(WalNode node, Random random) {
    List<List<ModelLog.Entry>> found = new ArrayList<>();
    for (int group = 1; group <= 3; group++) {
      found.add(new ArrayList<>());
      readOn(node, random, group, found.getLast());
    }
    node.settle();
    for (int group = 1; group <= 3; group++) {
      assertEquals(node.durable.group(group).entries, found.get(group - 1));
    }
  }

  private static void readOn(WalNode node, Random random, int group, List<ModelLog.Entry> found) {
    long index = found.size() + 1L;
    if (index > node.durable.group(group).entries.size()) {
      return;
    }
    int maxBytes = 1 + random.nextInt(random.nextBoolean() ? 1000 : 100_000);
    node.wal.read(
        group,
        index,
        maxBytes,
        (first, count, buffer, offset, length) -> {
          assertEquals(index, first);
          assertTrue(count == 1 || (count > 1 && length <= maxBytes), count + " entries");
          found.addAll(ModelLog.decode(count, buffer, offset, length));
          readOn(node, random, group, found);
        });
  }

  @Test
  void oneReadGathersTheEntriesOfManyBatches() {
    WalNode node = WalNode.boot(WalNode.formatted(config), WalNode.withWideWindow(3));
    for (int batch = 0; batch < 10; batch++) {
      node.append(1, 1, 10, 20);
      node.append(2, 1, 30);
      node.commit();
    }
    List<Integer> counts = new ArrayList<>();
    node.wal.read(1, 3, 1 << 20, (first, count, buffer, offset, length) -> counts.add(count));
    node.settle();
    assertEquals(List.of(18), counts);
  }

  @Test
  void toReadALongLogBackReadsItsBytesAboutOnce() {
    int batches = 400;
    WalNode node = WalNode.boot(WalNode.formatted(config), WalNode.withWideWindow(3));
    for (int batch = 0; batch < batches; batch++) {
      node.append(1, 1, 1000, 1000, 1000); // one block
      node.commit();
    }
    node.disk.bytesRead = 0;
    int[] found = {0};
    while (found[0] < 3 * batches) {
      node.wal.read(
          1, found[0] + 1, 1 << 20, (first, count, buffer, offset, length) -> found[0] += count);
      node.settle();
    }
    double times = node.disk.bytesRead / (double) (batches * Sectors.BLOCK_BYTES);
    assertTrue(times < 1.25, times + " times");
  }

  @Test
  void manyGroupsThatBeginAtDifferentPlacesShareTheirReads() {
    int groups = 32;
    int batches = 400;
    Config config = WalNode.withWideWindow(groups);
    WalNode node = WalNode.boot(WalNode.formatted(config), config);
    node.isModelled = false;
    for (int batch = 0; batch < batches; batch++) {
      for (int group = 1; group <= groups; group++) {
        node.append(group, 1, 150); // two blocks in all
      }
      node.commit();
    }
    node.disk.bytesRead = 0;
    List<List<ModelLog.Entry>> found = new ArrayList<>();
    for (int group = 1; group <= groups; group++) {
      found.add(new ArrayList<>(node.staged.group(group).entries.subList(0, 10 * (group - 1))));
      readToEnd(node, group, found.getLast());
    }
    node.settle();
    for (int group = 1; group <= groups; group++) {
      assertEquals(node.staged.group(group).entries, found.get(group - 1));
    }
    double times = node.disk.bytesRead / (double) node.wal.usedBytes();
    assertTrue(times < 3, times + " times");
  }

  private static void readToEnd(WalNode node, int group, List<ModelLog.Entry> found) {
    if (found.size() < node.staged.group(group).entries.size()) {
      node.wal.read(
          group,
          found.size() + 1L,
          1 << 20,
          (first, count, buffer, offset, length) -> {
            found.addAll(ModelLog.decode(count, buffer, offset, length));
            readToEnd(node, group, found);
          });
    }
  }

  @Test
  void aReaderThatRepeatsItsReadKeepsNoOtherOneWaiting() {
    WalNode node = WalNode.boot(WalNode.formatted(config), config);
    node.fill(1, 1000, 200_000);
    int[] repeats = {0};
    ReadHandler[] again = new ReadHandler[1];
    again[0] =
        (first, count, buffer, offset, length) -> {
          if (++repeats[0] < 100) {
            node.wal.read(1, 1, 10, again[0]);
          }
        };
    node.wal.read(1, 1, 10, again[0]);
    List<Integer> waited = new ArrayList<>();
    node.wal.read(
        1,
        node.durable.group(1).lastIndex(),
        10,
        (first, count, buffer, offset, length) -> waited.add(repeats[0]));
    node.settle();
    assertTrue(waited.getFirst() < 5, waited + " reads came first");
  }

  @Test
  void entriesThatAreKeptStayUntilTheReadIsEnded() {
    WalNode node = WalNode.boot(WalNode.formatted(config), config);
    node.append(1, 1, 10, 20);
    node.commit();
    List<Integer> counts = new ArrayList<>();
    node.wal.read(
        1,
        1,
        1,
        (first, count, buffer, offset, length) -> {
          counts.add(count);
          node.wal.keepRead();
        });
    node.wal.read(1, 1, 1000, (first, count, buffer, offset, length) -> counts.add(count));
    node.settle();
    assertEquals(List.of(1), counts);
    node.wal.endRead();
    assertEquals(0, node.wal.nextDeadlineNanos(), "the second one shares the read");
    node.wal.time(0);
    assertEquals(List.of(1, 2), counts);
  }

  @Test
  void entriesTruncatedWhileTheyAreReadDoNotComeBack() {
    WalNode node = WalNode.boot(WalNode.formatted(config), config);
    node.append(1, 1, 10, 20, 30);
    node.commit();
    List<Integer> counts = new ArrayList<>();
    node.wal.read(1, 2, 1000, (first, count, buffer, offset, length) -> counts.add(count));
    node.wal.read(1, 3, 1000, (first, count, buffer, offset, length) -> counts.add(count));
    node.wal.read(1, 1, 1000, (first, count, buffer, offset, length) -> counts.add(count));
    node.queue.emit(node.disk);
    node.truncate(1, 2);
    node.settle();
    assertEquals(List.of(0, 0, 1), counts);
  }

  @Test
  void entriesReplacedWhileTheyAreReadComeBackAsTheNewOnes() {
    WalNode node = WalNode.boot(WalNode.formatted(config), config);
    node.append(1, 1, 10, 20, 30);
    node.commit();
    List<ModelLog.Entry> found = new ArrayList<>();
    node.wal.read(
        1,
        2,
        1000,
        (first, count, buffer, offset, length) ->
            found.addAll(ModelLog.decode(count, buffer, offset, length)));
    node.queue.emit(node.disk);
    node.truncate(1, 2);
    node.append(1, 5, 40, 50);
    node.wal.submit();
    node.queue.emit(node.disk);
    node.disk.complete(1, node.queue); // the batch, before the read
    assertEquals(3, node.durable.group(1).entries.size());
    node.settle();
    assertEquals(node.durable.group(1).entries.subList(1, 3), found);
  }

  @Test
  void aBatchThatBecameDurableAfterTheDiskHadReadIsNotLookedFor() {
    WalNode node = WalNode.boot(WalNode.formatted(config), config);
    node.append(1, 1, 10, 20);
    node.commit();
    List<Integer> counts = new ArrayList<>();
    node.wal.read(1, 1, 1000, (first, count, buffer, offset, length) -> counts.add(count));
    node.queue.emit(node.disk);
    node.disk.readNow();
    node.append(1, 1, 30);
    node.wal.submit();
    node.queue.emit(node.disk);
    node.disk.complete(1, node.queue); // the batch, before the read
    assertEquals(3, node.durable.group(1).entries.size());
    node.settle();
    assertNull(node.haltReason, node.haltMessage);
    assertEquals(List.of(2), counts);
  }

  @Property(tries = 100)
  void aDiskMayReadAndAnswerInWhateverOrderItLikes(@ForAll long seed, @ForAll boolean isWide) {
    Config config = isWide ? WalNode.withWideWindow(3) : this.config;
    Random random = new Random(seed);
    WalNode node = WalNode.boot(WalNode.formatted(config), config);
    int[] unanswered = {0};
    for (int step = 0; step < 300; step++) {
      if (node.wal.idle()) {
        readAnywhere(node, random, unanswered);
        stage(node, random);
        node.wal.submit();
      }
      node.queue.emit(node.disk);
      for (ModelDisk.Pending write : node.disk.pending) {
        if (write.kind().equals("write") && random.nextBoolean()) {
          node.disk.keep(write, random.nextInt((int) write.length() / 512)); // before the rest
        }
      }
      if (random.nextInt(4) == 0) {
        node.disk.readNow();
      }
      if (!node.disk.pending.isEmpty()) {
        node.disk.complete(random.nextInt(node.disk.pending.size()), node.queue);
      }
    }
    node.settle();
    assertNull(node.haltReason, node.haltMessage);
    assertEquals(0, unanswered[0]);
  }

  private static void readAnywhere(WalNode node, Random random, int[] unanswered) {
    int group = 1 + random.nextInt(3);
    int entries = node.durable.group(group).entries.size();
    if (entries == 0) {
      return;
    }
    unanswered[0]++;
    node.wal.read(
        group,
        1 + random.nextInt(entries),
        1 + random.nextInt(100_000),
        (first, count, buffer, offset, length) -> {
          unanswered[0]--;
          List<ModelLog.Entry> found = ModelLog.decode(count, buffer, offset, length);
          for (int i = 0; i < count; i++) { // none if they are truncated
            assertEquals(node.staged.group(group).entries.get((int) first - 1 + i), found.get(i));
          }
        });
  }

  @Test
  void aReadOfWhatIsNotDurableIsABrokenInvariant() {
    WalNode node = WalNode.boot(WalNode.formatted(config), config);
    node.append(1, 1, 10);
    ReadHandler handler = (first, count, buffer, offset, length) -> {};
    assertThrows(InvariantViolation.class, () -> node.wal.read(1, 1, 10, handler));
    node.commit();
    node.wal.read(1, 1, 10, handler);
    assertThrows(InvariantViolation.class, () -> node.wal.read(1, 2, 10, handler));
    assertThrows(InvariantViolation.class, () -> node.wal.read(1, 0, 10, handler));
  }

  @Test
  void damageUnderAReadIsReportedAndGivesNoEntries() {
    WalNode node = WalNode.boot(WalNode.formatted(config), config);
    node.append(1, 1, 10);
    node.commit();
    node.append(1, 1, 3000);
    node.commit();
    node.disk.segment(1)[4096 + 1024] ^= 1;
    List<Integer> counts = new ArrayList<>();
    node.wal.read(1, 2, 10, (first, count, buffer, offset, length) -> counts.add(count));
    node.settle();
    assertTrue(node.isServing(), node.haltMessage);
    assertEquals(4096, node.repairs.open().getFirst().offset());
    assertEquals(2, node.wal.salvage().unreadableIndex(1));
    assertEquals(List.of(0), counts);
  }

  @Test
  void aReadThatFailsOnceIsRepeated() {
    WalNode node = WalNode.boot(WalNode.formatted(config), config);
    node.append(1, 1, 10);
    node.commit();
    List<Integer> counts = new ArrayList<>();
    node.wal.read(1, 1, 10, (first, count, buffer, offset, length) -> counts.add(count));
    node.disk.failKind = "read";
    node.disk.failNext = DiskStatus.IO_ERROR;
    node.settle();
    assertEquals(List.of(1), counts);
    assertTrue(node.repairs.isHealthy());
  }
}
