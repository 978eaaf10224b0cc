package io.apexkv.kernel.node;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.BootId;
import io.apexkv.kernel.Claim;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.NodeState;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.Repairs;
import io.apexkv.kernel.SectorListener;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.AnswerOrder;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.ForwardAnswers;
import io.apexkv.kernel.clients.ForwardLink;
import io.apexkv.kernel.clients.Metrics;
import io.apexkv.kernel.clients.ReplyQueue;
import io.apexkv.kernel.commands.BackupRequests;
import io.apexkv.kernel.commands.ClusterRequests;
import io.apexkv.kernel.commands.CommandHandler;
import io.apexkv.kernel.commands.Descriptions;
import io.apexkv.kernel.commands.Entitlements;
import io.apexkv.kernel.commands.FlatBackups;
import io.apexkv.kernel.commands.Guard;
import io.apexkv.kernel.commands.KeyRequests;
import io.apexkv.kernel.commands.KeyspaceRequests;
import io.apexkv.kernel.commands.RepairRequests;
import io.apexkv.kernel.commands.Requests;
import io.apexkv.kernel.commands.RescueRequests;
import io.apexkv.kernel.commands.RevisionRequests;
import io.apexkv.kernel.commands.SessionRequests;
import io.apexkv.kernel.commands.UserRequests;
import io.apexkv.kernel.commands.WatchService;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerRouter;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.raft.LaggingPeers;
import io.apexkv.kernel.raft.RaftListener;
import io.apexkv.kernel.raft.Role;
import io.apexkv.kernel.replica.Appliers;
import io.apexkv.kernel.replica.Budgets;
import io.apexkv.kernel.replica.Gate;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.replica.Histories;
import io.apexkv.kernel.replica.KeyspaceService;
import io.apexkv.kernel.replica.LogPace;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.replica.UserService;
import io.apexkv.kernel.route.Forwards;
import io.apexkv.kernel.route.HeldRequests;
import io.apexkv.kernel.route.Intake;
import io.apexkv.kernel.route.ReplicaReads;
import io.apexkv.kernel.route.Routes;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.lsm.LsmStore;
import io.apexkv.kernel.store.scrub.Scrubber;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.store.wal.Damage;
import io.apexkv.kernel.store.wal.Disk;
import io.apexkv.kernel.store.wal.LogLoss;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.store.wal.WalListener;
import io.apexkv.kernel.swim.Gossip;
import io.apexkv.kernel.swim.Opinion;
import io.apexkv.kernel.transfer.Transfers;
import io.apexkv.kernel.wire.FrameError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A whole server as one state machine: Raft groups over one log, their contents, and their clients.
 * It is driven through {@link Inputs} and acts on its {@link Host}, in {@link #flush} alone; it has
 * no thread, clock, file or socket of its own. This class only joins its parts and orders a flush.
 * The contract, which every host and this class keep, is in {@code docs/internals/contract.md}.
 *
 * <p>A write passes these stages, each once and in this order:
 *
 * <pre>
 *   stage     when          where           what
 *   parse     request       KeyRequests     refuses what is malformed, and finds the group
 *   route     request       Routes          forwards, redirects or holds it, unless it is led here
 *   admit     request       Gate            refuses it, or appends its entry
 *   store     a flush       Groups, Wal     sends the entry to followers, and writes it to disk
 *   commit    disk, peers   Groups          a majority has it
 *   apply     a flush       Applier         lets the StateMachine prepare and apply it
 *   answer    that flush    GroupWrites     turns the outcome into an answer, for Answers to send
 * </pre>
 *
 * A write that was forwarded or held begins again with its parse. A write of a quorum keyspace
 * comes from the {@code QuorumNode} to the gate of the local group, and goes on in the same way.
 */
public final class Kernel implements Inputs {

  private final Host host;
  private final Config config;
  private final long seed;
  private final KernelClock.Setter time = new KernelClock.Setter();
  private final KernelClock clock = time.clock();
  private final Lifecycle life = new Lifecycle();
  private final TraceQueue traces = new TraceQueue();
  private final Repairs repairs = new Repairs(clock, traces);
  private final News news = new News();

  // Memory, disk, peers and Raft.
  private final MemoryPools pools;
  private final Slabs slabs;
  private final EngineFactory engines;
  private final Disk disk = new Disk();
  private final Wal wal;
  private final Snapshots snapshots;
  private final LsmStore tiers;
  private final DiskWatch diskWatch;
  private final DiskKeeper diskKeeper;
  private final LogAccess log;
  private final Outbox outbox;
  private final Transfers transfers;
  private final Gossip gossip;
  private final Groups groups;
  private final LaggingPeers lags;

  // The way of requests.
  private final ReplyQueue replies;
  private final ForwardLink link;
  private final ForwardAnswers forwardAnswers;
  private final Admission admission;
  private final AnswerOrder order;
  private final LogPace pace;
  private final Appliers appliers;
  private final GroupServices services;
  private final MapService maps;
  private final UserService users;
  private final KeyspaceService keyspaces;
  private final Forwards forwards;
  private final HeldRequests held;
  private final ReplicaReads replicaReads;
  private final Intake intake;
  private final WatchService watches;
  private final Entitlements entitlements;
  private final Requests requests;

  // The node's own affairs.
  private final GroupMaker maker;
  private final Parking parking;
  private final Relocation relocation;
  private final ClockNotes clocks;
  private final Levels levels;
  private final RollbackGuard rollbackGuard;
  private final LogEndNote logEnd = new LogEndNote();
  private final PeerRefusals refusals;
  private final OrderlyEnd ending;
  private final LogDoubt logDoubt;
  private final Membership membership;
  private final Healing healing;
  private final Scrubs scrubs;
  private final PeerRouter router;

  private boolean hasMore;

  private @Nullable HaltReason haltReason;
  private String haltMessage = "";
  private boolean halted;

  /**
   * A kernel that waits for {@link #booted}.
   *
   * @param seed where its randomness comes from; another one for every process
   * @throws IllegalArgumentException if the config's memory and limits do not fit together
   */
  public Kernel(Config config, long seed, Host host, EngineFactory engines) {
    this(config, seed, host, engines, Compatibility.PROGRAM_LEVEL);
  }

  /** The kernel of a program with another level, for tests of upgrades. */
  Kernel(Config given, long seed, Host host, EngineFactory engines, int level) {
    pools = MemoryPools.of(given);
    config = given.with(pools.memory());
    this.seed = seed;
    this.host = host;
    this.engines = engines;
    slabs = new Slabs(config.memory(), pools.valueChunks(), pools.reservedBytes());
    outbox = new Outbox(config);
    wal = new Wal(config, disk, news, repairs, news);
    snapshots = new Snapshots(config, disk, wal, traces, repairs, news, news);
    DiskPlan plan = new DiskPlan(config.limits());
    diskKeeper =
        new DiskKeeper(
            config, life, plan, disk, wal, snapshots.space(), this::groups, this::tiers, news);
    snapshots.files().getRoomFrom(diskKeeper);
    tiers =
        new LsmStore(
            config, seed, clock, disk, slabs, snapshots, diskKeeper, traces, repairs, news, news);
    snapshots.keepTablesIn(tiers);
    diskWatch = new DiskWatch(config.limits(), plan, life, traces, wal, snapshots, this::groups);
    lags = new LaggingPeers(config, outbox, traces, wal::bytesBehind);
    SnapshotExchange exchange =
        new SnapshotExchange(clock, wal, snapshots, tiers.transfers(), lags, this::groups);
    transfers = new Transfers(config, disk, wal, snapshots.files(), outbox, traces, news, exchange);
    log = new LogAccess(config, clock, traces, wal, diskWatch, this::groups);
    groups = new Groups(config, pools, seed, outbox, log, transfers, diskWatch, news);
    relocation = new Relocation(config.timing(), traces, groups, wal, snapshots, diskWatch);
    clocks = new ClockNotes(groups, wal);
    gossip = new Gossip(config.cluster(), config.node(), config.timing().gossip(), seed);
    levels = new Levels(config, level, wal, outbox);

    // Clients.
    link = new ForwardLink(config, outbox);
    replies = new ReplyQueue(config.memory(), pools.replyChunks());
    admission = new Admission(config, clock, pools, replies);
    forwardAnswers = new ForwardAnswers(link, config.memory());
    KeptFrames kept = new KeptFrames(config.memory(), pools.keptChunks());
    order = new AnswerOrder(clock, admission, replies, kept);
    Answers answers = new Answers(replies, order, forwardAnswers, config.node());
    Limits limits = config.limits();
    ByteBuffer scratch =
        ByteBuffer.allocate(2 * limits.maxValueBytes() + Limits.MAX_KEY_BYTES + 128);
    forwards = new Forwards(config, clock, life, groups, link, kept, scratch, admission, answers);

    // Replicas.
    Budgets budgets = new Budgets(limits, pools, traces, log, snapshots, lags);
    pace = budgets.pace();
    Gate.Maker gates = new Gate.Maker(config, clock, life, slabs, budgets);
    appliers = new Appliers(clock, groups, log, snapshots, slabs);
    Histories histories = new Histories(config.placement(), clock, pools.memory(), link, outbox);
    services =
        new GroupServices(
            config, clock, traces, slabs, gates, appliers, histories, admission, answers, forwards);
    maps = new MapService(config, clock, life, traces, outbox, services);
    users = new UserService(services, maps, life);
    keyspaces =
        new KeyspaceService(config, clock, life, traces, outbox, kept, scratch, services, maps);
    maker = new GroupMaker(limits, seed, clock, slabs, engines, tiers, groups, services, keyspaces);
    ServerLiveness liveness =
        new ServerLiveness(config.node(), clock, groups, maps, keyspaces, gossip, slabs, diskWatch);

    // Damage.
    LostStates lostStates =
        new LostStates(config, clock, groups, snapshots, transfers, outbox, repairs);
    NewEpochs epochs = new NewEpochs(config, groups, maps, outbox);
    Refill refill =
        new Refill(config, clock, life, wal, transfers, maps, keyspaces, epochs, repairs);
    HoleWatch holes = new HoleWatch(config.timing(), groups, wal, transfers, lostStates, repairs);
    healing = new Healing(clock, groups, wal, snapshots, lostStates, refill, holes, repairs);
    CheckPasses passes = new CheckPasses(config, clock, services, maps);
    scrubs =
        new Scrubs(
            clock,
            new Scrubber(config, disk, wal, snapshots.files(), tiers, repairs),
            new LogMending(config.timing(), groups, wal, snapshots, healing, repairs, news),
            passes,
            new Digests(config, groups, outbox, healing, repairs, passes));
    services.onCheck(scrubs.digests());

    // Routes.
    held = new HeldRequests(clock, traces, services, pace, kept, scratch, admission, answers);
    replicaReads = new ReplicaReads(config.timing(), clock, life, services, link, admission);
    intake = new Intake(clock, life, pools, admission, forwards, pace);
    Routes routes = new Routes(life, traces, services, maps, forwards, held, admission, answers);

    // Commands.
    Runnable beginMap = () -> maker.group(ClusterMap.GROUP);
    Metrics metrics = admission.metrics();
    int offered = levels.offered();
    watches = new WatchService(config, clock, life, admission, answers, replies, routes, histories);
    entitlements = new Entitlements(users, admission, order, watches);
    KeyRequests keys = new KeyRequests(config, traces, answers, maps, routes, replicaReads);
    List<CommandHandler> others =
        List.of(
            new RevisionRequests(limits, answers, maps, routes, keys),
            new KeyspaceRequests(config, life, admission, answers, maps, keyspaces),
            new SessionRequests(limits, seed, life, admission, answers, routes, users),
            new UserRequests(limits, life, answers, routes, maps, users),
            watches,
            new RepairRequests(
                life, answers, lags, diskWatch, repairs, tiers::report, scrubs::demand),
            new Descriptions(config, clock, life, answers, metrics, services, maps, log, snapshots),
            new BackupRequests(
                clock,
                life,
                admission,
                answers,
                routes,
                snapshots,
                tiers.transfers(),
                new FlatBackups(config.timing(), clock, answers, tiers.legacyBackups()),
                transfers),
            new ClusterRequests(
                clock,
                life,
                answers,
                routes,
                maps,
                gossip,
                liveness,
                offered,
                beginMap,
                this::claim),
            new RescueRequests(
                config, clock, life, traces, answers, services, maps, log, beginMap));
    Guard guard = new Guard(limits, maps, users);
    requests =
        new Requests(clock, life, admission, answers, forwards, replicaReads, guard, keys, others);

    // The node in its cluster.
    rollbackGuard =
        new RollbackGuard(config, traces, wal, outbox, levels, maps, services::durableVersion);
    ending = new OrderlyEnd(clock, traces, groups, wal, rollbackGuard, news);
    refusals = new PeerRefusals(config, life, traces, wal, maps, rollbackGuard, levels, ending);
    Hosting hosting = new Hosting(config, traces, groups, maker, wal, snapshots, transfers);
    MapKeeper keeper =
        new MapKeeper(config, clock, groups, maker, outbox, maps, keyspaces, liveness);
    membership =
        new Membership(
            config, groups, wal, maps, users, gossip, rollbackGuard, levels, hosting, keeper);
    logDoubt = new LogDoubt(config, groups, wal, repairs, healing::refill);
    parking =
        new Parking(config, clock, traces, groups, wal, snapshots, healing, repairs, diskKeeper);
    router =
        new PeerRouter(
            config,
            groups,
            requests,
            keyspaces,
            transfers,
            healing,
            scrubs.digests(),
            refusals,
            keeper,
            levels,
            rollbackGuard);
    for (int group = 1; group <= config.groups(); group++) {
      maker.group(group);
    }
  }

  @Override
  public void booted(long nowNanos, long wallMillis) {
    time(nowNanos, wallMillis);
    life.booted(nowNanos);
    wal.recover(
        new LogRecovery(
            config, seed, clock, groups, maker, snapshots, healing, wal, parking, news));
  }

  @Override
  public void time(long nowNanos, long wallMillis) {
    time.set(nowNanos, wallMillis);
    groups.clock().setWallMillis(wallMillis);
  }

  @Override
  public void missed(long nowNanos, long missedNanos) {
    groups.missed(nowNanos, missedNanos);
    diskWatch.missed(missedNanos);
  }

  @Override
  public void peerUp(long nowNanos, int peer, long bootId) {
    rollbackGuard.peerUp(peer, bootId);
    outbox.peerUp(peer);
    config.memory().extend(pools.connect(outbox.connected().size()));
    slabs.growTo(pools.valueChunks(), pools.reservedBytes());
    groups.peerUp(peer, bootId);
    link.peerUp(peer, BootId.counter(bootId));
    gossip.peerUp(peer);
  }

  @Override
  public void greeted(long nowNanos, Claim peer) {
    refusals.greeted(peer);
  }

  @Override
  public Claim claim() {
    return refusals.claim();
  }

  @Override
  public void peerDown(long nowNanos, int peer) {
    rollbackGuard.peerDown();
    levels.peerDown(peer);
    outbox.peerDown(peer);
    groups.peerDown(nowNanos, peer);
    link.peerDown(peer);
    forwardAnswers.peerDown(peer);
    forwards.peerDown(peer);
    keyspaces.peerDown(peer);
  }

  @Override
  public void sendSpace(long nowNanos, int peer, int bytes) {
    outbox.sendSpace(peer, bytes);
  }

  @Override
  public void message(long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    if (life.isRecovered()) {
      gossip.heard(nowNanos, peer);
      FrameError error = router.accept(nowNanos, peer, buffer, offset, length);
      if (error != null) {
        traces.add(Trace.FRAME_DROPPED, 0, peer, error.code());
      }
    }
  }

  @Override
  public void datagram(long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    if (!rollbackGuard.isStranger(peer)) {
      gossip.accept(nowNanos, peer, buffer, offset, length);
    }
  }

  @Override
  public void connectionOpened(long nowNanos, long connection) {
    admission.opened(connection);
    entitlements.identified(connection, Principal.UNKNOWN);
  }

  @Override
  public void identified(long nowNanos, long connection, Principal who) {
    entitlements.identified(connection, who);
  }

  @Override
  public void connectionClosed(long nowNanos, long connection) {
    order.closed(connection);
    watches.closed(connection);
    admission.closed(connection);
  }

  @Override
  public void request(long nowNanos, long connection, ByteBuffer buffer, int offset, int length) {
    requests.fromClient(connection, buffer, offset, length);
  }

  @Override
  public void diskDone(
      long nowNanos, long ticket, DiskStatus status, @Nullable ByteBuffer buffer, int length) {
    disk.done(ticket, status, buffer, length);
  }

  @Override
  public void diskRoom(long nowNanos, long freeBytes) {
    disk.space().read(freeBytes);
  }

  @Override
  public void admin(long nowNanos, AdminOrder order) {
    switch (order) {
      case DRAIN -> {
        life.stop();
        groups.onStopping(nowNanos);
      }
      case SKIP_DOWNTIME -> clocks.skipDowntime();
    }
  }

  /** Acts on the inputs, and on what follows: a commit frees an entry, and that its reads. */
  @Override
  public void flush(long nowNanos) {
    if (halted) {
      return;
    }
    wal.time(nowNanos);
    diskWatch.time(nowNanos);
    if (haltReason == null) {
      if (!life.isRecovered()) {
        forwards.expire();
        diskKeeper.flush(nowNanos);
      } else {
        act(clock.nowNanos());
      }
    }
    traces.emit(host);
    if (haltReason != null) {
      halted = true;
      host.halt(haltReason, haltMessage);
      return;
    }
    disk.emit(host);
    outbox.emit(host);
    replies.endFlush(host);
    gossip.flush(nowNanos, host);
  }

  private void act(long nowNanos) {
    if (!ending.hasBegun()) {
      rollbackGuard.flush(nowNanos);
      logEnd.flush(nowNanos, wal.notes());
    }
    groups.time(nowNanos, clock.wallMillis());
    engines.time(nowNanos);
    lags.flush(nowNanos, groups, wal.mostKeptBytes());
    hasMore = serve();
    diskKeeper.flush(nowNanos);
    slabs.setUnloadedBytes(snapshots.unloadedBytes());
    wal.dataBytes((long) slabs.heldChunks() * config.memory().chunkBytes());
    groups.setMemoryIsShort(tiers.isMemoryLow());
    noteOverflow(nowNanos);
    clocks.flush(nowNanos);
    boolean isDrained =
        life.state() == NodeState.STOPPING && admission.isIdle() && forwardAnswers.isIdle();
    if (isDrained && !ending.hasBegun() && !groups.isAnyHandingOver()) {
      ending.begin();
    }
    if (!ending.hasBegun()) {
      logDoubt.flush(nowNanos);
      freeLog(nowNanos);
      followMap(nowNanos);
      scrubs.flush(nowNanos);
      healing.flush(nowNanos);
    }
    if (wal.idle()) {
      groups.stage(log);
      wal.submit();
    } else if (wal.takesOnlyVotes()) {
      groups.stageVotes(log);
      wal.submit();
    }
    ending.flush();
    snapshots.flush(nowNanos);
    refreshGroupZero(); // it may have been loaded
    groups.send(nowNanos);
    if (!ending.hasBegun() && wal.notes().isInDoubt() && !groups.isAny(GroupView::isInDoubt)) {
      wal.notes().endDoubt();
    }
    transfers.flush(nowNanos);
  }

  private void noteOverflow(long nowNanos) {
    boolean overflows = tiers.overflows();
    if (groups.setOverflows(nowNanos, overflows)) {
      traces.add(
          overflows ? Trace.MEMORY_OVERFLOWS : Trace.MEMORY_FITS, 0, slabs.overflowBytes(), 0);
    }
  }

  /** Applies, answers and gives up what is due; returns whether there is more to do at once. */
  private boolean serve() {
    replies.beginFlush(host);
    forwardAnswers.flush();
    tiers.poll(clock.nowNanos(), wal.notes().isDurablyAtLevel2());
    appliers.beginFlush();
    held.flush(requests);
    replicaReads.flush(requests);
    forwards.flush(requests);
    int budgetBytes = config.knobs().get(Knob.APPLY_BYTES);
    int usedBytes = appliers.run(budgetBytes);
    if (replicaReads.release()) {
      usedBytes += appliers.run(budgetBytes - usedBytes);
    }
    diskKeeper.applied(usedBytes);
    refreshGroupZero();
    watches.flush();
    boolean hasReads = services.revisionReads().flush();
    serveIfReady();
    if (keyspaces.wantsGroup()) {
      maker.group(Config.LOCAL_GROUP);
    }
    keyspaces.flush();
    boolean isClearing = appliers.endFlush();
    boolean madeRoom = usedBytes > 0 && !held.isEmpty();
    return !config.knobs().allows(Knob.APPLY_BYTES, usedBytes)
        || madeRoom
        || isClearing
        || hasReads;
  }

  private void refreshGroupZero() {
    maps.refresh();
    users.refresh();
    entitlements.refresh();
  }

  /** A server that has joined needs a map that knows it. */
  private void serveIfReady() {
    if (maps.knowsThisServer()) {
      life.serve();
    }
  }

  /** Older programs can't read parked files. */
  private void freeLog(long nowNanos) {
    if (wal.notes().isDurablyAtLevel2()) {
      parking.flush();
    } else {
      relocation.stage(nowNanos);
    }
  }

  private void followMap(long nowNanos) {
    String problem = membership.problem();
    if (problem.isEmpty()) {
      membership.flush(nowNanos);
      hasMore |= maker.takeVacated();
    } else {
      ending.begin(HaltReason.WRONG_IDENTITY, problem);
    }
  }

  @Override
  public long nextDeadlineNanos() {
    if (halted) {
      return Long.MAX_VALUE;
    }
    if (!life.isRecovered()) {
      return Math.min(nextServiceNanos(), wal.nextDeadlineNanos());
    }
    if (hasMore) {
      return clock.nowNanos();
    }
    long deadline = Math.min(groups.nextDeadlineNanos(), nextServiceNanos());
    deadline = Math.min(deadline, snapshots.nextDeadlineNanos(clock.nowNanos()));
    deadline = Math.min(deadline, tiers.nextDeadlineNanos());
    deadline = Math.min(deadline, diskWatch.nextDeadlineNanos());
    deadline = Math.min(deadline, transfers.nextDeadlineNanos());
    deadline = Math.min(deadline, healing.nextDeadlineNanos());
    deadline = Math.min(deadline, Math.min(gossip.nextDeadlineNanos(), clocks.nextDeadlineNanos()));
    if (!ending.hasBegun()) {
      deadline = Math.min(deadline, scrubs.nextDeadlineNanos());
      deadline = Math.min(deadline, membership.nextDeadlineNanos());
      deadline = Math.min(deadline, logEnd.nextDeadlineNanos());
    }
    return Math.min(deadline, Math.min(wal.nextDeadlineNanos(), engines.nextDeadlineNanos()));
  }

  private long nextServiceNanos() {
    long nowNanos = clock.nowNanos();
    long deadline = Math.min(forwards.nextDeadlineNanos(nowNanos), held.nextDeadlineNanos());
    deadline = Math.min(deadline, replicaReads.nextDeadlineNanos());
    deadline = Math.min(deadline, forwardAnswers.nextDeadlineNanos(nowNanos));
    deadline = Math.min(deadline, pace.nextDeadlineNanos(nowNanos));
    deadline = Math.min(deadline, appliers.nextDeadlineNanos());
    deadline = Math.min(deadline, services.revisionReads().nextDeadlineNanos());
    return Math.min(deadline, Math.min(watches.nextDeadlineNanos(), keyspaces.nextDeadlineNanos()));
  }

  @Override
  public boolean takesRequest(long connection, int unreadBytes) {
    return intake.takesRequest(connection, unreadBytes);
  }

  @Override
  public long bootId() {
    return life.bootId();
  }

  /** Whether group 0 has begun on this node. */
  public boolean hasMapGroup() {
    return groups.find(ClusterMap.GROUP) != null;
  }

  /** The newest map of the cluster that this node has. */
  public ClusterMap map() {
    return maps.map();
  }

  /** The index of the entry of group 0 that wrote that map; 0 if none did. */
  public long mapVersion() {
    return maps.version();
  }

  /** The users that this node has, and how sure it is of them. */
  public UserService users() {
    return users;
  }

  /** What can be seen of a group: 1 to the number of groups, or 0 if {@link #hasMapGroup}. */
  public GroupView view(long group) {
    return groups.group(group).view();
  }

  /** Digest of a group's sessions: equal on all replicas at equal applied index. */
  public long sessionDigest(long group) {
    return services.get(group).state().sessions().digest();
  }

  /** Whether the next entry of a group has made some of its changes, and waits to make the rest. */
  public boolean isInsideEntry(long group) {
    return services.get(group).state().isChanging();
  }

  /** Open sessions of a group. */
  public int sessions(long group) {
    return services.get(group).state().sessions().size();
  }

  /** Which servers seem alive to this node; empty if its gossip is off or does not work. */
  public List<Opinion> opinions() {
    return gossip.opinions(clock.nowNanos());
  }

  /** What this node has of the quorum keyspaces. */
  public KeyspaceReport keyspaceReport() {
    return keyspaces.report();
  }

  /** The damage that this node has found and repaired, and its scrubs. */
  public Repairs repairs() {
    return repairs;
  }

  /** Sets the observer of the sectors that this node reads and uses. */
  public void onSectorsAccepted(SectorListener listener) {
    disk.onAccepted(listener);
  }

  /** The files of the tables that its states or its newest snapshots name. */
  public List<FileId> neededTables() {
    List<FileId> files = new ArrayList<>();
    tiers.tables().forEach(table -> files.add(table.file()));
    return files;
  }

  /** Whether damage has taken entries that a replica needs back. */
  public boolean hasHoles() {
    return groups.isAny(view -> view.firstHole() != 0);
  }

  /** Why the log waits to be cut; null if it does not. */
  public @Nullable LogLoss logLoss() {
    return wal.loss();
  }

  /** Bytes of the log that count against its budget. */
  public long logBytes() {
    return wal.usedBytes();
  }

  /** What the node is doing. */
  public NodeState state() {
    return life.state();
  }

  // For tests.

  KeyspaceService keyspaces() {
    return keyspaces;
  }

  Groups groups() {
    return groups;
  }

  GroupServices services() {
    return services;
  }

  Wal wal() {
    return wal;
  }

  LsmStore tiers() {
    return tiers;
  }

  Scrubs scrubs() {
    return scrubs;
  }

  Healing healing() {
    return healing;
  }

  Snapshots snapshots() {
    return snapshots;
  }

  /** What the lower parts tell, given to those that act on it. */
  private final class News
      implements RaftListener,
          WalListener,
          LogRecovery.Owner,
          Snapshots.Losses,
          LsmStore.CorruptionListener {

    /** Keeps the first reason to stop; the next flush tells the host. */
    @Override
    public void halt(HaltReason reason, String message) {
      if (haltReason == null) {
        haltReason = reason;
        haltMessage = message;
      }
    }

    @Override
    public void stateLost(long group, String damage) {
      if (!healing.lose(DamagedPart.SNAPSHOT, group, 0)) {
        halt(HaltReason.DAMAGE, damage + ". " + Damage.ADVICE);
      }
    }

    @Override
    public void tableDamaged(long group) {
      healing.tableDamaged(group);
    }

    @Override
    public void stateBlocked(long group) {
      healing.lose(DamagedPart.TABLE, group, 0);
    }

    @Override
    public void superblockRead(boolean hasUsers) {
      users.booted(hasUsers);
      entitlements.refresh();
    }

    @Override
    public void tornTailCut(long file, long offset) {
      traces.add(Trace.TORN_TAIL_CUT, 0, file, offset);
    }

    @Override
    public void recovered(long bootCounter, long entries) {
      life.recovered(BootId.of(bootCounter, seed, wal.notes().own().firstBootId()));
      traces.add(Trace.RECOVERED, 0, bootCounter, entries);
      outbox.logReached(wal.notes().logPosition());
      wal.notes().booted(life.bootId());
      rollbackGuard.recovered();
      logDoubt.recovered(clock.nowNanos());
      tiers.recovered();
      snapshots.recovered(bootCounter);
      groups.recovered(clock.nowNanos(), clock.wallMillis());
      clocks.recovered(clock.nowNanos());
      serveIfReady();
      link.booted(bootCounter);
      maps.recovered();
      keyspaces.recovered();
      membership.recovered(clock.nowNanos(), bootCounter);
      scrubs.recovered(config.node());
    }

    @Override
    public void batchDurable() {
      outbox.logReached(wal.notes().logPosition());
      groups.batchDurable(clock.nowNanos());
    }

    @Override
    public void forgotten(long group, long index, long term) {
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
        appliers.leadershipLost(group);
      }
    }

    @Override
    public void mapGroupBegan() {
      maker.group(ClusterMap.GROUP);
    }

    @Override
    public void trace(Trace event, long group, long first, long second) {
      if (group != Config.LOCAL_GROUP) { // its elections are a formality
        traces.add(event, group, first, second);
      }
    }
  }
}
