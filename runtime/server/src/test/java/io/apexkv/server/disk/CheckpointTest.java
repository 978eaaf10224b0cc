package io.apexkv.server.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointTest {

  private static final long SPARSE_BYTES = 1L << 40;

  @Test
  void failsBeforeCopyingWhatExceedsTheFreeSpace(@TempDir Path data) throws IOException {
    long files = Files.getFileStore(data).getTotalSpace() / SPARSE_BYTES + 1;
    for (long i = 0; i < files; i++) {
      try (RandomAccessFile file = new RandomAccessFile(data.resolve("f" + i).toFile(), "rw")) {
        file.setLength(SPARSE_BYTES);
      }
    }

    IOException full =
        assertThrows(IOException.class, () -> Checkpoint.create(data, Instant.EPOCH));

    assertEquals(
        "No space left on device: a checkpoint needs " + files * SPARSE_BYTES + " free bytes",
        full.getMessage());
    assertFalse(Files.exists(data.resolve("set-aside")));
  }
}
