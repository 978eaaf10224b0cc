package io.apexkv.etcd.copy;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.junit.jupiter.api.Test;

class BoltFileReaderTest {

  private static final int PAGE_BYTES = 4096;
  private static final int PAGES = 60;

  /** Each branch names the next page twice, so a walk would visit the last one 2^57 times. */
  @Test
  void sharedPagesAreRefused() {
    ByteBuffer file = ByteBuffer.allocate(PAGES * PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    file.putInt(24, PAGE_BYTES).putLong(PAGE_BYTES + 32, 2); // the root, in the second meta page
    for (int page = 2; page < PAGES - 1; page++) {
      int at = page * PAGE_BYTES;
      file.putChar(at + 8, (char) BoltFileWriter.BRANCH).putChar(at + 10, (char) 2);
      file.putLong(at + 24, page + 1).putLong(at + 40, page + 1);
    }
    IOException refused =
        assertThrows(IOException.class, () -> new BoltFileReader(MemorySegment.ofBuffer(file)));
    assertTrue(String.valueOf(refused.getMessage()).contains("used twice"), refused::toString);
  }
}
