package io.apexkv.bench.parts;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Timing;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.world.World;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/**
 * Three simulated nodes with 1,000 idle groups, and no checks. The score is the CPU time of one
 * simulated second: 10 ms are 1 % of a core.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
public class IdleGroupsBenchmark {

  private static final long SECOND_NANOS = 1_000_000_000L;
  private static final Limits LIMITS = Limits.DEFAULT.but().walSegmentBytes(8 << 20).build();
  private static final Cluster CLUSTER =
      new Cluster(3, 1_000, Timing.DEFAULT, LIMITS, 4 << 20, 128);

  private final World world =
      new World(IdleClusterBenchmark.calmPlan(CLUSTER), KernelSubject.FACTORY);

  /** All groups have leaders before anything is measured. */
  public IdleGroupsBenchmark() {
    world.queue().bound(Long.MAX_VALUE);
    world.runUntil(5 * SECOND_NANOS);
  }

  /** One simulated second. */
  @Benchmark
  public long second() {
    world.runUntil(world.nowNanos() + SECOND_NANOS);
    return world.nowNanos();
  }
}
