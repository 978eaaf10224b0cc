package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.store.lsm.TableSizes;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.SnapshotNeeds;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Checks the budget against a model that creates and deletes files one by one. */
class DiskBudgetTest {

  /** One group: its memtable, the file of its newest snapshot, and the size of each sorted run. */
  private record Group(long payloadBytes, long snapshotBytes, List<Long> runs) {
    long tableBytes() {
      return runs.stream().mapToLong(Long::longValue).sum();
    }
  }

  private record Node(Limits limits, List<Group> groups, int logFiles) {
    static Node draw(long seed) {
      Random random = new Random(seed);
      Limits limits = Limits.DEFAULT.but().walSegmentBytes(8 << (20 + random.nextInt(4))).build();
      List<Group> groups =
          Stream.generate(() -> group(random)).limit(1 + random.nextInt(5)).toList();
      return new Node(limits, groups, 1 + random.nextInt(12));
    }

    private static Group group(Random random) {
      long payloadBytes = size(random);
      long savedBytes = random.nextBoolean() ? payloadBytes : size(random);
      return new Group(
          payloadBytes,
          SnapshotFiles.newFileBytes(savedBytes),
          Stream.generate(() -> size(random)).limit(random.nextInt(12)).toList());
    }

    private static long size(Random random) {
      return 4096 * (1 + random.nextLong(1L << random.nextInt(19)));
    }

    long logBytes() {
      return (long) logFiles * limits.walSegmentBytes();
    }

    long workBytes() {
      return groups.stream()
          .mapToLong(each -> TableSizes.workBytes(limits, each.tableBytes(), each.runs.size()))
          .max()
          .orElseThrow();
    }

    DiskBudget divide(DiskBudget budget, long capacityBytes) {
      SnapshotNeeds needs = new SnapshotNeeds();
      groups.forEach(each -> needs.add(each.payloadBytes, each.snapshotBytes));
      budget.divide(capacityBytes, logBytes(), workBytes(), needs);
      return budget;
    }

    boolean admitsValues(long capacityBytes) {
      DiskBudget budget = divide(new DiskBudget(limits), capacityBytes);
      return !budget.isFull() && !budget.mustShrinkLog();
    }

    /** The smallest disk, beside the tables, on which the node admits values. */
    long minCapacityBytes() {
      long refused = 0;
      for (long step = 1L << 40; step > 0; step /= 2) {
        refused += admitsValues(refused + step) ? 0 : step;
      }
      return refused + 1;
    }
  }

  /** Frees a disk in the worst case: nothing is garbage, and the keys of all runs interleave. */
  private static final class Recovery {
    private final Node node;
    private final long[] snapshotBytes;
    private long usedBytes;
    private long peakBytes;

    Recovery(Node node) {
      this.node = node;
      snapshotBytes = node.groups.stream().mapToLong(Group::snapshotBytes).toArray();
      create(node.logBytes() + Arrays.stream(snapshotBytes).sum());
    }

    static long peakBytes(Node node, long seed) {
      Recovery recovery = new Recovery(node);
      recovery.logDeletions();
      for (int group = 0; group < node.groups.size(); group++) {
        recovery.snapshot(group);
      }
      recovery.flushAndCompact(Math.floorMod(seed, node.groups.size()));
      return recovery.peakBytes;
    }

    /** A log with two files continues in one, while snapshots free the other. */
    private void logDeletions() {
      create(node.logFiles == 1 ? node.limits.walSegmentBytes() : 0);
    }

    private void snapshot(int group) {
      long bytes = SnapshotFiles.leastFileBytes(node.groups.get(group).payloadBytes);
      create(bytes);
      usedBytes -= snapshotBytes[group];
      snapshotBytes[group] = bytes;
    }

    /** An input table is deleted once it has been read, and a snapshot has committed the output. */
    private void flushAndCompact(int number) {
      Group group = node.groups.get(number);
      long totalBytes = group.tableBytes();
      long tableBytes = TableSizes.tableBytes(node.limits, totalBytes);
      create(totalBytes == 0 ? 0 : tableBytes); // the tombstones

      long deletedBytes = 0;
      for (long written = tableBytes; written < totalBytes + tableBytes; written += tableBytes) {
        create(tableBytes);
        snapshot(number);
        double share = Math.min(1, (double) written / totalBytes);
        long readBytes =
            group.runs.stream()
                .mapToLong(run -> (long) (run * share) / tableBytes * tableBytes)
                .sum();
        usedBytes -= readBytes - deletedBytes;
        deletedBytes = readBytes;
      }
    }

    private void create(long bytes) {
      usedBytes += bytes;
      peakBytes = Math.max(peakBytes, usedBytes);
    }
  }

  @Property(tries = 5_000, seed = "1")
  void everyAdmittedStateCanDeleteFlushCompactAndSnapshot(@ForAll long seed) {
    Node node = Node.draw(seed);
    assertTrue(Recovery.peakBytes(node, seed) <= node.minCapacityBytes(), node::toString);
  }

  @Test
  void theModelRunsOutOfSpaceWithHalfTheWorkingSpace() {
    assertTrue(
        LongStream.range(0, 200)
            .anyMatch(
                seed -> {
                  Node node = Node.draw(seed);
                  return Recovery.peakBytes(node, seed)
                      > node.minCapacityBytes() - node.workBytes() / 2;
                }));
  }

  @Property(seed = "1")
  void aLogThatGrowsToItsLimitLeavesThatSpace(@ForAll long seed) {
    Node node = Node.draw(seed);
    long capacityBytes = node.minCapacityBytes() + new Random(seed).nextLong(1L << 30);
    assertTrue(node.admitsValues(capacityBytes), "more space never makes a disk full");
    int maxFiles = node.divide(new DiskBudget(node.limits), capacityBytes).maxFiles(0);
    Node grown = new Node(node.limits, node.groups, maxFiles);
    assertTrue(Recovery.peakBytes(grown, seed) <= capacityBytes, grown::toString);
  }

  @Property(seed = "1")
  void theMissingSpaceEndsAFullDiskWhateverCameBefore(@ForAll long seed) {
    Node node = Node.draw(seed);
    DiskBudget budget = node.divide(new DiskBudget(node.limits), 0);
    long missingBytes = budget.missingBytes();
    assertEquals(1, node.divide(budget, missingBytes - 1).missingBytes());
    assertTrue(budget.isFull());
    assertFalse(node.divide(budget, missingBytes).isFull());
  }
}
