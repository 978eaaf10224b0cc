package io.apexkv.kernel.cluster;

import io.apexkv.kernel.BootId;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.store.io.Damage;
import io.apexkv.kernel.store.superblock.BootRecord;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.Refusal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides what this node does when a peer rejects it. The peer may belong to another cluster with
 * the same id, and so refer to a different node. A <em>witness</em> provably refers to this node.
 *
 * <pre>
 *   who rejects                        this node
 *   a copy of the whole cluster        does not connect: see HandshakeClaim.isSureOfItself
 *   one witness                        halts; an older copy marks its directory
 *   one peer without proof             ignores that connection
 *   a majority, each without proof     halts and marks nothing; if it knows its lineage, only
 *                                      servers with its identity count
 * </pre>
 */
public final class PeerRejectionHandler implements PeerReceiver {

  private final Config config;
  private final Lifecycle life;
  private final TraceQueue traces;
  private final MapService maps;
  private final ShutdownSequence shutdown;
  private final Wal wal;
  private final RollbackGuard guard;
  private final Levels levels;
  private final Crc crc = new Crc();

  private long accusations;

  public PeerRejectionHandler(
      Config config,
      Lifecycle life,
      TraceQueue traces,
      Wal wal,
      MapService maps,
      RollbackGuard guard,
      Levels levels,
      ShutdownSequence shutdown) {
    this.config = config;
    this.life = life;
    this.traces = traces;
    this.wal = wal;
    this.maps = maps;
    this.guard = guard;
    this.levels = levels;
    this.shutdown = shutdown;
  }

  /** Builds this node's claim for a handshake. */
  public HandshakeClaim claim() {
    int node = config.node();
    List<HandshakeClaim.Heard> others = new ArrayList<>();
    for (HeardPeer peer : guard.peers()) {
      if (peer.node() != node && others.size() < HandshakeClaim.MAX_OTHERS) {
        others.add(peer.told());
      }
    }
    BootRecord own = wal.notes().own();
    long sinceBoot = BootId.counter(own.firstBootId());
    return new HandshakeClaim(
        node,
        life.bootId(),
        sinceBoot,
        wal.notes().identity(),
        own.refusedBootId(),
        others,
        isAcceptedByAll(),
        wal.notes().boots());
  }

  private boolean isAcceptedByAll() {
    List<Member> servers = maps.members();
    boolean isAccepted = servers.size() > 1;
    for (Member server : servers) {
      HeardPeer known = guard.find(server.node());
      isAccepted &= server.node() == config.node() || (known != null && known.hasAccepted);
    }
    return isAccepted;
  }

  /** A handshake has ended, with a connection or without. */
  public void greeted(HandshakeClaim other) {
    HeardPeer peer = guard.find(other.node());
    if (peer == null) {
      return;
    }
    HandshakeClaim own = claim();
    if (hasMistakenForeignNodeFor(other, own)) {
      peer.forget();
      guard.save();
    }
    String objection = own.rejectionReason(other);
    if (objection.isEmpty()) {
      if (peer.bootId() == other.bootId()) {
        peer.isWitness = other.isWitnessOf(own);
        peer.hasAccepted |= !other.knowsMoreOf(own) && !own.knowsMoreOf(other);
        guard.greeted(peer, other.boots());
      }
    } else if (other.knowsLostBoot(own) && other.isWitnessOf(own) && !own.isSureOfItself(other)) {
      haltAsOlderCopy(objection, own.refusedBootId());
    } else {
      traceForeignNode(peer, other.bootId());
      if (other.knowsLostBoot(own) || other.knowsAnotherDirectory(own)) {
        suspected(peer, own.sharesIdentity(other), HaltReason.DAMAGE, objection);
      }
    }
  }

  /**
   * Whether this node remembers a different directory than its cluster has accepted. On first
   * contact, a node of another cluster looks like the real server.
   */
  private boolean hasMistakenForeignNodeFor(HandshakeClaim other, HandshakeClaim own) {
    return own.sharesIdentity(other)
        && !own.isWitnessOf(other)
        && !other.knowsMoreOf(own) // else it may have joined a copy of the cluster
        && other.isAcceptedByMajority(maps.members());
  }

  /** Takes REFUSED. */
  @Override
  public @Nullable FrameError accept(
      long nowNanos, int sender, ByteBuffer buffer, int offset, int length) {
    Refusal refusal = Refusal.read(buffer, offset, length, crc);
    boolean isRemoved = refusal != null && refusal.code() == Refusal.REMOVED;
    if (refusal == null || (!isRemoved && refusal.code() != Refusal.OLDER_DISK)) {
      return FrameError.BODY;
    }
    if (!isRemoved && PeerFrame.term(buffer, offset) != life.bootId()) {
      return null; // it is about an earlier process, and this one may have the right disk
    }
    HeardPeer peer = guard.voter(sender);
    if (isRemoved && (peer.isWitness || expectsRemoval())) {
      shutdown.begin(HaltReason.REMOVED, refusal.sentence());
    } else if (peer.isWitness) {
      peer.disbelieve(); // if it is a copy, a readmitted directory must still know the original
      haltAsOlderCopy(refusal.sentence(), life.bootId());
    } else {
      peer.disbelieve();
      guard.save();
      levels.disbelieve(sender);
      traceForeignNode(peer, peer.bootId());
      suspected(
          peer, false, isRemoved ? HaltReason.REMOVED : HaltReason.DAMAGE, refusal.sentence());
    }
    return null;
  }

  private boolean expectsRemoval() {
    int node = config.node();
    ServerRow row = maps.map().server(node);
    return row == null ? maps.map().isGone(node) : row.state() != ServerRow.State.MEMBER;
  }

  private void haltAsOlderCopy(String sentence, long bootId) {
    wal.notes().refused(bootId); // later boots have higher numbers, and might be let in
    shutdown.begin(HaltReason.DAMAGE, sentence + ". " + Damage.ADVICE + " " + Damage.WAY_BACK);
  }

  private void traceForeignNode(HeardPeer peer, long bootId) {
    if (peer.strangerBootId != bootId) {
      peer.strangerBootId = bootId;
      traces.add(Trace.STRANGER, 0, peer.node(), BootId.counter(bootId));
    }
  }

  /** An accuser stays connected after its REFUSED, or it repeats its failed handshake. */
  private boolean isStillAccusing(HeardPeer peer, long since) {
    return guard.ignoresConnection(peer)
        ? peer.lastAccusation > 0
        : since > 0 && peer.lastAccusation > since;
  }

  /** A peer says without proof that this node must halt. Accusers that have left do not count. */
  private void suspected(HeardPeer peer, boolean sharesIdentity, HaltReason kind, String sentence) {
    if (!sharesIdentity && wal.notes().identity().lineage() != 0) {
      return;
    }
    long since = peer.lastAccusation;
    peer.lastAccusation = ++accusations;
    List<Member> servers = maps.members();
    int accusers = 0;
    for (Member server : servers) {
      HeardPeer known = guard.find(server.node());
      accusers += known != null && isStillAccusing(known, since) ? 1 : 0;
    }
    if (accusers > 1 && 2 * accusers > servers.size()) {
      String doubt =
          ". Most servers refuse this node. If they may be of another cluster, correct --peers and"
              + " start it again: its directory is not marked.";
      String advice = kind == HaltReason.DAMAGE ? Damage.OTHERWISE : "";
      shutdown.begin(kind, sentence + doubt + advice);
    }
  }
}
