package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.FlushSteps.NO_TIMER;
import static io.apexkv.kernel.node.FlushSteps.always;
import static io.apexkv.kernel.node.FlushSteps.untilShutdown;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.BootId;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.DiskUsage;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.NodeState;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.SectorListener;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.quorum.QuorumNode;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.raft.RaftListener;
import io.apexkv.kernel.raft.Role;
import io.apexkv.kernel.repair.ScrubScheduler;
import io.apexkv.kernel.repair.StateRepair;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.replica.KeyspaceService;
import io.apexkv.kernel.replica.UserService;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.store.lsm.GroupRepair;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.store.wal.LogLoss;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.swim.Opinion;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.RevisionKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;

/**
 * A whole server as one state machine: Raft groups over one log, their contents, and their clients.
 * It is driven through {@link Inputs} and acts on its {@link Host}, in {@link #flush} alone; it has
 * no thread, clock, file or socket of its own. This class only wires the components and sequences a
 * flush. The contract, which every host and this class keep, is in {@code
 * docs/internals/contract.md}.
 *
 * <p>A write passes these stages, each once and in this order:
 *
 * <pre>
 *   stage     when          where           what
 *   parse     request       KeyRequests     refuses what is malformed, and finds the group
 *   route     request       Routes          forwards, redirects or holds it, unless it is led here
 *   admit     request       ProposalGate    refuses it, or appends its entry
 *   store     a flush       Groups, Wal     sends the entry to followers, and writes it to disk
 *   commit    disk, peers   Groups          a majority has it
 *   apply     a flush       Applier         lets the StateMachine prepare and apply it
 *   answer    that flush    GroupWrites     turns the outcome into an answer, for Answers to send
 * </pre>
 *
 * A write that was forwarded or held begins again with its parse. A write of a quorum keyspace
 * comes from the {@code QuorumNode} to the gate of the local group, and continues in the same way.
 */
public final class Kernel implements Inputs {

  private final Host host;
  private final Config config;
  private final long seed;
  private final KernelClock.Setter time = new KernelClock.Setter();
  private final KernelClock clock = time.clock();
  private final Lifecycle life = new Lifecycle();
  private final TraceQueue traces = new TraceQueue();
  private final RepairTracker repairs = new RepairTracker(clock, traces);
  private final EventDispatcher events = new EventDispatcher();

  private final MemoryPools pools;
  private final EngineFactory engines;

  // Each subsystem is built from those above it.
  private final StorageSubsystem storage;
  private final RaftSubsystem raft;
  private final ClientSubsystem clients;
  private final ReplicaSubsystem replicas;
  private final RepairSubsystem repair;
  private final ClusterSubsystem cluster;
  private final RequestSubsystem frontend;

  // The parts that the kernel drives directly.
  private final Wal wal;
  final Groups groups;
  private final LogParking parking;
  private final ClockOffsetSaver clocks;
  private final PeerEvents peers;
  private final LogEndCheckpoint logEnd = new LogEndCheckpoint();
  private final FlushSteps steps;

  private @Nullable HaltReason haltReason;
  private String haltMessage = "";
  private boolean halted;

  /**
   * Creates a kernel that waits for {@link #booted}.
   *
   * @param seed the random seed; different for every process
   * @throws IllegalArgumentException if the config's memory and limits do not fit together
   */
  public Kernel(Config config, long seed, Host host, EngineFactory engines) {
    this(config, seed, host, engines, Compatibility.PROGRAM_LEVEL);
  }

  /** The kernel of a program with a higher level, for tests of upgrades. */
  public Kernel(Config given, long seed, Host host, EngineFactory engines, int level) {
    pools = MemoryPools.of(given);
    config = given.with(pools.memory());
    this.seed = seed;
    this.host = host;
    this.engines = engines;
    NodeContext node = new NodeContext(config, seed, pools, clock, life, traces, repairs);
    storage = new StorageSubsystem(node, this::groups, events);
    raft = new RaftSubsystem(node, storage, events, events);
    wal = storage.wal;
    groups = raft.groups;
    clients = new ClientSubsystem(node, raft);
    replicas = new ReplicaSubsystem(node, storage, raft, clients, engines);
    repair = new RepairSubsystem(node, storage, raft, replicas);
    cluster = new ClusterSubsystem(node, storage, raft, replicas, level, events);
    frontend = new RequestSubsystem(node, storage, raft, clients, replicas, repair, cluster);
    clocks = new ClockOffsetSaver(groups, wal);
    parking =
        new LogParking(
            config,
            clock,
            traces,
            groups,
            wal,
            storage.snapshots,
            repair.stateRepair,
            repairs,
            storage.diskSpace);
    peers = new PeerEvents(node, storage, raft, clients, replicas, repair, cluster, frontend);
    steps = steps();
    for (int group = 0; group <= config.groups(); group++) {
      replicas.maker.group(group);
    }
  }

  /** What a flush does once the log is recovered. The comments give the reasons for the order. */
  private FlushSteps steps() {
    return new FlushSteps(
        cluster.ending,
        // Probes and POSITION get a peer's credit before any data.
        untilShutdown(peers::flush, peers.links::nextDeadlineNanos),
        untilShutdown(cluster.rollbackGuard::flush, cluster.rollbackGuard::nextDeadlineNanos),
        untilShutdown(now -> logEnd.flush(now, wal.notes()), logEnd::nextDeadlineNanos),
        // Raft's timers decide who leads, before any request is routed.
        always(this::fireTimers, engines::nextDeadlineNanos),
        always(_ -> frontend.serve(host), frontend::nextDeadlineNanos),
        // Applied entries have changed the use of disk and memory.
        always(this::measureSpace, NO_TIMER),
        always(clocks::flush, clocks::nextDeadlineNanos),
        untilShutdown(_ -> shutDownIfDrained(), NO_TIMER),
        // These append entries or change replicas, so they precede the log's batch.
        untilShutdown(repair.logDoubt::flush, NO_TIMER),
        untilShutdown(_ -> parking.flush(), NO_TIMER),
        untilShutdown(
            this::followMapAndRepair,
            () -> Math.min(cluster.membership.nextDeadlineNanos(), repair.nextDeadlineNanos())),
        // The log gets the disk before snapshots do.
        always(this::write, () -> storage.nextDeadlineNanos(clock.nowNanos())),
        // Raft has all its inputs now. Pieces of snapshots get the credit that appends leave.
        always(groups::send, groups::nextDeadlineNanos),
        untilShutdown(_ -> endDoubt(), NO_TIMER),
        always(raft.transfers::flush, raft.transfers::nextDeadlineNanos));
  }

  @Override
  public void booted(long nowNanos, long wallMillis) {
    time(nowNanos, wallMillis);
    life.booted(nowNanos);
    wal.recover(
        new LogRecovery(
            config,
            seed,
            clock,
            groups,
            replicas.maker,
            storage.snapshots,
            repair.stateRepair,
            wal,
            parking,
            events));
  }

  @Override
  public void time(long nowNanos, long wallMillis) {
    time.set(nowNanos, wallMillis);
    groups.clock().setWallMillis(wallMillis);
  }

  @Override
  public void missed(long nowNanos, long missedNanos) {
    groups.missed(nowNanos, missedNanos);
    replicas.maps.missed(missedNanos);
    storage.diskWatch.missed(missedNanos);
  }

  @Override
  public void peerUp(long nowNanos, int peer, long bootId) {
    peers.links.peerUp(peer, bootId);
  }

  @Override
  public void greeted(long nowNanos, HandshakeClaim peer) {
    cluster.refusals.greeted(peer);
  }

  @Override
  public HandshakeClaim claim() {
    return cluster.refusals.claim();
  }

  @Override
  public void peerDown(long nowNanos, int peer) {
    peers.links.peerDown(peer);
  }

  @Override
  public void sendSpace(long nowNanos, int peer, int bytes) {
    raft.outbox.sendSpace(peer, bytes);
  }

  @Override
  public void receiving(long nowNanos, int peer, int bytes, long nanos) {
    peers.receiving(nowNanos, peer, bytes, nanos);
  }

  @Override
  public void message(long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    if (life.isRecovered()) {
      peers.links.message(peer, buffer, offset, length);
    }
  }

  @Override
  public void datagram(long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    if (!cluster.rollbackGuard.isStranger(peer)) {
      cluster.gossip.accept(nowNanos, peer, buffer, offset, length);
    }
  }

  @Override
  public void connectionOpened(long nowNanos, long connection) {
    clients.admission.opened(connection);
    frontend.entitlements.identified(connection, Principal.UNKNOWN);
  }

  @Override
  public void identified(long nowNanos, long connection, Principal who) {
    frontend.entitlements.identified(connection, who);
  }

  @Override
  public void connectionClosed(long nowNanos, long connection) {
    clients.order.closed(connection);
    frontend.watches.closed(connection);
    clients.admission.closed(connection);
  }

  @Override
  public void request(long nowNanos, long connection, ByteBuffer buffer, int offset, int length) {
    frontend.requests.fromClient(connection, buffer, offset, length);
  }

  @Override
  public void diskDone(
      long nowNanos, long ticket, DiskStatus status, @Nullable ByteBuffer buffer, int length) {
    storage.disk.done(ticket, status, buffer, length);
  }

  @Override
  public void diskRoom(long nowNanos, long freeBytes) {
    storage.disk.space().read(freeBytes);
  }

  @Override
  public void admin(long nowNanos, AdminOrder command) {
    switch (command) {
      case DRAIN -> {
        life.stop();
        groups.onStopping(nowNanos);
      }
      case SKIP_DOWNTIME -> clocks.skipDowntime();
      case FOUND_WITH_TRANSACTIONS -> replicas.maps.foundWithTransactions();
    }
  }

  /** Processes the inputs and their effects: a commit unblocks an entry, which unblocks reads. */
  @Override
  public void flush(long nowNanos) {
    if (halted) {
      return;
    }
    wal.time(nowNanos);
    storage.diskWatch.time(nowNanos);
    if (haltReason == null) {
      if (!life.isRecovered()) {
        clients.forwards.expire();
        frontend.pipelines.flush(frontend.requests);
        storage.diskSpace.flush(nowNanos);
      } else {
        time.beginFlush();
        steps.run(clock.nowNanos());
      }
    }
    traces.emit(host);
    if (haltReason != null) {
      halted = true;
      host.halt(haltReason, haltMessage);
      return;
    }
    storage.disk.emit(host);
    raft.outbox.emit(host);
    clients.replies.endFlush(host);
    cluster.gossip.flush(nowNanos, host);
  }

  private void fireTimers(long nowNanos) {
    cluster.membership.saveFence();
    groups.time(nowNanos, clock.wallMillis());
    engines.time(nowNanos);
    raft.lags.flush(nowNanos, groups, wal.mostKeptBytes());
  }

  private void measureSpace(long nowNanos) {
    storage.diskSpace.flush(nowNanos);
    storage.slabs.setUnloadedBytes(storage.snapshots.unloadedBytes());
    wal.dataBytes(
        (long) Math.min(storage.slabs.heldChunks(), config.knobs().get(Knob.LOG_RETENTION_CHUNKS))
            * config.memory().chunkBytes());
    groups.setMemoryIsShort(storage.lsm.isMemoryLow());
    noteOverflow(nowNanos);
  }

  private void shutDownIfDrained() {
    boolean isDrained = life.state() == NodeState.STOPPING && clients.isIdle();
    if (isDrained && !groups.isAnyHandingOver()) {
      cluster.ending.begin();
    }
  }

  private void write(long nowNanos) {
    if (wal.idle()) {
      groups.stage(raft.log);
      wal.submit();
    } else if (wal.takesOnlyVotes()) {
      groups.stageVotes(raft.log);
      wal.submit();
    }
    cluster.ending.flush();
    storage.snapshots.flush(nowNanos);
    frontend.refreshGroupZero(); // its snapshot may have been loaded
  }

  private void endDoubt() {
    if (wal.notes().isInDoubt() && !groups.isAny(GroupView::isInDoubt)) {
      wal.notes().endDoubt();
    }
  }

  private void noteOverflow(long nowNanos) {
    boolean overflows = storage.lsm.overflows();
    if (groups.setOverflows(nowNanos, overflows)) {
      traces.add(
          overflows ? Trace.MEMORY_OVERFLOWS : Trace.MEMORY_FITS,
          0,
          storage.slabs.overflowBytes(),
          0);
    }
  }

  private void followMapAndRepair(long nowNanos) {
    String problem = cluster.membership.problem();
    if (problem.isEmpty()) {
      cluster.membership.flush(nowNanos);
    } else {
      cluster.ending.begin(HaltReason.WRONG_IDENTITY, problem);
    }
    repair.flush(nowNanos);
  }

  @Override
  public long nextDeadlineNanos() {
    if (halted) {
      return Long.MAX_VALUE;
    }
    if (!life.isRecovered()) {
      return Math.min(frontend.nextDeadlineNanos(), wal.nextDeadlineNanos());
    }
    if (time.isFlushRequested()) {
      return clock.nowNanos();
    }
    return Math.min(steps.nextDeadlineNanos(), cluster.gossip.nextDeadlineNanos());
  }

  @Override
  public boolean takesRequest(long connection, int unreadBytes) {
    return frontend.intake.takesRequest(connection, unreadBytes);
  }

  @Override
  public long bootId() {
    return life.bootId();
  }

  /** The newest map of the cluster that this node has. */
  public ClusterMap map() {
    return replicas.maps.map();
  }

  /** The index of the entry of group 0 that wrote that map; 0 if none did. */
  public long mapVersion() {
    return replicas.maps.version();
  }

  /** Whether this node has a reason to expect a newer map. */
  public boolean mapMayBeOutdated() {
    return replicas.maps.mayBeOutdated();
  }

  /** The error for a request that needs a feature; null if the cluster is known to have it. */
  public @Nullable String refusal(FeatureGate gate) {
    return replicas.maps.refusal(gate);
  }

  /** This node's user table, and whether it is current. */
  public UserService users() {
    return replicas.users;
  }

  /** A read-only view of a group: 0 to the number of groups. */
  public GroupView view(long group) {
    return groups.group(group).view();
  }

  /** The node that leads a group; 0 if none is known. */
  public int leaderNode(long group) {
    return groups.group(group).leaderNode();
  }

  /** The revision of a history keyspace; 0 if it is missing, and -1 while the state changes. */
  public long revisionOf(int keyspace) {
    GroupService group = replicas.services.get(RevisionKeys.GROUP);
    return group.raft().view().isLoading() || group.state().isChanging()
        ? -1
        : Objects.requireNonNull(group.state().revisions()).revisionOf(keyspace);
  }

  /** The log time of a group's last applied entry. */
  public long logTimeMillis(long group) {
    return replicas.services.get(group).state().sessions().logTimeMillis();
  }

  /** Digest of a group's sessions: equal on all replicas at equal applied index. */
  public long sessionDigest(long group) {
    return replicas.services.get(group).state().sessions().digest();
  }

  /** Whether the next entry of a group has made some of its changes, and waits to make the rest. */
  public boolean isInsideEntry(long group) {
    return replicas.services.get(group).state().isChanging();
  }

  /** Whether a leader has held or rejected a possible renewal, and accepted no write since. */
  public boolean blocksRenewals(long group) {
    return replicas.services.get(group).raft().time().outage().isBlocked();
  }

  /** Whether a group is between two entries of a TTL reset. */
  public boolean isResettingTtls(long group) {
    return !replicas.services.get(group).state().sessions().pendingTtlReset().isEmpty();
  }

  /** Whether a group's watch history has a change of this version, or reports a gap for it. */
  public boolean accountsForChange(long group, long version) {
    return replicas.histories.of(group).accountsFor(version);
  }

  /** Open sessions of a group. */
  public int sessions(long group) {
    return replicas.services.get(group).state().sessions().size();
  }

  /** Which servers seem alive to this node; empty if its gossip is off or does not work. */
  public List<Opinion> opinions() {
    return cluster.gossip.opinions(clock.nowNanos());
  }

  /** The status of the quorum keyspaces on this node. */
  public KeyspaceReport keyspaceReport() {
    return replicas.keyspaces.report();
  }

  /** The damage that this node has found and repaired, and its scrubs. */
  public RepairTracker repairs() {
    return repairs;
  }

  /** Sets the observer of the sectors that this node reads and uses. */
  public void onSectorsAccepted(SectorListener listener) {
    storage.disk.onAccepted(listener);
  }

  /** See {@link io.apexkv.kernel.LsmStats#writableBytes}. */
  public long writableBytes() {
    return storage.diskSpace.writableBytes();
  }

  /** Whether the node reports a full disk, because a snapshot that it needs does not fit. */
  public boolean lacksFetchSpace() {
    return raft.transfers.lacksSpace();
  }

  /** The SSTable files referenced by the current states or the newest snapshots. */
  public List<FileId> neededTables() {
    List<FileId> files = new ArrayList<>();
    storage.lsm.tables().forEach(table -> files.add(table.file()));
    return files;
  }

  /** The groups that have corrupt tables. */
  public List<GroupRepair> tableRepairs() {
    return List.copyOf(storage.lsm.activeRepairs());
  }

  /** The ranges of quorum copies that have lost writes in corrupt table blocks. */
  public List<CorruptRange> damagedCopies() {
    return repair.copies.ranges();
  }

  /** Whether a loss of quorum copies in an earlier boot may still be unreported. */
  public boolean isReplayingCopies() {
    QuorumNode quorum = replicas.keyspaces.node();
    return quorum != null && !quorum.hasReplayed();
  }

  /** Whether any replica still needs entries that were lost to corruption. */
  public boolean hasHoles() {
    return groups.isAny(view -> view.firstHole() != 0);
  }

  /** Why the log waits to be truncated; null if it does not. */
  public @Nullable LogLoss logLoss() {
    return wal.loss();
  }

  /** Bytes of the log that count against its budget. */
  public long logBytes() {
    return wal.usedBytes();
  }

  /** The part of {@link #diskBytes} that {@link #diskUsage} omits: unwritten tails of tables. */
  public long sparseBytes() {
    return storage.lsm.sparseBytes();
  }

  /** Where the node's disk space is. */
  public DiskUsage diskUsage() {
    return storage.diskSpace.usage();
  }

  /** The total size of the node's files, by its own accounting. */
  public long diskBytes() {
    return storage.disk.space().bytes();
  }

  /** The number of keys that peers have reserved here, for pipelines. */
  public long reservations() {
    return frontend.reservations.size();
  }

  /** Reports the resources that requests hold, by name. On an idle node, all are zero. */
  public void forEachHeldResource(BiConsumer<String, Long> visitor) {
    clients.admission.forEachHeldResource(visitor);
    storage.lsm.forEachHeldResource(visitor);
    frontend.watches.forEachHeldResource(visitor);
    visitor.accept("buffered blocks", clients.kept.usedBlocks());
    visitor.accept("bytes of cross-partition transactions", frontend.coordinator.reservedBytes());
    visitor.accept("bytes of cross-partition reads", frontend.readCoordinator.reservedBytes());
    visitor.accept("bytes of read sets", frontend.readSets.bytes());
    visitor.accept("reservations", reservations());
    visitor.accept("pending reads", replicas.services.reads().size());
    visitor.accept("bytes of accepted entries", storage.slabs.acceptedBytes());
  }

  /**
   * Recomputes counters, caches and indexes from their sources, between two flushes. It changes
   * nothing. It visits every item in memory, so only the simulator calls it.
   *
   * @throws io.apexkv.kernel.base.InvariantViolation at the first difference
   */
  public void audit() {
    if (halted) {
      return; // its last flush was cut short
    }
    groups.audit(clock.nowNanos());
    raft.transfers.audit();
    storage.audit();
    peers.links.audit();
    cluster.audit();
    frontend.audit();
    replicas.audit();
    repair.ranges.audit();

    QuorumNode local = replicas.keyspaces.node();
    if (local != null) {
      local.audit();
    }
  }

  /** See {@link Wal#locate}. */
  public void locateEntry(long group, long index, ObjLongConsumer<FileId> visitor) {
    wal.locate(group, index, visitor);
  }

  /** What the node is doing. */
  public NodeState state() {
    return life.state();
  }

  // For tests.

  /** The version of the last entry that a group has applied. */
  public long version(long group) {
    return replicas.services.get(group).version();
  }

  KeyspaceService keyspaces() {
    return replicas.keyspaces;
  }

  Groups groups() {
    return groups;
  }

  GroupServices services() {
    return replicas.services;
  }

  Wal wal() {
    return wal;
  }

  ScrubScheduler scrubs() {
    return repair.scrubs;
  }

  StateRepair stateRepair() {
    return repair.stateRepair;
  }

  Snapshots snapshots() {
    return storage.snapshots;
  }

  /** Dispatches events from the lower layers to the components that handle them. */
  private final class EventDispatcher
      implements RaftListener, StorageSubsystem.Listener, LogRecovery.Owner {

    /** Keeps the first reason to stop; the next flush reports it to the host. */
    @Override
    public void halt(HaltReason reason, String message) {
      if (haltReason == null) {
        haltReason = reason;
        haltMessage = message;
      }
    }

    @Override
    public void stateLost(long group) {
      repair.stateRepair.discardState(DamagedPart.SNAPSHOT, group, 0);
    }

    @Override
    public void superblockRead(boolean hasUsers) {
      replicas.users.booted(hasUsers);
      frontend.entitlements.refresh();
    }

    @Override
    public void tornTailCut(long file, long offset) {
      traces.add(Trace.TORN_TAIL_CUT, 0, file, offset);
    }

    @Override
    public void recovered(long bootCounter, long entries) {
      Check.that(!life.isRecovered(), "the log is recovered once in a boot");
      life.recovered(BootId.of(bootCounter, seed, wal.notes().own().firstBootId()));
      traces.add(Trace.RECOVERED, 0, bootCounter, entries);
      raft.outbox.logReached(wal.notes().logPosition());
      wal.notes().booted(life.bootId());
      cluster.rollbackGuard.recovered();
      repair.logDoubt.recovered(clock.nowNanos());
      storage.lsm.recovered();
      storage.snapshots.recovered(bootCounter);
      groups.recovered(clock.nowNanos(), clock.wallMillis());
      clocks.recovered(clock.nowNanos());
      frontend.serveIfReady();
      clients.link.booted(bootCounter);
      replicas.maps.recovered();
      replicas.keyspaces.recovered();
      cluster.membership.recovered(clock.nowNanos(), bootCounter);
      repair.scrubs.recovered(config.node());
    }

    @Override
    public void batchDurable() {
      raft.outbox.logReached(wal.notes().logPosition());
      groups.batchDurable(clock.nowNanos());
    }

    @Override
    public void forgotten(long group, long index, long term) {
      if (storage.slabs.heldChunks() > config.knobs().get(Knob.LOG_RETENTION_CHUNKS)) {
        config.knobs().reached(Knob.LOG_RETENTION_CHUNKS);
      }
      groups.forgetTo(group, index, term);
    }

    @Override
    public void parkedDamaged(FileId file, long offset, long lastIndex) {
      parking.damaged(file, offset, lastIndex);
    }

    @Override
    public void parkedRepaired(long group) {
      repairs.repaired(DamagedPart.PARKED, group);
    }

    @Override
    public long replicatedIndex(long group) {
      return groups.replicatedIndex(clock.nowNanos(), group);
    }

    @Override
    public void roleChanged(Group group, Role from, Role to) {
      if (from == Role.LEADER) {
        replicas.appliers.leadershipLost(group);
      }
    }

    @Override
    public void trace(Trace event, long group, long first, long second) {
      if (group != Config.LOCAL_GROUP) { // its elections are a formality
        traces.add(event, group, first, second);
      }
    }
  }
}
