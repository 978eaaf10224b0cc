package io.apexkv.sim.feature.room;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.Ingredient;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.WorldObserver;
import java.util.stream.IntStream;

/**
 * The log's files stay within their bound on every disk. If disks are small, a client fills them in
 * the end, and deleting its keys must free them.
 */
public final class RoomFeature implements Feature, WorldObserver {
  private static final String NAME = "room";
  private static final long FILL_NANOS = 60_000_000_000L;
  private static final long FREE_NANOS = 30_000_000_000L;
  private static final long STEP_NANOS = 20_000_000;

  public static final FeatureKind KIND =
      new FeatureKind(Needs.NOTHING, RoomFeature::new, NAME)
          .drawing(Ingredient.SMALL_DISKS, SmallDisks::draw);

  private final Scene scene;

  private RoomFeature(Scene scene) {
    this.scene = scene;
    scene.world().observe(this);
  }

  /** The log has begun a segment. The bound is that of {@code docs/reference/limits.md}. */
  @Override
  public void becameDurable(SimNode node, FileId file, long offset, int length) {
    if (file.kind() != FileId.Kind.WAL || offset > 0 || !scene.isOn(NAME)) {
      return;
    }
    Limits limits = scene.plan().cluster().limits();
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
        scene.plan().faults().stream()
            .filter(SmallDisks::isSize)
            .mapToLong(Fault::magnitude)
            .max()
            .orElse(0);
    if (largestKib == 0) {
      return;
    }
    Filler filler = scene.add(new Filler(scene.world()));
    filler.fill(largestKib << 10);
    scene.rest(FILL_NANOS);
    filler.empty();
    await(filler, "a key of a full disk can't be deleted");
    filler.storeOne();
    await(filler, "the keys that filled the disk are deleted, but no value is taken");
    scene.await(FREE_NANOS, STEP_NANOS, this::fullNode);
  }

  /** A majority takes values before the others have got the deletions. */
  private @Nullable Violation fullNode() {
    return IntStream.rangeClosed(1, scene.world().size())
        .filter(id -> scene.world().node(id).saysDiskIsFull())
        .filter(id -> (scene.plan().core() & 1 << (id - 1)) != 0)
        .filter(id -> !scene.world().newestMap().isGone(id))
        .mapToObj(
            id -> new Violation(NAME, "node " + id + " stays full, though the keys are deleted"))
        .findFirst()
        .orElse(null);
  }

  private void await(Filler filler, String what) {
    scene.await(
        FREE_NANOS,
        STEP_NANOS,
        () ->
            filler.refusal() == null ? null : new Violation(NAME, what + ": " + filler.refusal()));
  }
}
