package io.apexkv.bench.parts;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/** The memory engine: 8-byte keys in random order, values of 256 bytes. */
public class EngineBenchmark extends NanosPerOperation {

  private static final int VALUE_BYTES = 256;
  private static final int SHORTEST = 16;
  private static final int CHUNKS = 256;

  @Param({"10000", "1000000"})
  int keys;

  private final ByteBuffer key = ByteBuffer.allocateDirect(8);
  private final ByteBuffer value = ByteBuffer.allocateDirect(2 * VALUE_BYTES);
  private final ValueRef found = new ValueRef();
  private final MemoryEngine engine =
      new MemoryEngine(new Slabs(new DirectChunks(BenchConfigs.CHUNK_BYTES, CHUNKS)), 1 << 20, 7);
  private final Prng prng = new Prng(1);
  private int turn;
  private long index;

  /** Writes every key. */
  @Setup
  public void fill() {
    for (int i = 0; i < keys; i++) {
      key.putLong(0, i);
      put(VALUE_BYTES);
    }
  }

  private void nextKey() {
    key.putLong(0, prng.below(keys));
  }

  private void put(int length) {
    engine.put(engine.hash(key, 0, 8), key, 0, 8, value, 0, length, ++index);
  }

  /** Finds a value. */
  @Benchmark
  public int get() {
    nextKey();
    if (!engine.get(engine.hash(key, 0, 8), key, 0, 8, found)) {
      throw new IllegalStateException("every key was written");
    }
    return found.length();
  }

  /** Replaces a value by one as long. */
  @Benchmark
  public void put() {
    nextKey();
    put(VALUE_BYTES);
  }

  /** Replaces a value by one of another length, 16 to 256 bytes. */
  @Benchmark
  public void putOfAnotherLength() {
    turn = (turn + 31) % (VALUE_BYTES - SHORTEST);
    int length = SHORTEST + turn;
    nextKey();
    put(length);
  }
}
