package io.apexkv.kernel.store.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.base.TimerQueue;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A disk without room for another log segment: the log goes on to its end, and waits there. */
class FullDiskTest {

  private static final long SECOND = 1_000_000_000L;

  private final Config config = WalNode.config(2);
  private final ModelDisk disk = WalNode.formatted(config);
  private WalNode node = WalNode.boot(disk, config);
  private long now = 5 * SECOND;

  /** Writes entries until the disk refuses a segment. */
  private void fill() {
    disk.full = true;
    while (!node.wal.isFull()) {
      node.append(1, 1, 4000);
      node.commit();
    }
  }

  /** Another second passes. */
  private void elapse() {
    node.wal.time(now);
    now += SECOND;
    node.wal.time(now);
    node.settle();
  }

  /** Writes small entries until none fits. */
  private int writeToTheEnd() {
    int batches = 0;
    while (node.wal.idle() && node.append(1, 1, 100) == 1) {
      node.commit();
      batches++;
    }
    return batches;
  }

  @Test
  void theLogGoesOnToTheEndOfItsLastSegment() {
    fill();
    assertNull(node.haltReason, node.haltMessage);
    long room = node.wal.roomBytes();
    assertTrue(room > WalNode.SEGMENT_BYTES / 2, "so much is left at least: " + room);
    int batches = writeToTheEnd();
    assertTrue(batches > 20, "batches: " + batches);
    assertEquals(WalNode.SEGMENT_BYTES, node.wal.usedBytes(), "to the last block");
    assertFalse(node.wal.idle());
    assertTrue(node.wal.roomBytes() <= 0, "nothing is left");
    WalNode next = WalNode.boot(disk, config);
    assertTrue(next.recovered.hasEntriesOf(node.durable), next.haltMessage);
  }

  @Test
  void anEntryThatDoesNotFitAnyMoreLeavesRoomForAVote() {
    fill();
    while (node.append(1, 1, 30_000) == 1) {
      node.commit();
    }
    assertTrue(node.hardState(2, 7, 3));
    node.commit();
    assertEquals(7, node.durable.group(2).term);
  }

  @Test
  void itIsTriedAgainEachSecondUntilThereIsRoom() {
    fill();
    writeToTheEnd();
    assertEquals(TimerQueue.NONE, node.wal.nextDeadlineNanos());
    node.wal.time(now);
    assertEquals(now + SECOND, node.wal.nextDeadlineNanos(), "no sooner");
    for (int attempt = 0; attempt < 5; attempt++) {
      elapse();
      assertTrue(node.wal.isFull());
    }
    disk.full = false;
    elapse();
    assertFalse(node.wal.isFull());
    assertEquals(TimerQueue.NONE, node.wal.nextDeadlineNanos());
    assertEquals(WalNode.SEGMENT_BYTES, disk.bytes(WalNode.segment(2)).length);
    assertEquals(1, node.append(1, 1, 30_000));
    node.commit();
    WalNode next = WalNode.boot(disk, config);
    assertTrue(next.recovered.hasEntriesOf(node.durable), next.haltMessage);
  }

  @Test
  void aNodeStartsOnAFullDiskAndGoesOn() {
    fill();
    node.append(1, 1, 10);
    node.hardState(1, 3, 1);
    node.commit();
    ModelLog durable = node.durable;
    node = WalNode.boot(disk, config);
    assertTrue(node.isServing(), node.haltMessage);
    assertTrue(node.recovered.hasEntriesOf(durable));
    assertTrue(node.wal.isFull());
    assertEquals(1, node.append(1, 3, 10));
    node.commit();
    disk.full = false;
    elapse();
    assertFalse(node.wal.isFull());
  }

  /** What is left is too little for any batch, and enough for hard states. */
  @Test
  void aNodeStartsNearTheEndOfItsLog() {
    node.hardState(1, 3, 1);
    fill();
    while (node.append(1, 3, 30_000) == 1) {
      node.commit();
    }
    node = WalNode.boot(disk, config);
    node.wal.time(now);
    node.settle();
    assertTrue(node.isServing(), node.haltMessage);
    assertTrue(node.wal.isFull());
    assertEquals(1, node.append(1, 3, 10));
  }

  @Test
  void aNodeWhoseLogIsAtItsVeryEndServesAndVotes() {
    node.hardState(1, 3, 1);
    fill();
    writeToTheEnd();
    node = WalNode.boot(disk, config);
    elapse();
    assertTrue(node.isServing(), node.haltMessage);
    assertFalse(node.wal.idle());
    assertTrue(node.wal.takesOnlyVotes());
    assertTrue(node.wal.hardState(1, 4, 2));
    node.wal.submit();
    node.settle();
    node = WalNode.boot(disk, config);
    disk.full = false;
    elapse();
    elapse();
    assertTrue(node.wal.idle(), node.haltMessage);
    assertEquals(4, node.recovered.group(1).term);
    assertEquals(2, node.recovered.group(1).votedFor);
  }

  /** The group gets a head with its first term, and the very next batch begins a segment. */
  @Test
  void aFirstVoteWhileTheNextSegmentIsRecordedGetsItsHead() {
    node.hardState(1, 3, 1);
    fill();
    writeToTheEnd();
    disk.full = false;
    node.wal.time(now);
    node.wal.time(now + SECOND);
    while (!node.wal.awaitsSuperblock()) {
      node.queue.emit(disk);
      disk.complete(0, node.queue);
    }
    assertTrue(node.wal.takesOnlyVotes());
    assertTrue(node.wal.hardState(0, 1, 2));
    node.wal.submit();
    node.settle();
    List<Long> heads = new ArrayList<>();
    LogVisitor visitor =
        new LogVisitor() {
          @Override
          public void head(long group, long lastIndex, long lastTerm) {
            heads.add(group);
          }
        };
    assertEquals(List.of(), WalNode.check(disk, visitor).damages());
    assertEquals(List.of(1L, 2L, 0L, 1L, 2L), heads, "of both segments");
  }

  @Test
  void aFirstStartNeedsASegmentAndSaysSo() {
    ModelDisk empty = WalNode.formatted(config);
    empty.full = true;
    WalNode first = WalNode.boot(empty, config);
    assertEquals(HaltReason.DISK_FAILURE, first.haltReason);
    assertTrue(first.haltMessage.contains("make room for 262144 bytes"), first.haltMessage);
  }
}
