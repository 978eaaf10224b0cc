package io.apexkv.kernel.cluster;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.RecentBoots;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerGate;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * Finds servers whose disk went back in time. Such a server runs on an older copy of its data
 * directory, so it has forgotten votes and entries that others count on.
 *
 * <p>Each server remembers on its disk what it has {@linkplain HeardPeer heard} of every other one.
 * If a server comes back with less, nothing that it says counts. It is told so, and {@linkplain
 * PeerRejectionHandler halts}. The same goes for a server that has left the cluster.
 */
public final class RollbackGuard implements PeerGate {

  /** How often all peers get POSITION. Until one arrives, a peer sends this node nothing else. */
  private static final long ANNOUNCE_NANOS = 1_000_000_000L;

  /** How often the positions of connected peers are saved, in case all nodes crash together. */
  private static final long SAVE_NANOS = 10_000_000_000L;

  private final Config config;
  private final TraceQueue traces;
  private final Levels levels;
  private final MapService maps;
  private final LongUnaryOperator durableVersions;
  private final Wal wal;
  private final Outbox outbox;
  private final int node;

  /** All servers that it has known, this node too; none before recovery. */
  private HeardPeer[] voters = new HeardPeer[0];

  /** The map as of the last flush. */
  private ClusterMap map = ClusterMap.UNKNOWN;

  private long announceAtNanos = Long.MIN_VALUE;
  private long saveAtNanos = Long.MIN_VALUE;

  /**
   * @param durableVersions by group: the version of its last applied entry if that is on disk
   */
  public RollbackGuard(
      Config config,
      TraceQueue traces,
      Wal wal,
      Outbox outbox,
      Levels levels,
      MapService maps,
      LongUnaryOperator durableVersions) {
    this.config = config;
    this.traces = traces;
    this.wal = wal;
    this.outbox = outbox;
    this.levels = levels;
    this.maps = maps;
    this.durableVersions = durableVersions;
    node = config.node();
  }

  /** Takes over what the disk remembers. */
  public void recovered() {
    List<Superblock.Voter> saved = wal.notes().voters();
    voters = new HeardPeer[saved.size()];
    for (int i = 0; i < voters.length; i++) {
      voters[i] = new HeardPeer(saved.get(i));
    }
  }

  /** A connection to a peer came up. */
  public void peerUp(int peer, long bootId, boolean wasRelayed) {
    if (find(peer) == null) {
      List<HeardPeer> known = new ArrayList<>(List.of(voters));
      boolean isFull = known.size() >= config.members().size() + ClusterMap.MAX_PEERS;
      known.removeIf(
          each ->
              isFull
                  && each.cameLater()
                  && !outbox.isUp(each.node())
                  && maps.map().server(each.node()) == null);
      known.add(new HeardPeer(new Superblock.Voter(peer, 0, 0, true, false)));
      voters = known.toArray(new HeardPeer[0]);
    }
    levels.peerUp(peer, bootId != voter(peer).bootId());
    voter(peer).connected(bootId, wasRelayed);
    if (wasRelayed) {
      levels.tunnelled(peer);
    }
  }

  /** A peer that has just connected has told its last boots. */
  void greeted(HeardPeer peer, RecentBoots boots) {
    if (peer.isAnotherCopy(boots)) {
      traces.add(Trace.PEER_OUTDATED, 0, peer.node(), peer.bootCounter());
    }
  }

  /** Whether a peer is known to have left. After a boot, the disk knows that before the map. */
  private boolean isGone(int peer) {
    HeardPeer known = find(peer);
    return map.isGone(peer) || (known != null && known.isGone);
  }

  /** A server that has left may have nothing more to say, so it is told without asking. */
  void tellGoneServers() {
    for (int peer : outbox.peers()) {
      if (isGone(peer)) {
        refuseAsGone(peer);
      }
    }
  }

  private void refuseAsGone(int peer) {
    String sentence =
        "server "
            + peer
            + " has left the cluster. To use this machine again, let it join as a new server"
            + " with a new data directory";
    outbox.refuse(node, peer, 0, new Refusal(Refusal.REMOVED, sentence));
  }

  /** Remembers which of the servers that this node has known are gone by a map. */
  void mapChanged(ClusterMap next, long version) {
    ClusterMap previous = map;
    map = next;
    for (Member member : config.members()) {
      int id = member.node();
      if (map.isGone(id) && !previous.isGone(id) && previous.server(id) == null) {
        traces.add(Trace.SERVER_GONE, ClusterMap.GROUP, id, version);
      }
    }
    for (ServerRow server : previous.servers()) {
      if (map.isGone(server.id())) {
        traces.add(Trace.SERVER_GONE, ClusterMap.GROUP, server.id(), version);
      }
    }
    for (HeardPeer voter : voters) {
      if (!voter.isGone && map.isGone(voter.node())) {
        voter.isGone = true;
        saveAtNanos = Long.MIN_VALUE;
      }
    }
  }

  /** A connection is gone. The peer may come back with another disk, so the next flush saves. */
  public void peerDown() {
    saveAtNanos = Long.MIN_VALUE;
  }

  /** If a frame must not count, this tells the peer why. */
  @Override
  public boolean admits(int peer, long logPosition) {
    if (isGone(peer)) {
      refuseAsGone(peer);
      return false;
    }
    HeardPeer sender = voter(peer);
    if (sender.isIgnored()) {
      return false;
    }
    if (sender.loss().isEmpty()) {
      if (sender.hear(logPosition)) {
        save();
      }
      if (sender.loss().isEmpty()) {
        return levels.admits(peer);
      }
      traces.add(Trace.PEER_OUTDATED, 0, peer, sender.bootCounter());
    }
    refuse(sender);
    return false;
  }

  private void refuse(HeardPeer peer) {
    String sentence =
        ErrorCause.STALE_DIRECTORY.message(
            peer.node(), "node " + node + " has heard " + peer.loss());
    outbox.refuse(node, peer.node(), peer.bootId(), new Refusal(Refusal.OLDER_DISK, sentence));
  }

  /** Tells the log position on each new connection, and to everybody from time to time. */
  public void flush(long nowNanos) {
    if (nowNanos >= announceAtNanos) {
      announceAtNanos = nowNanos + ANNOUNCE_NANOS;
      for (HeardPeer peer : voters) {
        peer.hasPosition = false; // followers would not hear each other otherwise
      }
    }
    if (nowNanos >= saveAtNanos) {
      saveAtNanos = nowNanos + SAVE_NANOS;
      save();
    }
    for (HeardPeer peer : voters) {
      if (!peer.hasPosition && peer.node() != node) {
        peer.hasPosition = levels.announce(peer.node());
      }
    }
  }

  /** A sole server has nobody to tell. */
  public long nextDeadlineNanos() {
    return outbox.peers().length == 0 ? TimerQueue.NONE : announceAtNanos;
  }

  /** Writes what was heard into the superblock, and with it how far the log is committed. */
  void save() {
    wal.notes().committed(durableVersions);
    List<Superblock.Voter> rows = new ArrayList<>(voters.length);
    for (HeardPeer voter : voters) {
      rows.add(voter.row());
    }
    wal.notes().heard(rows);
  }

  /** Whether the last that this node knows of a server is that a stranger has taken its place. */
  public boolean isStranger(int peer) {
    HeardPeer known = find(peer);
    return known != null && known.strangerBootId != 0 && (known.isIgnored() || !outbox.isUp(peer));
  }

  /** Whether a peer is connected, but not listened to. */
  boolean ignoresConnection(HeardPeer peer) {
    return peer.isIgnored() && outbox.isUp(peer.node());
  }

  /** All servers that this node has known, itself too. */
  List<HeardPeer> peers() {
    return List.of(voters);
  }

  HeardPeer voter(int id) {
    HeardPeer voter = find(id);
    if (voter == null) {
      throw new InvariantViolation("frames come from connected peers only: " + id);
    }
    return voter;
  }

  @Nullable
  HeardPeer find(int id) {
    for (HeardPeer voter : voters) {
      if (voter.node() == id) {
        return voter;
      }
    }
    return null;
  }

  public void audit() {
    for (HeardPeer voter : voters) {
      Check.that(find(voter.node()) == voter, "a server is remembered once", voter.node());
      voter.audit();
      if (outbox.isUp(voter.node()) && !voter.isIgnored()) {
        levels.audit(voter.node());
      }
    }
  }
}
