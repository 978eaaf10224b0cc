package io.apexkv.server.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DeletionTest {
  private static final FileId SNAPSHOT = new FileId(FileId.Kind.SNAPSHOT, 256);
  private static final int BYTES = 2 * Deletion.SLICE_BYTES + 4096;

  @TempDir Path directory;

  private Path largeFile() throws IOException {
    return Files.write(directory.resolve(FileNames.of(SNAPSHOT)), new byte[BYTES]);
  }

  private @Nullable Deletion delete() throws IOException {
    try (DataFiles files = new DataFiles(directory, DiskMode.BUFFERED, new DiskCounters())) {
      return files.delete(SNAPSHOT);
    }
  }

  @Test
  void theNameGoesFirstAndThenTheSpaceInSlices() throws IOException {
    Path path = largeFile();
    try (FileChannel watched = FileChannel.open(path)) {
      Deletion rest = Objects.requireNonNull(delete());
      assertFalse(Files.exists(path));
      assertFalse(rest.step());
      assertEquals(BYTES - Deletion.SLICE_BYTES, watched.size());
      assertFalse(rest.step());
      assertTrue(rest.step());
      assertEquals(0, watched.size());
    }
  }

  @Test
  void aHardLinkKeepsItsBytes() throws IOException {
    Path link = Files.createLink(directory.resolve("saved"), largeFile());
    assertNull(delete());
    assertEquals(BYTES, Files.size(link));
  }
}
