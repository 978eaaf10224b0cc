package io.apexkv.server.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A full XFS on a loop device; skipped where the user may not mount one. */
@Tag("full")
@Tag("long")
class FullXfsTest {
  private static final long SMALLEST_XFS_BYTES = 300L << 20;

  @TempDir Path directory;

  private static boolean runs(String... command) throws InterruptedException {
    try {
      return new ProcessBuilder(command).start().waitFor() == 0;
    } catch (IOException notFound) {
      return false;
    }
  }

  private Path mount(int blockBytes) throws Exception {
    String image = directory.resolve("image").toString();
    try (RandomAccessFile file = new RandomAccessFile(image, "rw")) {
      file.setLength(SMALLEST_XFS_BYTES);
    }
    Path disk = Files.createDirectory(directory.resolve("disk"));
    assumeTrue(
        runs("mkfs.xfs", "-q", "-b", "size=" + blockBytes, image)
            && runs("mount", "-o", "loop", image, disk.toString()),
        "this needs root, mkfs.xfs and Linux 6.12");
    return disk;
  }

  @AfterEach
  void unmount() throws InterruptedException {
    runs("umount", "--lazy", directory.resolve("disk").toString());
  }

  private static void fill(Path disk) throws Exception {
    Path other = Files.createFile(disk.resolve("other"));
    for (int bytes = 1 << 26; bytes >= 4096; ) {
      if (!runs("fallocate", "-o", "" + Files.size(other), "-l", "" + bytes, other.toString())) {
        bytes /= 2;
      }
    }
    assertThrows(
        IOException.class, () -> Files.write(other, new byte[1 << 20], StandardOpenOption.APPEND));
  }

  @Test
  void aFileCanBeOverwrittenAfterACheckpoint() throws Exception {
    Path disk = mount(4096);
    Path data = Files.createDirectory(disk.resolve("data"));
    byte[] content = new byte[(8 << 20) + 5];
    new Random(1).nextBytes(content);
    Path log = Files.write(data.resolve("wal-0000000000000001"), content);
    Path checkpoint = Checkpoint.create(data, Instant.EPOCH);
    fill(disk);

    Files.write(log, new byte[content.length], StandardOpenOption.WRITE, StandardOpenOption.SYNC);

    assertArrayEquals(content, Files.readAllBytes(checkpoint.resolve(log.getFileName())));
  }

  @Test
  void largeBlocksRuleOutDirectTransfersAlsoWithoutFreeSpace() throws Exception {
    Path disk = mount(16384);
    Files.write(disk.resolve("superblock-0000000000000000"), new byte[8192]);
    assertEquals(DiskMode.BUFFERED, DiskMode.of(disk));
    fill(disk);

    assertEquals(DiskMode.BUFFERED, DiskMode.of(disk));
  }
}
