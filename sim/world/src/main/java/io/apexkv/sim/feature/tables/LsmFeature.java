package io.apexkv.sim.feature.tables;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.client.Values;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.ChosenKeys;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.plan.SwarmOption;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;

/**
 * Tests the LSM tree: all other features must work on keys in SSTables. A {@link
 * LargeDatasetClient} adds ten times the memory in data. In the end, no node may leak an SSTable.
 */
public final class LsmFeature implements Feature, WorldObserver {
  static final String NAME = "tables";

  private static final int SECTION = 91;
  private static final int LARGE_VALUES_SECTION = 610;

  public static final FeatureKind KIND =
      new FeatureKind(Needs.TABLES, LsmFeature::new, NAME)
          .drawing(SwarmOption.TABLES, LsmFeature::draw);

  private static final Mark FLUSHED = KIND.mark("spilled", "keys left the memory of a node");
  private static final Mark FLUSHED_UNDER_PRESSURE =
      KIND.mark(
          "flushed under pressure",
          "a node flushed because its memory was full, as real nodes do",
          LsmFeature::flushesUnderPressure);
  private static final Mark COMPACTED = KIND.mark("merged", "a node made one run of several");
  private static final Mark COPIES_FLUSHED =
      KIND.mark(
          "copies spilled",
          "keys of quorum keyspaces left memory",
          plan -> !plan.keyspaces().isEmpty());
  private static final Mark FETCHED =
      KIND.mark("tables fetched", "a snapshot came with tables", Needs.FETCHES);

  private final RunContext context;
  private final World world;
  private final TableLeakCheck leaks;

  private LsmFeature(RunContext context) {
    this.context = context;
    world = context.world();
    world.observe(this);
    leaks = new TableLeakCheck(context);
    world.observe(leaks);
    if (context.plan().cluster().spilling().mode() == MemtableFlushPolicy.Mode.ALWAYS
        && (!hasSmallDisks(context.plan())
            || context.plan().workload().has(ExtraWorkload.UNCOMMON_REQUESTS))) {
      context.add(new LargeDatasetClient(context, Planner.section(context.plan(), SECTION + 1)));
    }
  }

  /** A small memory flushes by itself. A large one gets a memtable that the usual clients fill. */
  private static Plan draw(Plan drawn) {
    Plan plan = withLargeValues(drawn);
    Prng prng = Planner.section(plan, SECTION);
    MemtableFlushPolicy ofSmall =
        prng.chance(1, 4) ? MemtableFlushPolicy.MEMORY_ONLY : MemtableFlushPolicy.ALWAYS;
    long memtableBytes = 256L << prng.below(8);
    // Leased keys leave memory last, so only a tiny memtable flushes them.
    if (ChosenKeys.isIn(plan.workload()) || prng.chance(2, 3)) {
      memtableBytes = Math.max(memtableBytes, minMemtableBytes(plan));
    }
    MemtableFlushPolicy ofLarge =
        new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, memtableBytes);
    Cluster cluster = plan.cluster();
    return plan.with(cluster.with(cluster.hasFewChunks() ? ofSmall : ofLarge), plan.workload());
  }

  /** An item of about 16 KiB has its own block, and is often read without its value. */
  private static Plan withLargeValues(Plan plan) {
    Cluster cluster = plan.cluster();
    if (cluster.hasFewChunks()
        || Needs.UNEQUAL_DISKS.test(plan)
        || !Planner.section(plan, LARGE_VALUES_SECTION).chance(1, 5)) {
      return plan;
    }
    Limits limits =
        cluster
            .limits()
            .but()
            .maxValueBytes(Values.MOST_BYTES)
            .appendBytes(Math.min(cluster.limits().appendBytes(), Values.MOST_BYTES))
            .pendingBytes(Math.max(cluster.limits().pendingBytes(), 8 * Values.MOST_BYTES))
            .build();
    return plan.with(cluster.with(limits), plan.workload());
  }

  static boolean hasSmallDisks(Plan plan) {
    return plan.faults().stream()
        .anyMatch(fault -> fault.kind() == FaultKind.DISK_FULL && fault.magnitude() > 0);
  }

  private static boolean flushesUnderPressure(Plan plan) {
    return plan.cluster().spilling().equals(MemtableFlushPolicy.ALWAYS);
  }

  /** A flush after every write is too slow for the workloads that write most. */
  private static long minMemtableBytes(Plan plan) {
    if (ChosenKeys.isIn(plan.workload())) {
      return 16 << 10;
    }
    return plan.cluster().limits().maxValueBytes() * (Needs.TRANSACTIONS.test(plan) ? 4L : 1L);
  }

  @Override
  public void traced(SimNode node, Trace event, long group, long first, long second) {
    if (event == Trace.SPILLED || event == Trace.MERGED) {
      Mark flushMark = group == Config.LOCAL_GROUP ? COPIES_FLUSHED : FLUSHED;
      world.mark(event == Trace.SPILLED ? flushMark : COMPACTED);
      if (event == Trace.SPILLED && flushesUnderPressure(context.plan())) {
        world.mark(FLUSHED_UNDER_PRESSURE);
      }
    } else if (event == Trace.SNAPSHOT_FETCHED && !TableLeakCheck.tablesOnDisk(node).isEmpty()) {
      world.mark(FETCHED);
    }
  }

  @Override
  public void settle() {
    int overflowChunks = world.mostOverflowChunks();
    if (context.isOn(NAME)
        && overflowChunks > context.plan().cluster().memoryChunks() / 2
        && !world.exempts(Exemption.UNFLUSHABLE_MEMORY, !canAlwaysFlush())) {
      throw new Violation(
          NAME, "a node that can spill held " + overflowChunks + " chunks beyond its memory");
    }
    leaks.run();
  }

  /** On a full disk, a node can't flush, and must exceed its memory limit. */
  private boolean canAlwaysFlush() {
    return !Needs.any(FaultKind.DISK_FULL).test(context.plan());
  }
}
