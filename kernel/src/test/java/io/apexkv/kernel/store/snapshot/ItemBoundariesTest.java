package io.apexkv.kernel.store.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class ItemBoundariesTest {
  private static final int BLOCK = Sectors.payloadCapacity(Sectors.BLOCK_BYTES);

  @Test
  void aHeaderMaySpanBlocksAndABlockMayLieInsideAValue() {
    for (int first = BLOCK - 30; first < BLOCK; first++) {
      ByteBuffer header = ByteBuffer.allocate(Items.HEADER_BYTES);
      Items.setValueLength(header, 0, BLOCK + 3_000 - Items.HEADER_BYTES);
      ByteBuffer file = ByteBuffer.allocate(3 * Sectors.BLOCK_BYTES);
      Sectors.spread(header, 0, Items.HEADER_BYTES, file, 0, first);
      ItemBoundaries boundaries = new ItemBoundaries();
      boundaries.setFirstItem(first);
      int at = 0;
      for (int expected : new int[] {first, ItemBoundaries.NONE, first + 3_000 - BLOCK}) {
        long fileOffset = (5L << 30) + at; // its sector number overlaps the boundary's bits
        int number = (int) (fileOffset / Sectors.SECTOR_BYTES) + boundaries.scan(file, at);
        assertTrue(ItemBoundaries.isNumberOf(number, fileOffset));
        assertEquals(expected, ItemBoundaries.firstItem(number, fileOffset));
        at += Sectors.BLOCK_BYTES;
      }
    }
  }
}
