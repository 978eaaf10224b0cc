package io.apexkv.sim.feature.room;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.SwarmOption;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.WorldObserver;
import java.util.stream.IntStream;

/**
 * Checks that the WAL stays within its size limit on every disk. If disks are small, a client
 * finally fills them, and deleting its keys must free the space.
 */
public final class DiskSpaceFeature implements Feature, WorldObserver {
  private static final String NAME = "room";
  private static final long FILL_NANOS = 60_000_000_000L;
  private static final long FREE_NANOS = 30_000_000_000L;
  private static final long STEP_NANOS = 20_000_000;

  public static final FeatureKind KIND =
      new FeatureKind(Needs.NOTHING, DiskSpaceFeature::new, NAME)
          .drawing(SwarmOption.SMALL_DISKS, SmallDisks::draw);

  private final RunContext context;

  private DiskSpaceFeature(RunContext context) {
    this.context = context;
    context.world().observe(this);
  }

  /** Checks the limit from {@code docs/reference/limits.md} whenever the WAL starts a segment. */
  @Override
  public void becameDurable(SimNode node, FileId file, long offset, int length) {
    if (file.kind() != FileId.Kind.WAL || offset > 0 || !context.isOn(NAME)) {
      return;
    }
    Limits limits = context.plan().cluster().limits();
    long boundBytes =
        2 * (limits.logBudgetBytes() + 3L * limits.walSegmentBytes() + limits.tailBytes());
    long files = node.disk().files().stream().filter(id -> id.kind() == FileId.Kind.WAL).count();
    if (files * limits.walSegmentBytes() > boundBytes) {
      throw new Violation(
          NAME,
          "node " + node.id() + " has " + files + " log files, over " + boundBytes + " bytes");
    }
  }

  @Override
  public void settle() {
    long largestKib =
        context.plan().faults().stream()
            .filter(SmallDisks::isSizeLimit)
            .mapToLong(Fault::magnitude)
            .max()
            .orElse(0);
    if (largestKib == 0) {
      return;
    }
    DiskFillClient filler = context.add(new DiskFillClient(context.world()));
    filler.fill(largestKib << 10);
    context.drain(FILL_NANOS);
    filler.empty();
    await(filler, "a key of a full disk can't be deleted");
    filler.storeOne();
    await(filler, "the keys that filled the disk are deleted, but no value is taken");
    context.await(FREE_NANOS, STEP_NANOS, this::fullNode);
  }

  /**
   * Finds a node that is still full. A quorum accepts writes before the rest apply the deletions.
   */
  private @Nullable Violation fullNode() {
    return IntStream.rangeClosed(1, context.world().size())
        .filter(id -> context.world().node(id).saysDiskIsFull())
        .filter(id -> (context.plan().core() & 1 << (id - 1)) != 0)
        .filter(id -> !context.world().newestMap().isGone(id))
        .mapToObj(
            id -> new Violation(NAME, "node " + id + " stays full, though the keys are deleted"))
        .findFirst()
        .orElse(null);
  }

  private void await(DiskFillClient filler, String what) {
    context.await(
        FREE_NANOS,
        STEP_NANOS,
        () ->
            filler.refusal() == null ? null : new Violation(NAME, what + ": " + filler.refusal()));
  }
}
