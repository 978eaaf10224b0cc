package io.apexkv.sim.run;

import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.sim.world.Lateness;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The engines of a simulated server: in memory, but {@linkplain LateEngine late} by luck. */
final class LateEngines implements EngineFactory {

  private final Lateness lateness;
  private final List<LateEngine> engines = new ArrayList<>();

  LateEngines(Lateness lateness) {
    this.lateness = lateness;
  }

  @Override
  public Engine create(long group, Slabs slabs, int maxValueBytes, long hashSeed) {
    return late(inMemory(slabs, maxValueBytes, hashSeed));
  }

  @Override
  public Engine create(
      long group,
      Slabs slabs,
      int maxValueBytes,
      long hashSeed,
      Function<MemoryEngine, Engine> lsm) {
    return late(lsm.apply(inMemory(slabs, maxValueBytes, hashSeed)));
  }

  private Engine late(Engine contents) {
    LateEngine engine = new LateEngine(contents, lateness);
    engines.add(engine);
    return engine;
  }

  @Override
  public void time(long nowNanos) {
    for (LateEngine engine : engines) {
      engine.time(nowNanos);
    }
  }

  @Override
  public long nextDeadlineNanos() {
    long next = Long.MAX_VALUE;
    for (LateEngine engine : engines) {
      next = Math.min(next, engine.nextDeadlineNanos());
    }
    return next;
  }

  /** One table of four has a bad hash, so that keys collide as if somebody knew its secret. */
  private static MemoryEngine inMemory(Slabs slabs, int maxValueBytes, long hashSeed) {
    return (hashSeed & 3) == 0
        ? new MemoryEngine(slabs, maxValueBytes, LateEngines::badHash)
        : new MemoryEngine(slabs, maxValueBytes, hashSeed);
  }

  private static long badHash(ByteBuffer key, int offset, int length) {
    return length < 2 ? 0 : key.get(offset + length / 2 - 1) & 7;
  }
}
