package io.apexkv.server.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OverflowTest {

  private static final int CHUNK_BYTES = 256 << 10;

  private static List<ByteBuffer> takeAndMark(Overflow overflow, int count) {
    List<ByteBuffer> chunks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      chunks.add(overflow.allocate().putInt(0, i).putInt(CHUNK_BYTES - Integer.BYTES, -i));
    }
    for (int i = 0; i < count; i++) {
      assertEquals(CHUNK_BYTES, chunks.get(i).capacity());
      assertEquals(i, chunks.get(i).getInt(0));
      assertEquals(-i, chunks.get(i).getInt(CHUNK_BYTES - Integer.BYTES));
    }
    return chunks;
  }

  @Test
  void allButTheFirstChunksAreFilesWithoutNamesAndGoWhenTheyComeBack(@TempDir Path folder) {
    assumeTrue(folder.toFile().getUsableSpace() > 2L << 30);
    Overflow overflow = new Overflow(CHUNK_BYTES, folder);
    for (int round = 0; round < 2; round++) {
      List<ByteBuffer> chunks = takeAndMark(overflow, Overflow.IN_MEMORY + 5);
      assertEquals(5, overflow.files());
      assertArrayEquals(new String[0], folder.toFile().list());
      chunks.forEach(overflow::release);
      assertEquals(1, overflow.files());
    }
  }

  @Test
  void aFolderThatTakesNoFileStopsNothing(@TempDir Path folder) {
    Overflow overflow = new Overflow(CHUNK_BYTES, folder.resolve("gone"));
    takeAndMark(overflow, Overflow.IN_MEMORY + 5).forEach(overflow::release);
    assertEquals(0, overflow.files());
  }
}
