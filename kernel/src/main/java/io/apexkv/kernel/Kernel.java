package io.apexkv.kernel;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerGate;
import io.apexkv.kernel.peer.PeerRouter;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.raft.RaftListener;
import io.apexkv.kernel.raft.Role;
import io.apexkv.kernel.raft.RoomLevel;
import io.apexkv.kernel.service.NodeState;
import io.apexkv.kernel.service.Service;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.store.wal.Disk;
import io.apexkv.kernel.store.wal.Wal;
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
public final class Kernel implements Inputs, RaftListener {

  private final Host host;
  private final Config config;
  private final long seed;
  private final Disk disk = new Disk();
  private final TraceQueue traces = new TraceQueue();
  private final Outbox outbox;
  private final Wal wal;
  private final Snapshots snapshots;
  private final Transfers transfers;
  private final Groups groups;
  private final Slabs slabs;
  private final EngineFactory engines;
  private final EmptyContents contents;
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

  private long nowNanos;
  private long wallMillis;
  private long bootId;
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
    this(config, seed, host, engines, Levels.PROGRAM);
  }

  /** The kernel of a program with another level, for tests of upgrades. */
  Kernel(Config given, long seed, Host host, EngineFactory engines, int level) {
    pools = MemoryPools.of(given);
    config = given.with(pools.memory());
    this.seed = seed;
    this.host = host;
    this.engines = engines;
    slabs = new Slabs(config.memory(), pools.valueChunks(), pools.reservedBytes());
    contents = new EmptyContents(config, seed, slabs, engines);
    outbox = new Outbox(config);
    wal = new Wal(config, disk, new LogNews(this, outbox), this::halt);
    diskWatch = new DiskWatch(this, wal);
    relocation = new Relocation(this, wal);
    snapshots = new Snapshots(config, disk, wal, traces, this::halt);
    SnapshotFiles files = snapshots.files();
    SnapshotExchange exchange = new SnapshotExchange(this);
    transfers = new Transfers(config, disk, wal, files, outbox, traces, this::halt, exchange);
    log = new LogAccess(this, wal);
    groups = new Groups(config, pools, seed, outbox, log, transfers, diskWatch, this);
    clocks = new ClockNotes(groups, wal);
    gossip = new Gossip(config.cluster(), config.node(), config.timing().gossip(), seed);
    levels = new Levels(this, level, config.compatibility());
    rollbackGuard = new RollbackGuard(this, wal, outbox, levels.offered());
    ending = new OrderlyEnd(this, wal, rollbackGuard);
    refusals = new PeerRefusals(this, wal, rollbackGuard, levels);
    membership = new Membership(this, wal, outbox, transfers, rollbackGuard, levels);
    service =
        new Service(
            config, pools, groups, slabs, traces, outbox, log, snapshots, transfers, membership);
    for (int group = 1; group <= config.groups(); group++) {
      group(group);
    }
    PeerGate gate =
        (peer, position) -> membership.admits(peer) && rollbackGuard.admits(peer, position);
    router =
        new PeerRouter(
            config, groups, service, transfers, refusals, membership.reports(), levels, gate);
  }

  /** A group, which is made if this is its first use. */
  Group group(long id) {
    Group group = groups.find(id);
    return group == null ? contents.give(groups.create(nowNanos, id), service) : group;
  }

  /** Drops this node's replica of a group, with all that it holds; who waits for it is answered. */
  void vacate(Group group) {
    group.drain(nowNanos);
    service.drop(group);
    contents.give(groups.vacate(nowNanos, group), service);
    hasMore = true;
  }

  @Override
  public void booted(long nowNanos, long wallMillis) {
    time(nowNanos, wallMillis);
    service.booted(nowNanos);
    wal.recover(new LogRecovery(this, groups, seed));
  }

  @Override
  public void time(long nowNanos, long wallMillis) {
    this.nowNanos = nowNanos;
    this.wallMillis = wallMillis;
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
    if (bootId != 0) {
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
      if (bootId == 0) {
        service.flushWhileRecovering();
      } else {
        act();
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

  private void act() {
    if (!ending.hasBegun()) {
      rollbackGuard.flush(nowNanos);
    }
    groups.time(nowNanos, wallMillis);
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
      membership.flush(nowNanos);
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

  /** This node must not take part any more, and halts as soon as its log has ended. */
  void endAs(HaltReason kind, String reason) {
    ending.begin(kind, reason);
  }

  @Override
  public long nextDeadlineNanos() {
    if (halted) {
      return Long.MAX_VALUE;
    }
    if (bootId == 0) {
      return Math.min(service.nextDeadlineNanos(), wal.nextDeadlineNanos());
    }
    if (hasMore) {
      return nowNanos;
    }
    long deadline = Math.min(groups.nextDeadlineNanos(), service.nextDeadlineNanos());
    deadline = Math.min(deadline, snapshots.nextDeadlineNanos(nowNanos));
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
    return bootId;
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
    return gossip.opinions(nowNanos);
  }

  /** What this node has of the quorum keyspaces. */
  public KeyspaceReport keyspaceReport() {
    return service.keyspaces().report();
  }

  /** What the node is doing. */
  public NodeState state() {
    return service.state();
  }

  /** Keeps the first reason to stop; the next flush tells the host. */
  void halt(HaltReason reason, String message) {
    if (haltReason == null) {
      haltReason = reason;
      haltMessage = message;
    }
  }

  // What the parts tell and ask each other.

  @Override
  public void roleChanged(Group group, Role from, Role to) {
    if (from == Role.LEADER) {
      service.leadershipLost(group.view().group());
    }
  }

  @Override
  public void mapGroupBegan() {
    group(ClusterMap.GROUP);
  }

  @Override
  public void trace(Trace event, long group, long first, long second) {
    if (group != Config.LOCAL_GROUP) { // its elections are a formality
      traces.add(event, group, first, second);
    }
  }

  /** Whether this node has enough memory and disk space. */
  boolean hasRoom() {
    return !slabs.isShort() && diskWatch.level() == RoomLevel.ENOUGH;
  }

  Wal wal() {
    return wal;
  }

  long wallMillis() {
    return wallMillis;
  }

  Gossip gossip() {
    return gossip;
  }

  Groups groups() {
    return groups;
  }

  Snapshots snapshots() {
    return snapshots;
  }

  DiskWatch diskWatch() {
    return diskWatch;
  }

  Service service() {
    return service;
  }

  TraceQueue traces() {
    return traces;
  }

  Config config() {
    return config;
  }

  long nowNanos() {
    return nowNanos;
  }

  void recovered(long bootCounter, long entries) {
    bootId = BootId.of(bootCounter, seed, wal.notes().own().firstBootId());
    traces.add(Trace.RECOVERED, 0, bootCounter, entries);
    outbox.logReached(wal.notes().logPosition());
    wal.notes().booted(bootId);
    rollbackGuard.recovered();
    if (wal.notes().isInDoubt()) {
      groups.recoverInDoubt();
    }
    snapshots.recovered(bootCounter);
    groups.recovered(nowNanos, wallMillis);
    clocks.recovered(nowNanos);
    service.recovered(bootCounter);
    membership.recovered(nowNanos, bootCounter);
  }
}
