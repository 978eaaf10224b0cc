package io.apexkv.kernel.store.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.kit.SeededRuns;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whatever a crash leaves, what was acknowledged is there and nothing else is: random lives of a
 * node, each ended by a crash at a random place, with marks that show that the rare cases came up.
 */
@Tag("full")
class WalCrashTest {

  private static final int SEEDS = 200;
  private static final int LIVES = 12;

  /** Small, so that files are soon used again. */
  private static final int SEGMENT_BYTES = 64 << 10;

  private final SeededRuns runs = new SeededRuns();

  @Test
  void whatWasAcknowledgedSurvivesAnySeriesOfCrashes() {
    runs.run(SEEDS, this::lives);
    runs.assertMarks(
        "batch without a completion survived",
        "crash during recovery",
        "file used again",
        "hard state only in the superblock",
        "log began behind a snapshot",
        "next segment used",
        "torn batch cut");
  }

  private void lives(Random random) {
    int segmentBytes = runs.size(SEGMENT_BYTES, 4 << 20);
    Config config =
        WalNode.trimming(
                1 + random.nextInt(runs.size(4, 64)),
                segmentBytes,
                (long) random.nextInt(4) * segmentBytes + 1)
            .with(new HeapMemory(runs.size(HeapMemory.CHUNK_BYTES, 4 << 20), 10_000));
    ModelSnapshots snapshots = new ModelSnapshots(config.groups());
    ModelDisk disk = WalNode.formatted(config);
    ModelLog durable = new ModelLog(config.groups());
    ModelLog staged = durable;
    long lastBoot = 0;
    for (int life = 0; life < runs.size(LIVES, 4); life++) {
      ModelLog onDisk = scan(disk, config);
      WalNode node = new WalNode(disk, config, snapshots);
      node.recover();
      boolean crashed = runUntilServing(node, random);
      assertNull(node.haltReason, node.haltMessage);
      if (crashed) {
        runs.mark("crash during recovery");
        continue; // the next life must find the same
      }
      assertTrue(node.bootCounter > lastBoot, "boot counters grow");
      lastBoot = node.bootCounter;
      checkRecovered(node.recovered, durable, staged);
      assertTrue(node.recovered.hasEntriesOf(onDisk), "an outside scan finds the same");
      snapshots.checkNeeded(node.recovered);
      if (node.torn) {
        runs.mark("torn batch cut");
      }
      live(node, snapshots, random);
      assertNull(node.haltReason, node.haltMessage);
      if (node.wal.usedBytes() > SEGMENT_BYTES) {
        runs.mark("next segment used");
      }
      if (node.wal.writtenBytes() / SEGMENT_BYTES > disk.files.size()) {
        runs.mark("file used again");
      }
      disk.crash(random);
      durable = node.durable;
      staged = node.staged;
    }
  }

  /** What a crash leaves is no damage. */
  private static ModelLog scan(ModelDisk disk, Config config) {
    ModelLog found = new ModelLog(config.groups());
    assertEquals(List.of(), WalNode.check(disk, found).damages());
    return found;
  }

  /** Recovers with completions in order; true if a crash came in between. */
  private static boolean runUntilServing(WalNode node, Random random) {
    int steps = random.nextInt(4) == 0 ? random.nextInt(20) : Integer.MAX_VALUE;
    node.queue.emit(node.disk);
    while (!node.isServing() && node.haltReason == null) {
      assertTrue(!node.disk.pending.isEmpty(), "recovery goes on");
      if (steps-- == 0) {
        node.disk.crash(random);
        return true;
      }
      node.disk.complete(0, node.queue);
      node.queue.emit(node.disk);
    }
    return false;
  }

  /** All of the batch under way is there, or nothing of its entries; hard states may be. */
  private void checkRecovered(ModelLog found, ModelLog durable, ModelLog staged) {
    boolean whole = found.hasEntriesOf(staged);
    assertTrue(whole || found.hasEntriesOf(durable), "a durable log, or one batch more");
    if (whole && !staged.hasEntriesOf(durable)) {
      runs.mark("batch without a completion survived");
    }
    for (int i = 0; i < found.groups.size(); i++) {
      ModelLog.Group group = found.groups.get(i);
      boolean old = hasHardStateOf(group, durable.groups.get(i));
      boolean fresh = hasHardStateOf(group, staged.groups.get(i));
      boolean logged = whole && !staged.hasEntriesOf(durable);
      assertTrue(fresh || (old && !logged), "the hard state that was acknowledged, or newer");
      if (!whole && !old) {
        runs.mark("hard state only in the superblock");
      }
    }
  }

  private static boolean hasHardStateOf(ModelLog.Group found, ModelLog.Group expected) {
    return found.term == expected.term && found.votedFor == expected.votedFor;
  }

  private void live(WalNode node, ModelSnapshots snapshots, Random random) {
    int steps = random.nextInt(120);
    int largest =
        1
            + random.nextInt(
                random.nextBoolean() ? 200 : runs.size(3000, (256 << 10) / node.config.groups()));
    for (int step = 0; step < steps; step++) {
      if (node.wal.idle() && random.nextInt(3) > 0) {
        stage(node, snapshots, random, largest);
        node.wal.submit();
      }
      if (random.nextInt(4) == 0) {
        snapshots.take(node, random);
      }
      node.queue.emit(node.disk);
      if (!node.disk.pending.isEmpty() && random.nextInt(3) > 0) {
        node.disk.complete(random.nextInt(node.disk.pending.size()), node.queue);
      }
    }
    node.queue.emit(node.disk);
  }

  /** What the groups of a node may stage: hard state, truncation, entries. */
  private void stage(WalNode node, ModelSnapshots snapshots, Random random, int largest) {
    node.staged = node.durable.copy();
    for (int id = 1; id <= node.config.groups(); id++) {
      ModelLog.Group group = node.staged.group(id);
      if (random.nextInt(8) == 0) {
        boolean votes = group.votedFor == 0 && random.nextBoolean();
        node.hardState(id, votes ? group.term : group.term + 1, random.nextInt(4));
      }
      if (snapshots.isAhead(id, group.lastIndex())) {
        if (!node.start(id, snapshots.index(id), snapshots.term(id))) {
          continue;
        }
        runs.mark("log began behind a snapshot");
      }
      long cuttable = group.lastIndex() - Math.max(snapshots.index(id), group.before);
      if (random.nextInt(8) == 0 && cuttable > 0) {
        node.truncate(id, group.lastIndex() - random.nextInt((int) Math.min(4, cuttable)));
      }
      int calls = random.nextInt(3);
      for (int call = 0; call < calls; call++) {
        int[] sizes = random.ints(random.nextInt(12), 0, largest).toArray();
        node.append(id, Math.max(group.lastTerm(), Math.max(1, group.term)), sizes);
      }
    }
  }
}
