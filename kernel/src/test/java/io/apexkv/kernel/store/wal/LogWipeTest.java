package io.apexkv.kernel.store.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A spare log file is lost, and the disk has no space to recreate it. */
class LogWipeTest {

  private static final int SEGMENT_BYTES = 1 << 16;
  private static final List<FileId> LOST = List.of(new FileId(FileId.Kind.WAL, 3));

  private final ModelDisk device = new ModelDisk();
  private final Disk disk = new Disk();
  private final LogWipe wipe =
      new LogWipe(
          disk,
          Sectors.ofLog(Configs.CLUSTER, 1),
          ByteBuffer.allocate(SEGMENT_BYTES),
          SEGMENT_BYTES,
          (_, message) -> fail(message));
  private boolean hasEnded;

  @Test
  void aNodeStartsWithoutTheFile() {
    device.full = true;
    wipe.beginAtBoot(LOST, List.of(), () -> hasEnded = true);
    device.settle(disk);
    assertTrue(hasEnded);
    assertEquals(LOST, wipe.left());
  }

  @Test
  void aRunningNodeWaitsForSpace() {
    device.full = true;
    wipe.begin(LOST, List.of(), () -> hasEnded = true);
    device.settle(disk);
    assertFalse(hasEnded);
    device.full = false;
    wipe.time(wipe.nextDeadlineNanos());
    device.settle(disk);
    assertTrue(hasEnded);
    assertEquals(List.of(), wipe.left());
  }
}
