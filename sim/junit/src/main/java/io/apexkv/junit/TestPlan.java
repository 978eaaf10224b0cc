package io.apexkv.junit;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Timing;
import io.apexkv.sim.event.Latency;
import io.apexkv.sim.plan.Arrival;
import io.apexkv.sim.plan.BatchShape;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.KeyShape;
import io.apexkv.sim.plan.LossShape;
import io.apexkv.sim.plan.Outsiders;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Shapes;
import io.apexkv.sim.plan.ValueShape;
import io.apexkv.sim.plan.Workload;
import java.util.List;

/**
 * The world of a test: an ordinary cluster in one data centre, and no clients but the test's own.
 */
final class TestPlan {

  private static final long MICRO = 1_000L;
  private static final long MILLI = 1_000_000L;

  /** No phase ever ends: the test decides what happens. */
  private static final long NEVER = Long.MAX_VALUE / 4;

  /**
   * Small chunks of memory make a cluster start fast; so values are shorter than on real servers.
   */
  private static final int CHUNK_BYTES = 256 << 10;

  private static final int MEMORY_CHUNKS = 4096;

  private static final Limits LIMITS =
      Limits.DEFAULT
          .but()
          .maxValueBytes(64 << 10)
          .walSegmentBytes(1 << 20)
          .logBudgetBytes(1L << 40)
          .tailBytes(4L << 20)
          .appendBytes(64 << 10)
          .appendWindowBytes(256 << 10)
          .pendingBytes(4 << 20)
          .connectionBytes(1 << 20)
          .build();

  private TestPlan() {}

  static Plan of(long seed, int servers, int groups) {
    Cluster cluster =
        new Cluster(
            servers,
            groups,
            new Timing(150 * MILLI, 30 * MILLI),
            LIMITS,
            CHUNK_BYTES,
            MEMORY_CHUNKS);
    Latency link = new Latency(100 * MICRO, 100 * MICRO, 0, 1);
    Shapes shapes =
        new Shapes(
            link,
            link,
            new Latency(50 * MICRO, 50 * MICRO, 0, 1),
            new Latency(MICRO, MICRO, 0, 1),
            new Latency(2 * MICRO, MICRO, 0, 1),
            64,
            1 << 20,
            0,
            BatchShape.values()[0],
            LossShape.values()[0],
            0,
            0,
            0);
    Workload none =
        new Workload(
            0,
            0,
            0,
            1,
            1,
            MILLI,
            0,
            0,
            0,
            8,
            0,
            0,
            KeyShape.UNIFORM,
            Arrival.values()[0],
            ValueShape.values()[0],
            /* transactionClients= */ 0,
            /* keyspaceClients= */ 0,
            ExtraWorkload.USUAL,
            /* pace= */ 1);
    return new Plan(
        seed,
        cluster,
        shapes,
        none,
        List.of(),
        List.of(),
        NEVER,
        0,
        cluster.everyNode(),
        Outsiders.DEAD,
        List.of(),
        0);
  }
}
