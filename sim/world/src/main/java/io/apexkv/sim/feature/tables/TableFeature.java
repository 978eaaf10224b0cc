package io.apexkv.sim.feature.tables;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Spilling;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.ChosenKeys;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Ingredient;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.util.TreeSet;

/**
 * Keys leave memory, and all other features have to work on them. A {@link Stockpile} adds data of
 * ten times the memory. In the end each node has exactly the tables that it needs.
 */
public final class TableFeature implements Feature, WorldObserver {
  static final String NAME = "tables";

  private static final int SECTION = 91;
  private static final long STEP_NANOS = 50_000_000;

  /** A transfer that was given up holds its tables for 32 of them. */
  private static final int TIDY_TIMEOUTS = 80;

  public static final FeatureKind KIND =
      new FeatureKind(Needs.TABLES, TableFeature::new, NAME)
          .drawing(Ingredient.TABLES, TableFeature::draw);

  private static final Mark SPILLED = KIND.mark("spilled", "keys left the memory of a node");
  private static final Mark MERGED = KIND.mark("merged", "a node made one run of several");
  private static final Mark COPIES_SPILLED =
      KIND.mark(
          "copies spilled",
          "keys of quorum keyspaces left memory",
          plan -> !plan.keyspaces().isEmpty());
  private static final Mark FETCHED =
      KIND.mark("tables fetched", "a snapshot came with tables", Needs.FETCHES);

  private final Scene scene;
  private final World world;

  private TableFeature(Scene scene) {
    this.scene = scene;
    world = scene.world();
    world.observe(this);
    boolean hasSmallDisks =
        scene.plan().faults().stream()
            .anyMatch(fault -> fault.kind() == FaultKind.DISK_FULL && fault.magnitude() > 0);
    if (scene.plan().cluster().spilling().mode() == Spilling.Mode.ALWAYS && !hasSmallDisks) {
      scene.add(new Stockpile(scene, Planner.section(scene.plan(), SECTION + 1)));
    }
  }

  /** A small memory decides by itself. A large one gets a memtable that the usual clients fill. */
  private static Plan draw(Plan plan) {
    Prng prng = Planner.section(plan, SECTION);
    Spilling ofSmall = prng.chance(1, 4) ? Spilling.MEMORY_ONLY : Spilling.ALWAYS;
    Spilling ofLarge =
        new Spilling(Spilling.Mode.ALWAYS, Math.max(256L << prng.below(8), minMemtableBytes(plan)));
    Cluster cluster = plan.cluster();
    return plan.with(cluster.with(cluster.hasFewChunks() ? ofSmall : ofLarge), plan.workload());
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
      Mark spilled = group == Config.LOCAL_GROUP ? COPIES_SPILLED : SPILLED;
      world.mark(event == Trace.SPILLED ? spilled : MERGED);
    } else if (event == Trace.SNAPSHOT_FETCHED && !tablesOnDisk(node).isEmpty()) {
      world.mark(FETCHED);
    }
  }

  @Override
  public void settle() {
    int overflowChunks = world.mostOverflowChunks();
    if (scene.isOn(NAME)
        && canAlwaysSpill()
        && overflowChunks > scene.plan().cluster().memoryChunks() / 2) {
      throw new Violation(
          NAME, "a node that can spill held " + overflowChunks + " chunks beyond its memory");
    }
    long timeoutNanos = scene.plan().cluster().timing().electionTimeoutNanos();
    scene.await(TIDY_TIMEOUTS * timeoutNanos, STEP_NANOS, this::untidy);
  }

  /** Below level 2, and on a full disk, overflow is what a node has to do. */
  private boolean canAlwaysSpill() {
    return scene.plan().faults().stream()
        .noneMatch(
            fault -> fault.kind() == FaultKind.DISK_FULL || fault.kind() == FaultKind.UPGRADE);
  }

  private @Nullable Violation untidy() {
    for (int id = 1; id <= world.size(); id++) {
      Subject subject = world.node(id).subject();
      boolean isInCore = (scene.plan().core() & 1 << (id - 1)) != 0;
      if (isInCore && subject != null && subject.bootId() != 0 && !world.newestMap().isGone(id)) {
        TreeSet<FileId> leaked = tablesOnDisk(world.node(id));
        subject.neededTables().forEach(leaked::remove);
        if (!leaked.isEmpty()) {
          return new Violation(NAME, "node " + id + " keeps tables that nothing names: " + leaked);
        }
      }
    }
    return null;
  }

  private static TreeSet<FileId> tablesOnDisk(SimNode node) {
    TreeSet<FileId> files = new TreeSet<>(node.disk().files());
    files.removeIf(file -> file.kind() != FileId.Kind.TABLE);
    return files;
  }
}
