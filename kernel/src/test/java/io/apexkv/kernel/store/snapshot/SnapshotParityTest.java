package io.apexkv.kernel.store.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.wal.ModelDisk;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which corruption a snapshot's parity covers. */
class SnapshotParityTest {

  private static final FileId FILE = SnapshotFiles.file(1, 0);
  private static final int BLOCK = Sectors.BLOCK_BYTES;

  private final ModelDisk disk = new ModelDisk();
  private final Disk queue = new Disk();
  private final Sectors sectors = Sectors.ofLog(Configs.CLUSTER, 1);
  private final ByteBuffer[] chunks = {ByteBuffer.allocate(1 << 16), ByteBuffer.allocate(1 << 16)};
  private final SnapshotReader reader =
      new SnapshotReader(queue, sectors, chunks, (_, why) -> fail(why));
  private byte[] payload = new byte[0];

  @ParameterizedTest
  @ValueSource(ints = {1, 3968, 3969, 130_000, 300_001})
  void anyOneBlockMayBeUnreadable(int bytes) {
    write(bytes);
    for (int at = BLOCK; at < SnapshotWriter.fileBytes(bytes); at += BLOCK) {
      disk.unreadableOffset = at;
      assertArrayEquals(payload, read());
      assertEquals(at, reader.damagedAt());
    }
  }

  @Test
  void aLargeSnapshotSurvivesSixtyFourAdjacentBlocks() {
    Arrays.fill(write(4_100_000), 100 * BLOCK, 164 * BLOCK, (byte) 0);
    assertArrayEquals(payload, read());
  }

  @Test
  void blocksOfOneStripeMayLoseDifferentSectors() {
    byte[] file = write(20_000);
    file[BLOCK] ^= 1;
    file[2 * BLOCK + 512] ^= 1;
    assertArrayEquals(payload, read());
    assertFalse(reader.isDamaged());

    file[3 * BLOCK] ^= 1;
    assertEquals(0, read().length);
    assertTrue(reader.isDamaged());
  }

  private byte[] write(int bytes) {
    payload = new byte[bytes];
    new Random(bytes).nextBytes(payload);
    queue.create(FILE, SnapshotFiles.newFileBytes(bytes), (_, _, _) -> {});
    disk.settle(queue);
    SnapshotWriter writer = new SnapshotWriter(queue, sectors, chunks, (_, why) -> fail(why));
    writer.beginSnapshot(FILE, 1);
    for (int at = 0; at < bytes; ) {
      int piece = Math.min(bytes - at, writer.roomBytes());
      writer.add(ByteBuffer.wrap(payload), at, piece);
      at += piece;
      if (at == bytes) {
        writer.end(SnapshotHeader.empty(1, 1, 1), _ -> {});
      }
      while (writer.canWrite()) {
        writer.write();
        disk.settle(queue);
      }
    }
    return Objects.requireNonNull(disk.files.get(FILE));
  }

  private byte[] read() {
    ByteBuffer read = ByteBuffer.allocate(payload.length);
    reader.begin(FILE, 1, payload.length, Objects.requireNonNull(disk.files.get(FILE)).length);
    while (reader.isReading()) {
      disk.settle(queue);
      read.put(reader.buffer().slice(reader.offset(), reader.length()));
      reader.take(reader.length());
      reader.readOn();
    }
    return Arrays.copyOf(read.array(), read.position());
  }
}
