package io.apexkv.sim.feature;

import io.apexkv.kernel.FileId;
import io.apexkv.sim.disk.SimDisk;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.World;

/**
 * Another program's files, which take the free space of disks with a fixed size. They leave enough
 * capacity for the data that existed when this object was created.
 */
public final class ForeignFiles {
  private static final int SECTION = 88;

  /** Time for flushes and snapshots to end, and for a node to notice its free space. */
  private static final long SETTLE_NANOS = 2_000_000_000L;

  private final World world;
  private final long[] maxBytes;
  private final long[] takenBytes;

  public ForeignFiles(World world) {
    this.world = world;
    maxBytes = new long[world.size() + 1];
    takenBytes = new long[world.size() + 1];
    for (int id = 1; id <= world.size(); id++) {
      Subject subject = world.node(id).subject();
      long spareBytes = subject == null ? 0 : subject.writableBytes() - firstTableBytes(id);
      maxBytes[id] = Math.max(0, spareBytes / 4 * 3);
    }
  }

  /** With its first table, a node permanently reserves three tables of an eighth of a segment. */
  private long firstTableBytes(int id) {
    boolean hasTables =
        world.node(id).disk().files().stream().anyMatch(file -> file.kind() == FileId.Kind.TABLE);
    return hasTables || !Needs.TABLES.test(world.plan())
        ? 0
        : 3L * world.plan().cluster().limits().walSegmentBytes() / 8;
  }

  /** Whether a plan with small disks has such files. */
  public static boolean areIn(Plan plan) {
    return Planner.section(plan, SECTION).chance(1, 2);
  }

  /** A key whose tombstone is large, so that a few hundred deletions need much space. */
  public static String longKey(int number) {
    return "filler" + number + "-".repeat(400);
  }

  public void create() {
    world.runUntil(world.nowNanos() + SETTLE_NANOS);
    for (int id = 1; id <= world.size(); id++) {
      SimDisk disk = world.node(id).disk();
      takenBytes[id] = Math.min(maxBytes[id], disk.freeBytes());
      disk.grow(-takenBytes[id]);
    }
    world.runUntil(world.nowNanos() + SETTLE_NANOS);
  }

  public void delete() {
    for (int id = 1; id <= world.size(); id++) {
      world.node(id).disk().grow(takenBytes[id]);
    }
  }
}
