package io.apexkv.kernel;

import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerGate;
import io.apexkv.kernel.store.wal.Superblock;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.Refusal;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds servers whose disk went back in time. Such a server runs on an older copy of its data
 * directory, so it has forgotten votes and entries that others count on.
 *
 * <p>Each server remembers on its disk what it has {@linkplain HeardPeer heard} of every other one.
 * If a server comes back with less, nothing that it says counts. It is told so, and {@linkplain
 * PeerRefusals halts}.
 */
final class RollbackGuard implements PeerGate {

  /** How often all peers are told the log position, if it has changed. */
  private static final long ANNOUNCE_NANOS = 1_000_000_000L;

  /** How often the positions of connected peers are saved, in case all nodes crash together. */
  private static final long SAVE_NANOS = 10_000_000_000L;

  private final Kernel kernel;
  private final Wal wal;
  private final Outbox outbox;
  private final int node;

  /** What POSITION tells besides: see {@link Levels}. */
  private final int level;

  /** All servers that it has known, this node too; none before recovery. */
  private HeardPeer[] voters = new HeardPeer[0];

  /** The log position that all peers get: followers would not hear each other otherwise. */
  private long announcedPosition;

  private long announceAtNanos = Long.MIN_VALUE;
  private long saveAtNanos = Long.MIN_VALUE;

  RollbackGuard(Kernel kernel, Wal wal, Outbox outbox, int level) {
    this.kernel = kernel;
    this.wal = wal;
    this.outbox = outbox;
    this.level = level;
    node = kernel.config().node();
  }

  /** Takes over what the disk remembers. */
  void recovered() {
    List<Superblock.Voter> saved = wal.notes().voters();
    voters = new HeardPeer[saved.size()];
    for (int i = 0; i < voters.length; i++) {
      voters[i] = new HeardPeer(saved.get(i));
    }
  }

  /** A connection to a peer came up. */
  void peerUp(int peer, long bootId) {
    if (find(peer) == null) {
      List<HeardPeer> known = new ArrayList<>(List.of(voters));
      boolean isFull = known.size() >= kernel.config().members().size() + ClusterMap.MAX_PEERS;
      known.removeIf(
          each ->
              isFull
                  && each.cameLater()
                  && !outbox.isUp(each.node())
                  && kernel.map().server(each.node()) == null);
      known.add(new HeardPeer(new Superblock.Voter(peer, 0, 0, true, false)));
      voters = known.toArray(new HeardPeer[0]);
    }
    voter(peer).connected(bootId);
  }

  /** A peer that has just connected has told its last boots. */
  void greeted(HeardPeer peer, RecentBoots boots) {
    if (peer.isAnotherCopy(boots)) {
      kernel.traces().add(Trace.PEER_OUTDATED, 0, peer.node(), peer.bootCounter());
    }
  }

  /** Whether a peer is known to have left. After a boot, the disk knows that before the map. */
  boolean isGone(int peer) {
    HeardPeer known = find(peer);
    return known != null && known.isGone;
  }

  /** Remembers which of the servers that this node has known are gone by a map. */
  void mapChanged(ClusterMap map) {
    for (HeardPeer voter : voters) {
      if (!voter.isGone && map.isGone(voter.node())) {
        voter.isGone = true;
        saveAtNanos = Long.MIN_VALUE;
      }
    }
  }

  /** A connection is gone. The peer may come back with another disk, so the next flush saves. */
  void peerDown() {
    saveAtNanos = Long.MIN_VALUE;
  }

  /** If a frame must not count, this tells the peer why. */
  @Override
  public boolean admits(int peer, long logPosition) {
    HeardPeer sender = voter(peer);
    if (sender.isIgnored()) {
      return false;
    }
    if (sender.loss().isEmpty()) {
      if (sender.hear(logPosition)) {
        save();
      }
      if (sender.loss().isEmpty()) {
        return true;
      }
      kernel.traces().add(Trace.PEER_OUTDATED, 0, peer, sender.bootCounter());
    }
    refuse(sender);
    return false;
  }

  private void refuse(HeardPeer peer) {
    String sentence =
        "node "
            + peer.node()
            + " runs on an older copy of its data directory: node "
            + node
            + " has heard "
            + peer.loss();
    outbox.refuse(node, peer.node(), peer.bootId(), new Refusal(Refusal.OLDER_DISK, sentence));
  }

  /** Tells the log position on each new connection, and to everybody from time to time. */
  void flush(long nowNanos) {
    if (nowNanos >= announceAtNanos) {
      announceAtNanos = nowNanos + ANNOUNCE_NANOS;
      announcedPosition = wal.notes().logPosition();
    }
    if (nowNanos >= saveAtNanos) {
      saveAtNanos = nowNanos + SAVE_NANOS;
      save();
    }
    for (HeardPeer peer : voters) {
      if (peer.toldPosition < announcedPosition
          && peer.node() != node
          && outbox.begin(peer.node(), PeerFrame.POSITION, 0, node, peer.node(), level, 0) >= 0) {
        outbox.end(0);
        peer.toldPosition = announcedPosition;
      }
    }
  }

  /** Writes what was heard into the superblock, and with it how far the log is committed. */
  void save() {
    wal.notes().committed(kernel.service()::durableVersion);
    List<Superblock.Voter> rows = new ArrayList<>(voters.length);
    for (HeardPeer voter : voters) {
      rows.add(voter.row());
    }
    wal.notes().heard(rows);
  }

  /** Whether the last that this node knows of a server is that a stranger has taken its place. */
  boolean isStranger(int peer) {
    HeardPeer known = find(peer);
    return known != null && known.strangerBootId != 0 && (known.isIgnored() || !outbox.isUp(peer));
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
}
