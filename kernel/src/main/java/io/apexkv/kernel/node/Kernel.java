package io.apexkv.kernel.node;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.BootId;
import io.apexkv.kernel.Claim;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerRouter;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.raft.RaftListener;
import io.apexkv.kernel.raft.Role;
import io.apexkv.kernel.service.KeyspaceService;
import io.apexkv.kernel.service.MapService;
import io.apexkv.kernel.service.NodeState;
import io.apexkv.kernel.service.Service;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.store.wal.Disk;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.store.wal.WalListener;
import io.apexkv.kernel.swim.Gossip;
import io.apexkv.kernel.swim.Opinion;
import io.apexkv.kernel.transfer.Transfers;
import io.apexkv.kernel.wire.FrameError;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A whole server as one state machine: Raft groups over one log, their contents, and their clients.
 * It is driven through {@link Inputs} and acts on its {@link Host}, in {@link #flush} alone; it has
 * no thread, clock, file or socket of its own. This class only joins its parts and orders a flush.
 *
 * <pre>
 *   message -> PeerRouter -> Groups, Service
 *   request -> Service -> Group.propose / registerRead
 *   diskDone -> Disk -> Wal -> Groups.batchDurable
 *   flush: timers, apply and answer, follow the map, one log batch, snapshots, messages; then all effects
 * </pre>
 *
 * The contract, which every host and this class keep, is in {@code docs/internals/contract.md}.
 */
public final class Kernel implements Inputs {

  private final Host host;
  private final Config config;
  private final long seed;
  private final Disk disk = new Disk();
  private final TraceQueue traces = new TraceQueue();
  private final KernelClock.Setter time = new KernelClock.Setter();
  private final KernelClock clock = time.clock();
  private final Lifecycle life = new Lifecycle();
  private final News news = new News();
  private final Outbox outbox;
  private final Wal wal;
  private final Snapshots snapshots;
  private final Transfers transfers;
  private final Groups groups;
  private final Slabs slabs;
  private final EngineFactory engines;
  private final GroupMaker maker;
  private final ServerLiveness liveness;
  private final Service service;
  private final LogAccess log;
  private final RollbackGuard rollbackGuard;
  private final PeerRefusals refusals;
  private final OrderlyEnd ending;
  private final PeerRouter router;
  private final DiskWatch diskWatch;
  private final Relocation relocation;
  private final ClockNotes clocks;
  private final MemoryPools pools;
  private final Membership membership;
  private final Levels levels;
  private final Gossip gossip;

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
    wal = new Wal(config, disk, news, news);
    snapshots = new Snapshots(config, disk, wal, traces, news);
    diskWatch = new DiskWatch(config.limits(), life, traces, wal, snapshots, this::groups);
    SnapshotExchange exchange = new SnapshotExchange(clock, snapshots, this::groups);
    transfers = new Transfers(config, disk, wal, snapshots.files(), outbox, traces, news, exchange);
    log = new LogAccess(config, clock, traces, wal, diskWatch, this::groups);
    groups = new Groups(config, pools, seed, outbox, log, transfers, diskWatch, news);
    relocation = new Relocation(config.timing(), traces, groups, wal, snapshots, diskWatch);
    clocks = new ClockNotes(groups, wal);
    gossip = new Gossip(config.cluster(), config.node(), config.timing().gossip(), seed);
    levels = new Levels(config, level, wal, outbox);

    service =
        new Service(config, pools, groups, slabs, traces, outbox, log, snapshots, transfers, news);
    MapService maps = service.maps();
    KeyspaceService keyspaces = service.keyspaces();
    maker = new GroupMaker(config.limits(), seed, clock, slabs, engines, groups, service);
    liveness =
        new ServerLiveness(config.node(), clock, groups, maps, keyspaces, gossip, slabs, diskWatch);

    rollbackGuard =
        new RollbackGuard(config, traces, wal, outbox, levels, maps, service::durableVersion);
    ending = new OrderlyEnd(clock, traces, groups, wal, rollbackGuard, news);
    refusals = new PeerRefusals(config, life, traces, wal, maps, rollbackGuard, levels, ending);
    Hosting hosting = new Hosting(config, traces, groups, maker, wal, snapshots, transfers);
    MapKeeper keeper =
        new MapKeeper(config, clock, groups, maker, outbox, maps, keyspaces, liveness);
    membership =
        new Membership(config, groups, wal, maps, gossip, rollbackGuard, levels, hosting, keeper);
    router =
        new PeerRouter(config, groups, service, transfers, refusals, keeper, levels, rollbackGuard);
    for (int group = 1; group <= config.groups(); group++) {
      maker.group(group);
    }
  }

  @Override
  public void booted(long nowNanos, long wallMillis) {
    time(nowNanos, wallMillis);
    service.booted(nowNanos);
    wal.recover(
        new LogRecovery(
            config, seed, clock, groups, maker, snapshots, service.replayOrder(), news));
  }

  @Override
  public void time(long nowNanos, long wallMillis) {
    time.set(nowNanos, wallMillis);
    groups.clock().setWallMillis(wallMillis);
    service.time(nowNanos, wallMillis);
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
    slabs.reserve(pools.reservedBytes());
    groups.peerUp(peer, bootId);
    service.peerUp(peer, BootId.counter(bootId));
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
    service.peerDown(peer);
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
    service.connectionOpened(connection);
  }

  @Override
  public void connectionClosed(long nowNanos, long connection) {
    service.connectionClosed(connection);
  }

  @Override
  public void request(long nowNanos, long connection, ByteBuffer buffer, int offset, int length) {
    service.request(connection, buffer, offset, length);
  }

  @Override
  public void diskDone(
      long nowNanos, long ticket, DiskStatus status, @Nullable ByteBuffer buffer, int length) {
    disk.done(ticket, status, buffer, length);
  }

  @Override
  public void admin(long nowNanos, AdminOrder order) {
    switch (order) {
      case DRAIN -> {
        service.stop();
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
        service.flushWhileRecovering();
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
    service.emit(host);
    gossip.flush(nowNanos, host);
  }

  private void act(long nowNanos) {
    if (!ending.hasBegun()) {
      rollbackGuard.flush(nowNanos);
    }
    groups.time(nowNanos, clock.wallMillis());
    engines.time(nowNanos);
    hasMore = service.flush(host);
    slabs.expect(groups.unpromisedBytes());
    wal.dataBytes((long) slabs.heldChunks() * config.memory().chunkBytes());
    groups.setMemoryIsShort(slabs.isShort());
    clocks.flush(nowNanos);
    if (service.drained() && !ending.hasBegun() && !groups.isAnyHandingOver()) {
      ending.begin();
    }
    if (!ending.hasBegun()) {
      relocation.stage(nowNanos);
      followMap(nowNanos);
    }
    if (wal.idle()) {
      groups.stage(log);
      wal.submit();
    }
    ending.flush();
    snapshots.flush(nowNanos);
    service.maps().refresh(); // group 0 may have been loaded
    groups.send(nowNanos);
    if (!ending.hasBegun() && wal.notes().isInDoubt() && !groups.isAny(GroupView::isInDoubt)) {
      wal.notes().endDoubt();
    }
    transfers.flush(nowNanos);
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
      return Math.min(service.nextDeadlineNanos(), wal.nextDeadlineNanos());
    }
    if (hasMore) {
      return clock.nowNanos();
    }
    long deadline = Math.min(groups.nextDeadlineNanos(), service.nextDeadlineNanos());
    deadline = Math.min(deadline, snapshots.nextDeadlineNanos(clock.nowNanos()));
    deadline = Math.min(deadline, diskWatch.nextDeadlineNanos());
    deadline = Math.min(deadline, transfers.nextDeadlineNanos());
    deadline = Math.min(deadline, Math.min(gossip.nextDeadlineNanos(), clocks.nextDeadlineNanos()));
    deadline =
        Math.min(deadline, ending.hasBegun() ? Long.MAX_VALUE : membership.nextDeadlineNanos());
    return Math.min(deadline, Math.min(wal.nextDeadlineNanos(), engines.nextDeadlineNanos()));
  }

  @Override
  public boolean takesRequest(long connection, int unreadBytes) {
    return service.takesRequest(connection, unreadBytes);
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
    return service.maps().map();
  }

  /** The index of the entry of group 0 that wrote that map; 0 if none did. */
  public long mapVersion() {
    return service.maps().version();
  }

  /** What can be seen of a group: 1 to the number of groups, or 0 if {@link #hasMapGroup}. */
  public GroupView view(long group) {
    return groups.group(group).view();
  }

  /** Digest of a group's sessions: equal on all replicas at equal applied index. */
  public long sessionDigest(long group) {
    return service.sessions(group).digest();
  }

  /** Open sessions of a group. */
  public int sessions(long group) {
    return service.sessions(group).size();
  }

  /** Which servers seem alive to this node; empty if its gossip is off or does not work. */
  public List<Opinion> opinions() {
    return gossip.opinions(clock.nowNanos());
  }

  /** What this node has of the quorum keyspaces. */
  public KeyspaceReport keyspaceReport() {
    return service.keyspaces().report();
  }

  /** What the node is doing. */
  public NodeState state() {
    return service.state();
  }

  Groups groups() {
    return groups;
  }

  Snapshots snapshots() {
    return snapshots;
  }

  Service service() {
    return service;
  }

  /** What the lower parts tell, given to those that act on it. */
  private final class News
      implements RaftListener, WalListener, LogRecovery.Owner, MapService.Owner {

    /** Keeps the first reason to stop; the next flush tells the host. */
    @Override
    public void halt(HaltReason reason, String message) {
      if (haltReason == null) {
        haltReason = reason;
        haltMessage = message;
      }
    }

    @Override
    public void tornTailCut(long file, long offset) {
      traces.add(Trace.TORN_TAIL_CUT, 0, file, offset);
    }

    @Override
    public void recovered(long bootCounter, long entries) {
      if (hasMapGroup()) {
        groups.group(ClusterMap.GROUP).recovery().committed(wal.notes().mapCommitIndex());
      }
      life.recovered(BootId.of(bootCounter, seed, wal.notes().own().firstBootId()));
      traces.add(Trace.RECOVERED, 0, bootCounter, entries);
      outbox.logReached(wal.notes().logPosition());
      wal.notes().booted(life.bootId());
      rollbackGuard.recovered();
      if (wal.notes().isInDoubt()) {
        groups.recoverInDoubt();
      }
      snapshots.recovered(bootCounter);
      groups.recovered(clock.nowNanos(), clock.wallMillis());
      clocks.recovered(clock.nowNanos());
      service.recovered(bootCounter);
      membership.recovered(clock.nowNanos(), bootCounter);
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
    public long replicatedIndex(long group) {
      return groups.replicatedIndex(clock.nowNanos(), group);
    }

    @Override
    public void roleChanged(Group group, Role from, Role to) {
      if (from == Role.LEADER) {
        service.leadershipLost(group.view().group());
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

    @Override
    public void beginGroup(long group) {
      maker.group(group);
    }

    @Override
    public Liveness.Seen seen() {
      return liveness;
    }

    @Override
    public List<Opinion> opinions() {
      return Kernel.this.opinions();
    }

    @Override
    public int programLevel() {
      return levels.offered();
    }

    @Override
    public long randomBits() {
      return Streams.draw(life.bootId(), 0x1CA2, clock.wallMillis(), clock.nowNanos(), 0);
    }
  }
}
