package io.apexkv.sim.feature;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Timing;
import io.apexkv.sim.event.Latency;
import io.apexkv.sim.plan.BatchShape;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.LossShape;
import io.apexkv.sim.plan.Outsiders;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Shapes;
import java.util.List;

/** Plans for the separate clusters of drills and probes, which have no random faults. */
public final class DrillPlans {

  private static final Latency LINK = new Latency(100_000, 400_000, 0, 1);
  private static final Latency BATCH = new Latency(1_000, 1_000, 0, 1);
  private static final Limits LIMITS =
      Limits.DEFAULT
          .but()
          .maxValueBytes(8 << 10)
          .walSegmentBytes(256 << 10)
          .tailBytes(256 << 10)
          .appendBytes(16 << 10)
          .appendWindowBytes(64 << 10)
          .pendingBytes(256 << 10)
          .connectionBytes(64 << 10)
          .build();

  private DrillPlans() {}

  /** A cluster with small limits and ample memory. */
  public static Cluster cluster(int nodes, int groups, long electionNanos) {
    Timing timing = new Timing(electionNanos, electionNanos / 5);
    return new Cluster(nodes, groups, timing, LIMITS, 64 << 10, 1024);
  }

  /** An endless plan, in which links and disks take at most half a millisecond. */
  public static Plan of(Plan parent, long seed, Cluster cluster) {
    return of(parent, seed, cluster, LINK, LINK, 0);
  }

  /** An endless plan with these latencies, and this bandwidth of all links; 0 is unlimited. */
  public static Plan of(
      Plan parent, long seed, Cluster cluster, Latency link, Latency disk, int bandwidth) {
    return new Plan(
        seed,
        cluster,
        new Shapes(
            link,
            link,
            disk,
            BATCH,
            BATCH,
            64,
            1 << 20,
            0,
            BatchShape.ALL,
            LossShape.EVEN,
            0,
            bandwidth,
            bandwidth),
        parent.workload(),
        List.of(),
        List.of(),
        Long.MAX_VALUE / 4,
        0,
        cluster.everyNode(),
        Outsiders.DEAD,
        List.of(),
        0);
  }
}
