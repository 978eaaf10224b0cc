package io.apexkv.kernel.store.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.wal.ModelDisk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node and the offline tools make of the flags of an item. */
class SnapshotReaderTest {

  private static final FileId FILE = new FileId(FileId.Kind.SNAPSHOT, 256);
  private static final int CHUNK_BYTES = 64 << 10;

  private final List<HaltReason> halts = new ArrayList<>();

  @Test
  void anItemIsWholeOnlyWithItsExpiryTime() {
    assertTrue(read(0, 22).hasItem());
    assertFalse(read(0x2000, 29).hasItem());
    assertTrue(read(0x2000, 30).hasItem());
    assertEquals(List.of(), halts);
  }

  @ParameterizedTest
  @ValueSource(ints = {0x4000, 0xA000, 0xC000, 0xE000})
  void unknownFlagsAreRefused(int flags) {
    assertFalse(read(flags, 100).hasItem());
    assertEquals(List.of(HaltReason.WRONG_IDENTITY), halts);
  }

  /** A reader that has read so many bytes of an item with an empty key and value. */
  private SnapshotReader read(int flags, int bytes) {
    ModelDisk disk = new ModelDisk();
    Disk queue = new Disk();
    Sectors sectors = Sectors.ofLog(Configs.CLUSTER, 1);
    int at = Sectors.BLOCK_BYTES;
    ByteBuffer block = ByteBuffer.allocate(Sectors.BLOCK_BYTES).putShort(0, (short) flags);
    sectors.stamp(FILE, at, block, 0, block.capacity(), 1, at / Sectors.SECTOR_BYTES);
    Disk.Handler succeeds = (status, ignored, length) -> assertEquals(DiskStatus.OK, status);
    queue.create(FILE, CHUNK_BYTES, succeeds);
    complete(disk, queue);
    queue.write(FILE, at, block, 0, block.capacity(), true, succeeds);
    complete(disk, queue);

    ByteBuffer[] chunks = {ByteBuffer.allocate(CHUNK_BYTES), ByteBuffer.allocate(CHUNK_BYTES)};
    SnapshotReader reader =
        new SnapshotReader(queue, sectors, chunks, (reason, message) -> halts.add(reason));
    reader.begin(FILE, 1, bytes, CHUNK_BYTES);
    complete(disk, queue);
    return reader;
  }

  private static void complete(ModelDisk disk, Disk queue) {
    queue.emit(disk);
    disk.complete(0, queue);
  }
}
