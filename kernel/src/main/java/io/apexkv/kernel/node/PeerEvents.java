package io.apexkv.kernel.node;

import io.apexkv.kernel.BootId;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.peer.PeerLinks;
import io.apexkv.kernel.peer.PeerListener;
import io.apexkv.kernel.peer.PeerRouter;
import io.apexkv.kernel.wire.FrameError;
import java.nio.ByteBuffer;
import java.util.List;

/** Delivers the connections and frames of peers to the subsystems. */
final class PeerEvents implements PeerListener {

  final PeerLinks links;
  private final PeerRouter router;
  private final NodeContext node;
  private final StorageSubsystem storage;
  private final RaftSubsystem raft;
  private final ClientSubsystem clients;
  private final ReplicaSubsystem replicas;
  private final ClusterSubsystem cluster;
  private final RequestSubsystem frontend;

  /**
   * The servers whose links are probed. Cached by map version, so that a tick allocates nothing.
   */
  private List<Member> servers = List.of();

  private long mapVersion = -1;

  PeerEvents(
      NodeContext node,
      StorageSubsystem storage,
      RaftSubsystem raft,
      ClientSubsystem clients,
      ReplicaSubsystem replicas,
      RepairSubsystem repair,
      ClusterSubsystem cluster,
      RequestSubsystem frontend) {
    this.node = node;
    this.storage = storage;
    this.raft = raft;
    this.clients = clients;
    this.replicas = replicas;
    this.cluster = cluster;
    this.frontend = frontend;
    links =
        new PeerLinks(node.config(), node.seed(), node.life(), node.traces(), raft.outbox, this);
    router =
        new PeerRouter(
            node.config(),
            raft.groups,
            frontend.requests,
            replicas.keyspaces,
            raft.transfers,
            repair.stateRepair,
            repair.ranges,
            repair.scrubs.digests(),
            cluster.refusals,
            cluster.keeper,
            cluster.levels,
            links,
            cluster.rollbackGuard);
    router.onMinUsersIndex(this::heardMinUsersIndex);
  }

  private void heardMinUsersIndex(int peer, long minIndex) {
    if (frontend.fenceUsers(peer, minIndex) && node.life().isRecovered()) {
      cluster.membership.saveFence(); // before the frame can start a snapshot fetch
    }
  }

  void flush(long nowNanos) {
    if (!links.isTickDue(nowNanos)) {
      return;
    }
    if (mapVersion != replicas.maps.version()) {
      mapVersion = replicas.maps.version();
      servers = replicas.maps.members();
    }
    links.tick(nowNanos, servers);
  }

  void receiving(long nowNanos, int peer, int bytes, long nanos) {
    if (links.receiving(nowNanos, peer, bytes, nanos)) {
      cluster.gossip.heard(nowNanos, peer);
      raft.groups.answerLeader(peer);
    }
  }

  @Override
  public void congested() {
    clients.answers.reportProgress();
  }

  @Override
  public void connected(int peer, long bootId, boolean wasRelayed) {
    MemoryPools pools = node.pools();
    cluster.rollbackGuard.peerUp(peer, bootId, wasRelayed);
    node.config().memory().extend(pools.connect(raft.outbox.connected().size()));
    storage.slabs.growTo(pools.valueChunks(), pools.reservedBytes());
    raft.groups.peerUp(peer, bootId);
    clients.link.peerUp(peer, BootId.counter(bootId));
    cluster.gossip.peerUp(peer);
  }

  @Override
  public void rerouted(int peer, long bootId) {
    cluster.levels.tunnelled(peer);
    raft.groups.peerUp(peer, bootId);
    clients.forwards.peerDown(peer);
    frontend.steps.peerDown(peer);
  }

  @Override
  public void disconnected(int peer) {
    cluster.rollbackGuard.peerDown();
    raft.groups.peerDown(node.clock().nowNanos(), peer);
    clients.peerDown(peer);
    frontend.steps.peerDown(peer);
    replicas.keyspaces.peerDown(peer);
  }

  @Override
  public void received(int peer, ByteBuffer buffer, int offset, int length) {
    long nowNanos = node.clock().nowNanos();
    cluster.gossip.heard(nowNanos, peer);
    FrameError error = router.accept(nowNanos, peer, buffer, offset, length);
    if (error != null) {
      node.traces().add(Trace.FRAME_DROPPED, 0, peer, error.code());
    }
  }

  @Override
  public void greeted(HandshakeClaim peer) {
    cluster.refusals.greeted(peer);
  }

  @Override
  public HandshakeClaim claim() {
    return cluster.refusals.claim();
  }
}
