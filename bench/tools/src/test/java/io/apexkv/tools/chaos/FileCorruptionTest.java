package io.apexkv.tools.chaos;

import static io.apexkv.kernel.store.io.Sectors.PAYLOAD_BYTES;
import static io.apexkv.kernel.store.io.Sectors.SECTOR_BYTES;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apexkv.kernel.FileId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileCorruptionTest {

  @TempDir private Path directory;

  /** A sector for each sequence; 0 was never written. */
  private static byte[] sectors(long... sequences) {
    ByteBuffer bytes = ByteBuffer.allocate(sequences.length * SECTOR_BYTES);
    for (int i = 0; i < sequences.length; i++) {
      bytes.putLong(i * SECTOR_BYTES + PAYLOAD_BYTES, sequences[i]);
    }
    return bytes.array();
  }

  private Path segment(byte[] bytes) throws IOException {
    return Files.write(directory.resolve("wal-0000000000000001"), bytes);
  }

  private Path harmed(FileCorruption harm) throws IOException {
    Path file = segment(sectors(1, 2, 3));
    harm.apply(file, SECTOR_BYTES, 0, (PAYLOAD_BYTES + 7) * Byte.SIZE + 2);
    return file;
  }

  @Test
  void eachHarmDoesWhatItSays() throws IOException {
    assertArrayEquals(sectors(1, 6, 3), Files.readAllBytes(harmed(FileCorruption.FLIP)));
    assertArrayEquals(sectors(1, 0, 3), Files.readAllBytes(harmed(FileCorruption.ZERO)));
    assertArrayEquals(sectors(2, 1, 3), Files.readAllBytes(harmed(FileCorruption.SWAP)));
    assertArrayEquals(
        Arrays.copyOf(sectors(1, 2), SECTOR_BYTES + PAYLOAD_BYTES + 7),
        Files.readAllBytes(harmed(FileCorruption.TRUNCATE)));
    assertFalse(Files.exists(harmed(FileCorruption.DELETE)));
  }

  @Test
  void onlyWrittenSectorsAreChosen() throws IOException {
    segment(sectors(8, 9, 9, 0, 4));
    assertEquals(List.of(4L, 8L, 9L), chosen());
  }

  private List<Long> chosen() throws IOException {
    WrittenSectors sectors = WrittenSectors.read(directory, FileId.Kind.WAL);
    Random random = new Random(1);
    return Stream.generate(() -> sectors.choose(random).orElseThrow().sequence())
        .limit(200)
        .distinct()
        .sorted()
        .toList();
  }
}
