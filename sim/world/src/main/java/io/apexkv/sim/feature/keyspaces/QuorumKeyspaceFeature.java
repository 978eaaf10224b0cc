package io.apexkv.sim.feature.keyspaces;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamageLocation;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.KeyspaceFrames;
import io.apexkv.sim.disk.DiskSectors;
import io.apexkv.sim.disk.LsmImage;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.feature.keyspaces.StampedCall.Verb;
import io.apexkv.sim.feature.keyspaces.StampedCall.Wish;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.PlannedKeyspace;
import io.apexkv.sim.plan.SwarmOption;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.StoredWrite;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import io.apexkv.sim.world.WriteStamp;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Tests quorum keyspaces: read repair, hinted handoff, anti-entropy and tombstone collection. */
public final class QuorumKeyspaceFeature implements Feature, WorldObserver {
  /**
   * Election timeouts allowed for copies to converge. Anti-entropy runs at least every 64, and a
   * hint that arrives just then needs a second pass. The rest covers hint delivery and moves.
   */
  private static final int CONVERGENCE_TIMEOUTS = 2 * 64 + 32;

  /** Tombstone collection needs the current round and one more. Each waits for the grace period. */
  private static final int ROUNDS = 2;

  private static final int TIMEOUTS_OF_ROUND = 32;
  private static final long MILLI = 1_000_000L;

  /** The time that clock drift can add to a grace period, after the clocks were reset. */
  private static final long DRIFT_NANOS = 4_000 * MILLI;

  private static final long HEAD_START_NANOS = 1_000 * MILLI;
  private static final long STEP_NANOS = 100 * MILLI;

  /** Plans with quorum keyspaces. */
  private static final Predicate<Plan> KEYSPACES = plan -> !plan.keyspaces().isEmpty();

  /** Plans in which copies may miss writes. */
  private static final Predicate<Plan> COPIES_MAY_DIVERGE =
      Needs.CHANGES.and(
          plan -> plan.keyspaces().stream().anyMatch(each -> each.settings().copies() > 1));

  /** Plans with sloppy quorums, in which other servers may store hints. */
  private static final Predicate<Plan> STAND_INS =
      Needs.CHANGES.and(QuorumKeyspaceFeature::hasStandIns);

  public static final FeatureKind KIND =
      new FeatureKind(
              KEYSPACES,
              QuorumKeyspaceFeature::new,
              "equal-copies",
              "forgotten",
              "key-order",
              "newest",
              "no-going-back",
              "no-return",
              "scanned-keys",
              "written")
          .drawing(SwarmOption.KEYSPACES, KeyspacePlans::addTo);

  static final Mark SLOPPY_ANSWER =
      KIND.mark("sloppy answer", "a client got an answer that had counted a stand-in", STAND_INS);
  static final Mark READ_REPAIR =
      KIND.mark(
          "read repair",
          "a read wrote its result back to a copy that lacked it",
          COPIES_MAY_DIVERGE);
  static final Mark STAMP_SEALED =
      KIND.lateMark(
          "stamp sealed",
          "a write came so late that its time was sealed, and was refused",
          COPIES_MAY_DIVERGE,
          100);
  static final Mark STAMP_AHEAD =
      KIND.mark(
          "stamp ahead",
          "a copy refused a stamp that was more than a minute ahead",
          COPIES_MAY_DIVERGE.and(Needs.any(FaultKind.CLOCK_STEP)),
          60);
  static final Mark COPIES_MOVED =
      KIND.mark(
          "copies moved", "all new copies of a keyspace were filled, and took over", Needs.MOVES);
  static final Mark MOVE_CHANGED =
      KIND.mark(
          "move changed", "a move of copies got another goal before it had ended", Needs.LEAVERS);
  static final Mark EPOCH_REFUSED =
      KIND.mark("epoch refused", "a copy refused a request of another epoch", Needs.MOVES);
  static final Mark COPIES_LOADED =
      KIND.mark(
          "copies loaded",
          "a process began with a snapshot of its copies and hints",
          Needs.SNAPSHOTS.and(Needs.DEATH));

  // Kernels report these marks as the Trace events of the same names.
  static {
    KIND.mark(
        "hints delivered", "copies got the writes that a stand-in had kept for them", STAND_INS);
    KIND.mark(
        "copies repaired", "a comparison brought writes that a copy lacked", COPIES_MAY_DIVERGE);
    KIND.mark("tombstones forgotten", "a server removed tombstones that all copies have had");
  }

  private final RunContext context;
  private final World world;
  private final List<UsedKeyspace> keyspaces = new ArrayList<>();
  private final StampedProbe probe;
  private final List<StampedClient> clients = new ArrayList<>();
  private final RemovalCheck removals;
  private final Set<Integer> destroyed = new TreeSet<>();

  private QuorumKeyspaceFeature(RunContext context) {
    this.context = context;
    world = context.world();
    probe = new StampedProbe(world);
    removals = new RemovalCheck(world);
    for (PlannedKeyspace planned : world.plan().keyspaces()) {
      StampedHistory history = new StampedHistory(planned.settings());
      keyspaces.add(new UsedKeyspace(new KeyspaceSteward(world, planned), history));
    }
    for (int client = 0; client < world.plan().workload().keyspaceClients(); client++) {
      clients.add(context.add(new StampedClient(world, keyspaces, client)));
    }
    int scanClients = world.plan().cluster().lowers(Knob.QUORUM_CONCURRENT_SCANS) ? 2 : 1;
    for (int client = 0; client < scanClients; client++) {
      context.add(new QuorumScanClient(world, keyspaces, client));
    }
    world.observe(new KeyspaceDetector(world));
    world.observe(this);
    if (context.isOn(QuestionIds.NAME)) {
      world.observe(new QuestionIds());
    }
  }

  /**
   * Asks for the keyspaces. With a small memory the clients wait for that. In a full memory the
   * first pages of the map and of the local group would use up the reserve, which is one small
   * chunk here. Then no session could be opened to delete a key (seed 176).
   */
  @Override
  public void prepare() {
    keyspaces.forEach(keyspace -> keyspace.steward().create());
    if (world.plan().cluster().hasFewChunks()) {
      world.runUntil(HEAD_START_NANOS);
    }
  }

  @Override
  public void booted(SimNode node) {
    Subject subject = node.subject();
    if (subject != null) {
      subject.observeWrites(write -> stored(node.id(), write));
      subject.observeRemovals(write -> removed(node.id(), write));
    }
  }

  private void removed(int node, StoredWrite write) {
    for (UsedKeyspace keyspace : kept()) {
      if (keyspace.steward().id() == write.keyspace()) {
        if (context.isOn(RemovalCheck.NAME)) {
          removals.removed(node, write, keyspace.history().settings());
        }
        if (world.plan().workload().isDense()) {
          clients.forEach(client -> client.raceRemoval(keyspace, write.key()));
        }
      }
    }
  }

  /**
   * A strict answer needs its stamp on R or W copies when it leaves the coordinator. A later read
   * rarely shows that it was not, because the missing writes arrive soon.
   */
  @Override
  public void answered(SimNode node, ByteBuffer request, ByteBuffer answer) {
    int at = ClientFrame.HEADER_BYTES;
    if (ClientFrame.command(answer, 0) != ClientAnswer.STAMPED
        || (answer.get(at + KeyspaceFrames.FLAGS_AT) & KeyspaceFrames.SLOPPY) != 0) {
      return;
    }
    WriteStamp stamp =
        new WriteStamp(answer.getLong(at), answer.getInt(at + KeyspaceFrames.ORIGIN_AT));
    String name = text(request, at);
    int operation = at + Integer.BYTES + name.length();
    boolean isRead = request.get(operation) == ClientCommand.GET;
    String check = isRead ? "no-going-back" : "newest";
    for (UsedKeyspace keyspace : kept()) {
      int id = keyspace.steward().id();
      if (keyspace.name().equals(name) && id != 0 && !stamp.isAbsent() && context.isOn(check)) {
        String key = text(request, operation + 1);
        long copies = removals.copiesWith(new StoredWrite(id, false, key, stamp, ""));
        KeyspaceSettings settings = keyspace.history().settings();
        if (copies < (isRead ? settings.read() : settings.write())) {
          throw new Violation(
              check,
              ("in '" + name + "', node " + node.id() + " answers for " + key + " with " + stamp)
                  + (", but the copies with that write or a newer one are only " + copies));
        }
      }
    }
  }

  private static String text(ByteBuffer frame, int at) {
    return StandardCharsets.ISO_8859_1
        .decode(frame.slice(at + Integer.BYTES, frame.getInt(at)))
        .toString();
  }

  private void stored(int node, StoredWrite write) {
    removals.stored(node, write);
    for (UsedKeyspace keyspace : keyspaces) {
      if (keyspace.steward().id() == write.keyspace()) {
        keyspace.history().stored(write);
      }
    }
  }

  @Override
  public void traced(SimNode node, Trace event, long group, long first, long second) {
    if (event == Trace.DAMAGE_FOUND && losesCopies(group, DamageLocation.of(first))) {
      keyspaces.forEach(keyspace -> keyspace.history().refills());
    }
  }

  /** Whether a server rebuilds all its copies, or refills some Merkle leaves. */
  private static boolean losesCopies(long group, DamageLocation place) {
    return place.part() == DamagedPart.LOCAL_GROUP
        || (group == Config.LOCAL_GROUP
            && place.equals(new DamageLocation(DamagedPart.TABLE, null)));
  }

  /** Records a lost disk, unless the server has left gracefully. */
  @Override
  public void died(SimNode node) {
    boolean isPermanent = !node.isSpare() && !node.isInService();
    if (isPermanent && !world.newestMap().isGone(node.id()) && destroyed.add(node.id())) {
      keyspaces.forEach(keyspace -> keyspace.history().lostDisk());
    }
  }

  /** Waits until copies converge and tombstones are collected. Then reads every key. */
  @Override
  public void settle() {
    if (context.isMemoryFull() && world.plan().cluster().groups() > 1) {
      return; // memory may be too full for the writes that a copy lacks
    }
    DelayedWrites late = new DelayedWrites(context);
    late.hold(keyspaces);
    long timeoutNanos = world.plan().cluster().timing().electionTimeoutNanos();
    context.await(CONVERGENCE_TIMEOUTS * timeoutNanos, STEP_NANOS, this::divergence);
    for (UsedKeyspace keyspace : kept()) {
      for (ServerRow server : servers()) {
        ask(server.id(), keyspace, List.of(new Wish(Verb.DEL, "last", "")));
      }
    }
    long graceNanos =
        keyspaces.stream().mapToLong(each -> each.history().settings().graceMillis()).sum() * MILLI;
    context.await(
        DRIFT_NANOS + ROUNDS * (graceNanos + TIMEOUTS_OF_ROUND * timeoutNanos),
        STEP_NANOS,
        this::garbage);
    late.release();
    context.await(CONVERGENCE_TIMEOUTS * timeoutNanos, STEP_NANOS, this::divergence);
    for (UsedKeyspace keyspace : kept()) {
      List<Wish> reads =
          keyspace.history().keys().stream().map(key -> new Wish(Verb.GET, key, "")).toList();
      ask(servers().stream().filter(ServerRow::isMember).toList().getLast().id(), keyspace, reads);
    }
  }

  private List<UsedKeyspace> kept() {
    return keyspaces.stream().filter(keyspace -> !keyspace.steward().isDropping()).toList();
  }

  /** A lost server stays in the map if too few others can take its replicas. */
  private List<ServerRow> servers() {
    return world.newestMap().servers().stream()
        .filter(row -> row.state() != ServerRow.State.LOST)
        .toList();
  }

  /** A server that was leaving may be gone before it answers. */
  private void ask(int node, UsedKeyspace keyspace, List<Wish> requests) {
    String error = probe.ask(node, keyspace, requests);
    String what = "node " + node + " does not serve a keyspace, though healed: " + error;
    context.convergence().failIf(!error.isEmpty() && !world.newestMap().isGone(node), what);
  }

  private @Nullable Violation divergence() {
    Violation found = null;
    for (UsedKeyspace keyspace : kept()) {
      int id = keyspace.steward().id();
      Keyspace row = world.newestMap().keyspaces().find(id);
      Keyspace known = row == null ? Keyspace.unplaced(id, keyspace.history().settings()) : row;
      Map<Integer, List<StoredWrite>> servers = writes();
      servers.values().forEach(writes -> writes.removeIf(write -> write.keyspace() != id));
      if (found == null) {
        found = new EqualCopies().objection(keyspace.history(), known, servers);
      }
    }
    return found;
  }

  private @Nullable Violation garbage() {
    for (Map.Entry<Integer, List<StoredWrite>> server : writes().entrySet()) {
      Violation found =
          new Forgotten()
              .objection(world.newestMap().keyspaces(), server.getKey(), server.getValue());
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  /** All stored writes, by server of the cluster map. */
  private Map<Integer, List<StoredWrite>> writes() {
    Map<Integer, List<StoredWrite>> writes = new TreeMap<>();
    for (ServerRow server : servers()) {
      SimNode node = world.node(server.id());
      Subject subject = node.subject();
      List<StoredWrite> stored =
          subject == null ? List.of() : subject.writes(image -> addTables(node, image));
      writes.put(server.id(), new ArrayList<>(stored));
    }
    return writes;
  }

  private static void addTables(SimNode node, LsmImage image) {
    FileId bad = image.addAll(new DiskSectors(World.CLUSTER, node.id()), node.disk());
    if (bad != null) {
      throw new Violation("tables", "node " + node.id() + " lacks a table of its copies: " + bad);
    }
  }

  @Override
  public void verify() {
    for (QuorumOracle oracle : QuorumOracle.all()) {
      if (context.isOn(oracle.name())) {
        keyspaces.forEach(keyspace -> oracle.check(keyspace.history()));
      }
    }
    world.exempts(
        Exemption.LOST_QUORUM_WRITE,
        keyspaces.stream().anyMatch(keyspace -> keyspace.history().hasExcusedLoss()));
  }

  @Override
  public long acknowledged(boolean areReads) {
    return keyspaces.stream().mapToLong(each -> each.history().answers(areReads)).sum();
  }

  private static boolean hasStandIns(Plan plan) {
    return plan.keyspaces().stream()
        .map(PlannedKeyspace::settings)
        .anyMatch(each -> each.isSloppy() && each.copies() < plan.cluster().nodes());
  }
}
