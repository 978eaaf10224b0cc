package io.apexkv.kernel.store.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.kit.SeededRuns;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.wal.ModelDisk;
import io.apexkv.kernel.wire.Configuration;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Whatever a crash leaves, the last snapshot that was whole is there, or a newer whole one: random
 * lives of a node that writes snapshots, each ended by a crash at a random place.
 */
final class SnapshotCrashTest {

  private static final int SEEDS = 150;
  private static final int LIVES = 12;
  private static final int GROUPS = 3;
  private static final int CHUNK_BYTES = 64 << 10;

  private final SeededRuns runs = new SeededRuns();

  /** By group: the last snapshot that was said to be durable, and the one that was under way. */
  private final long[] durable = new long[GROUPS + 1];

  private final long[] begun = new long[GROUPS + 1];

  @Test
  void aWholeSnapshotSurvivesAnySeriesOfCrashes() {
    runs.run(SEEDS, this::lives);
    runs.assertMarks(
        "an older file was written over",
        "crash after all slices",
        "crash before all slices",
        "file made anew",
        "snapshot without a completion survived");
  }

  @Test
  void filesLoseTheirHeadroomWhenTheDataStopsGrowing() {
    Node node = new Node(new ModelDisk(), 1);
    node.boot();
    int payloadBytes = 16 << 20;
    int created = 0;
    for (int index = 1; index <= 6; index++) {
      if (!node.files.fits(1, payloadBytes)) {
        node.files.make(1, payloadBytes, exists -> assertTrue(exists));
        node.disk.settle(node.queue);
        created++;
      }
      node.files.written(
          new SnapshotHeader(
              1, index, 1, 1, 0, 0, payloadBytes, 0, 0, 0, false, Configuration.FIRST, 0),
          index);
    }
    assertEquals(3, created);
    assertTrue(node.files.bytes(1) < 2.25 * payloadBytes);
  }

  private void lives(Random random) {
    ModelDisk disk = new ModelDisk();
    for (int group = 1; group <= GROUPS; group++) {
      durable[group] = 0;
      begun[group] = 0;
    }
    for (int life = 1; life <= runs.size(LIVES, 4); life++) {
      Node node = new Node(disk, life);
      node.boot();
      for (int group = 1; group <= GROUPS; group++) {
        check(node, group);
      }
      for (int snapshots = random.nextInt(6); snapshots > 0; snapshots--) {
        node.write(1 + random.nextInt(GROUPS), Integer.MAX_VALUE, random);
      }
      if (!node.write(1 + random.nextInt(GROUPS), random.nextInt(runs.size(25, 100)), random)) {
        runs.mark(node.writer.canWrite() ? "crash before all slices" : "crash after all slices");
      }
      disk.crash(random);
    }
  }

  /** What counts is whole, and at least the last one that was durable. */
  private void check(Node node, int group) {
    SnapshotHeader header = node.files.newest(group);
    long index = header == null ? 0 : header.index();
    assertTrue(index == durable[group] || index == begun[group], "the last one, or a newer one");
    if (index > durable[group]) {
      runs.mark("snapshot without a completion survived");
    }
    if (header != null) {
      assertArrayEquals(payload(index), node.read(header));
    }
    durable[group] = index;
    begun[group] = index;
  }

  /** Of any length from nothing to more than the writer's memory. */
  private byte[] payload(long index) {
    Random random = new Random(index);
    int most = 1 << (runs.size(0, 20) + random.nextInt(runs.size(18, 6)));
    byte[] payload = new byte[random.nextInt(most)];
    random.nextBytes(payload);
    return payload;
  }

  /** One life of a node. */
  private final class Node {
    final ModelDisk disk;
    final Disk queue = new Disk();
    final Sectors sectors = Sectors.ofLog(Configs.CLUSTER, 1);
    final int chunkBytes = runs.size(CHUNK_BYTES, 4 << 20);
    final ByteBuffer[] chunks = {ByteBuffer.allocate(chunkBytes), ByteBuffer.allocate(chunkBytes)};
    final SnapshotFiles files =
        new SnapshotFiles(
            queue,
            sectors,
            chunks[0],
            new TraceQueue(),
            RepairTracker.detached(),
            Node::halted,
            Knobs.DEFAULT);
    final SnapshotWriter writer = new SnapshotWriter(queue, sectors, chunks, Node::halted);
    final SnapshotReader reader = new SnapshotReader(queue, sectors, chunks, Node::halted);

    long sequence;
    boolean isFound;

    Node(ModelDisk disk, int life) {
      this.disk = disk;
      sequence = (long) life << 40;
    }

    static void halted(HaltReason reason, String message) {
      throw new AssertionError(reason + ": " + message);
    }

    void boot() {
      ByteBuffer rows = ByteBuffer.allocate(4096);
      queue.list(
          rows,
          0,
          4096,
          (status, ignored, length) -> files.find(rows, length, () -> isFound = true));
      disk.settle(queue);
      assertTrue(isFound);
    }

    /** Writes a snapshot; false if it is not whole after so many steps, when the node crashes. */
    boolean write(int group, int steps, Random random) {
      long index = durable[group] + 1 + random.nextInt(1_000);
      byte[] payload = payload(index);
      if (!files.fits(group, payload.length)) {
        runs.mark("file made anew");
        files.make(group, payload.length, exists -> assertTrue(exists));
        if (complete(random, steps)) {
          return false;
        }
      }
      if (durable[group] > 0) {
        runs.mark("an older file was written over");
      }
      begun[group] = index;
      writer.beginSnapshot(files.next(group), ++sequence);
      int at = 0;
      int left = steps;
      while (at < payload.length || writer.canWrite()) {
        int piece =
            Math.min(
                payload.length - at, Math.min(writer.roomBytes(), runs.size(3_000, 128 << 10)));
        if (piece > 0) {
          writer.add(ByteBuffer.wrap(payload), at, piece);
          at += piece;
        } else if (writer.canWrite()) {
          writer.write();
        }
        queue.emit(disk);
        if (left-- == 0) {
          return false;
        }
        completeOne(random);
      }
      SnapshotHeader header =
          new SnapshotHeader(
              group, index, 1, 1, 0, 0, payload.length, 0, 0, 0, false, Configuration.FIRST, 0);
      SnapshotHeader[] whole = new SnapshotHeader[1];
      writer.end(header, written -> whole[0] = written);
      while (whole[0] == null) {
        if (writer.canWrite()) {
          writer.write();
        }
        queue.emit(disk);
        if (left-- <= 0) {
          return false;
        }
        completeOne(random);
      }
      files.written(whole[0], sequence);
      durable[group] = index;
      return true;
    }

    private boolean complete(Random random, int steps) {
      int left = steps;
      queue.emit(disk);
      while (!disk.pending.isEmpty()) {
        if (left-- == 0) {
          return true;
        }
        completeOne(random);
        queue.emit(disk);
      }
      return false;
    }

    private void completeOne(Random random) {
      if (!disk.pending.isEmpty()) {
        disk.complete(random.nextInt(disk.pending.size()), queue);
      }
    }

    /** All of a snapshot's payload, verified. */
    byte[] read(SnapshotHeader header) {
      assertNotNull(header);
      byte[] payload = new byte[(int) header.payloadBytes()];
      long group = header.group();
      reader.begin(
          files.newestFile(group),
          files.newestSequence(group),
          payload.length,
          files.newestBytes(group));
      int at = 0;
      while (at < payload.length) {
        disk.settle(queue);
        int piece = Math.min(reader.length(), 1 + at % 7_000);
        reader.buffer().get(reader.offset(), payload, at, piece);
        reader.take(piece);
        at += piece;
        reader.readOn();
      }
      disk.settle(queue);
      assertEquals(header.crc(), reader.crc());
      return payload;
    }
  }
}
