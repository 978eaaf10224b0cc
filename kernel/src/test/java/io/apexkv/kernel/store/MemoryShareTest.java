package io.apexkv.kernel.store;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.kit.HeapMemory;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How much of a node's memory holds keys and values when its leader refuses more. */
class MemoryShareTest {

  private static final int CHUNK_BYTES = 4 << 20;
  private static final int KEY_BYTES = 8;

  /** Chunks that nobody reads: they are all the same memory. */
  private static final class EmptyMemory implements Memory {
    private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    private int chunks;

    EmptyMemory(long bytes) {
      chunks = (int) (bytes / CHUNK_BYTES);
    }

    @Override
    public int chunkBytes() {
      return CHUNK_BYTES;
    }

    @Override
    public int available() {
      return chunks;
    }

    @Override
    public ByteBuffer take() {
      chunks--;
      return chunk;
    }

    @Override
    public void give(ByteBuffer given) {
      chunks++;
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 600, 1000, 4096, 10_000, 16 << 10, 33_000, 64 << 10})
  void threeQuartersOfAGibibyteHoldKeysAndValues(int valueBytes) {
    double share = share(1L << 30, valueBytes);
    assertTrue(share >= 0.75, "only " + share);
  }

  /** Does what an engine does, but the values are not written, and the table has its own memory. */
  private static double share(long memoryBytes, int valueBytes) {
    Memory memory =
        new EmptyMemory(memoryBytes + (long) MemoryPools.chunksOfServers(2) * CHUNK_BYTES);
    Config config = Configs.of(1, 3, 1, Limits.forMemory(memoryBytes), memory);
    MemoryPools pools = MemoryPools.of(config);
    Slabs slabs = new Slabs(config.memory(), pools.valueChunks(), pools.reservedBytes());
    HashTable table = new HashTable(new Slabs(new HeapMemory(CHUNK_BYTES, 1000)));
    KeyPageStock keyPages = new KeyPageStock(slabs);
    Prng prng = new Prng(1);
    int itemBytes = Items.bytes(KEY_BYTES, valueBytes);
    long keys = 0;
    MemoryDemand growth = new MemoryDemand().item(MemoryDemand.Kind.VALUE, KEY_BYTES, valueBytes);
    for (; slabs.hasRoomFor(growth); keys++) {
      int pages = table.pages();
      table.insert(prng.next(), slabs.allocate(itemBytes));
      if (table.pages() > pages) {
        slabs.allocatePage();
      }
      keyPages.keyAdded();
    }
    return (double) keys * (KEY_BYTES + valueBytes) / memoryBytes;
  }
}
