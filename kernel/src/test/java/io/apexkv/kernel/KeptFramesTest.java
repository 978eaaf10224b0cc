package io.apexkv.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.kit.HeapMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Copies come out as they went in, and their memory is bounded and given back. */
final class KeptFramesTest {

  private static final int BLOCKS = 2 * HeapMemory.CHUNK_BYTES / KeptFrames.BLOCK_BYTES;

  private final HeapMemory memory = new HeapMemory(32);
  private final int available = memory.available();
  private final KeptFrames kept = new KeptFrames(memory, 2);

  private record Kept(int frame, byte[] bytes) {}

  private int add(int length) {
    return kept.add(ByteBuffer.allocate(length), 0, length);
  }

  private void assertSame(Kept each) {
    assertEquals(each.bytes.length, kept.length(each.frame));
    ByteBuffer copy = ByteBuffer.allocate(each.bytes.length + 7);
    kept.copy(each.frame, copy, 7);
    assertEquals(ByteBuffer.wrap(each.bytes), copy.slice(7, each.bytes.length));
  }

  @Test
  void framesOfAnyLengthComeOutAsTheyWentIn() {
    Prng prng = new Prng(1);
    List<Kept> frames = new ArrayList<>();
    for (int round = 0; round < 5_000; round++) {
      if (frames.size() > 20 || (!frames.isEmpty() && prng.below(3) == 0)) {
        Kept old = frames.remove((int) prng.below(frames.size()));
        assertSame(old);
        kept.remove(old.frame);
      } else {
        byte[] bytes = new byte[1 + (int) prng.below(3_000)];
        for (int i = 0; i < bytes.length; i++) {
          bytes[i] = (byte) prng.next();
        }
        ByteBuffer source = ByteBuffer.allocate(bytes.length + 3).put(3, bytes);
        frames.add(new Kept(kept.add(source, 3, bytes.length), bytes));
      }
    }
    frames.forEach(this::assertSame);
    frames.forEach(each -> kept.remove(each.frame));
    assertEquals(available, memory.available());
  }

  @Test
  void aQuarterIsLeftToFramesOfOneBlock() {
    int large = BLOCKS / 4 * 3 * KeptFrames.BLOCK_BYTES;
    assertEquals(KeptFrames.NONE, add(large + 1));
    assertEquals(available, memory.available(), "nothing was taken in vain");
    int first = add(large);
    assertNotEquals(KeptFrames.NONE, first);
    assertEquals(KeptFrames.NONE, add(KeptFrames.BLOCK_BYTES + 1));
    for (int i = 0; i < BLOCKS / 4; i++) {
      assertNotEquals(KeptFrames.NONE, add(KeptFrames.BLOCK_BYTES));
    }
    assertEquals(KeptFrames.NONE, add(1));
    kept.remove(first);
    assertNotEquals(KeptFrames.NONE, add(1));
    assertEquals(available - 2, memory.available());
  }

  @Test
  void withoutMemoryThereIsNoRoom() {
    while (memory.available() > 1) {
      memory.take();
    }
    assertEquals(KeptFrames.NONE, add(HeapMemory.CHUNK_BYTES + 1));
    int frame = add(HeapMemory.CHUNK_BYTES);
    assertNotEquals(KeptFrames.NONE, frame);
    assertEquals(KeptFrames.NONE, add(1));
    kept.remove(frame);
    assertEquals(1, memory.available());
  }
}
