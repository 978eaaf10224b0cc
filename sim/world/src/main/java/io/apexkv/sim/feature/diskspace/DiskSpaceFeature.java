package io.apexkv.sim.feature.diskspace;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.ForeignFiles;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.SwarmOption;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Checks that the WAL stays within its size limit on every disk. If disks are small, a client
 * finally fills them, and deleting its keys must free the space, even beside {@link ForeignFiles}.
 */
public final class DiskSpaceFeature implements Feature, WorldObserver {
  private static final String NAME = "room";
  private static final long FILL_NANOS = 60_000_000_000L;
  private static final long FREE_NANOS = 30_000_000_000L;
  private static final long STEP_NANOS = 20_000_000;
  private static final long MAP_STEP_NANOS = 1_000_000_000L;
  private static final int MAX_RECREATIONS = 100;
  private static final String KEYSPACE = "filler";

  public static final FeatureKind KIND =
      new FeatureKind(Needs.NOTHING, DiskSpaceFeature::new, NAME)
          .drawing(SwarmOption.SMALL_DISKS, SmallDisks::draw);

  private final RunContext context;

  /** The anti-entropy requests of the nodes that {@link #mustBeFreed}. */
  private long pullRequests;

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
  public void flushed(SimNode node) {
    if (node.disk().repeatedCreations(FileId.Kind.BALLAST) > MAX_RECREATIONS
        && context.isOn(NAME)) {
      throw new Violation(NAME, "node " + node.id() + " keeps creating and deleting its ballast");
    }
  }

  @Override
  public void sent(SimNode node, int peer, ByteBuffer frames, int offset, int length) {
    if (!mustBeFreed(node.id())) {
      return;
    }
    for (int at = offset; at < offset + length; at += frames.getInt(at)) {
      pullRequests += PeerFrame.kind(frames, at) == PeerFrame.COMPARE ? 1 : 0;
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
    fillAndFree(null, largestKib << 10, false);
    boolean hasForeignFiles = ForeignFiles.areIn(context.plan());
    if (!context.plan().keyspaces().isEmpty()) {
      fillQuorumKeyspace(largestKib << 10, hasForeignFiles);
    } else if (hasForeignFiles) {
      fillAndFree(null, largestKib << 10, true);
    }
  }

  /** The keyspace is its own, because the checks of the others know every write. */
  private void fillQuorumKeyspace(long maxBytes, boolean hasForeignFiles) {
    KeyspaceSettings usual = context.plan().keyspaces().getFirst().settings();
    change(
        new MapChange.CreateKeyspace(
            new KeyspaceSettings(
                KEYSPACE,
                usual.copies(),
                usual.read(),
                usual.write(),
                usual.isSloppy(),
                usual.graceMillis())));
    Keyspace created = context.world().newestMap().keyspaces().named(KEYSPACE);
    if (created != null) { // else too few servers are left
      fillAndFree(KEYSPACE, maxBytes, hasForeignFiles);
      change(new MapChange.DropKeyspace(created.id()));
    }
  }

  private void change(MapChange change) {
    List<String> answers = new ArrayList<>();
    new AdministratorLink(context.world()).change(change, answers::add);
    context.await(
        FREE_NANOS,
        MAP_STEP_NANOS,
        () -> answers.isEmpty() ? new Violation(NAME, "no answer to " + change) : null);
  }

  private void fillAndFree(@Nullable String keyspace, long maxBytes, boolean hasForeignFiles) {
    DiskFillClient filler = context.add(new DiskFillClient(context, keyspace, hasForeignFiles));
    ForeignFiles foreign = new ForeignFiles(context.world());
    filler.fill(maxBytes);
    context.await(
        FILL_NANOS,
        STEP_NANOS,
        () -> context.convergence().unanswered(context.sum(SimClient::pending)),
        () -> -filler.remainingKeys());
    if (hasForeignFiles) {
      foreign.create();
    }
    filler.empty();
    await(filler, "a key of a full disk can't be deleted");
    filler.storeOne();
    await(filler, "the keys that filled the disk are deleted, but no value is taken");
    // Quorum tombstones are garbage-collected after several pulls. With tiny messages, each pull
    // takes a round trip for each key. Endless pulls hit the timeout or the event bound.
    context.await(
        FREE_NANOS, STEP_NANOS, this::fullNode, () -> keyspace == null ? 0 : -pullRequests);
    foreign.delete();
  }

  /**
   * Finds a node that is still full. A quorum accepts writes before the rest apply the deletions.
   */
  private @Nullable Violation fullNode() {
    return IntStream.rangeClosed(1, context.world().size())
        .filter(this::mustBeFreed)
        .mapToObj(
            id -> new Violation(NAME, "node " + id + " stays full, though the keys are deleted"))
        .findFirst()
        .orElse(null);
  }

  private boolean mustBeFreed(int id) {
    return context.world().node(id).saysDiskIsFull()
        && (context.plan().core() & 1 << (id - 1)) != 0
        && !context.world().newestMap().isGone(id);
  }

  private void await(DiskFillClient filler, String what) {
    context.await(
        FREE_NANOS,
        STEP_NANOS,
        () -> filler.refusal() == null ? null : new Violation(NAME, what + ": " + filler.refusal()),
        filler::remainingKeys);
  }
}
