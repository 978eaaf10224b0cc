package io.apexkv.kernel.cluster;

import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;

/**
 * Supports rolling upgrades. A program's <em>level</em> says which entries, frames and fields it
 * understands. The cluster's level is in the map, and no server uses anything above it.
 *
 * <p>The cluster's level rises when all servers support a higher one, and none {@linkplain
 * Compatibility#heldLevel holds} it back. Until then each can be downgraded. The level never falls:
 * a server with an older program halts.
 *
 * <p>This program always uses {@link ClusterLevel#OLDEST}, whatever an old map says. An older
 * program speaks the same peer protocol, and would misread its entries. So a peer gets no data
 * until it has announced that level, and the frames of a peer that announces less are dropped. For
 * Raft that is a network partition.
 */
public final class Levels implements PeerReceiver {

  private static final int UNKNOWN = -1;

  private final int node;
  private final TraceQueue traces;
  private final Outbox outbox;
  private final int own;

  /** The level that this node announces: its own, or the operator's cap. */
  private final int offered;

  /** By peer: the level that its last connected process has announced. */
  private final LongLongMap peerLevels = new LongLongMap(UNKNOWN);

  /** By peer: 1 if a tunnel has led to that process. */
  private final LongLongMap tunnels = new LongLongMap(0);

  private boolean hasNewPeer;

  public Levels(Config config, int own, TraceQueue traces, Outbox outbox) {
    this.own = own;
    this.traces = traces;
    this.outbox = outbox;
    node = config.node();
    offered = Math.min(own, config.compatibility().heldLevel());
  }

  public int offered() {
    return offered;
  }

  /** A connection came up. After a restart, the peer may run another program. */
  void peerUp(int peer, boolean isOtherProcess) {
    if (isOtherProcess) {
      tunnels.remove(peer);
      peerLevels.remove(peer);
    }
    outbox.withhold(peer, peerLevels.get(peer) < ClusterLevel.OLDEST);
  }

  /** Takes POSITION, which has the level in place of a term. */
  @Override
  public @Nullable FrameError accept(
      long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    long level = PeerFrame.term(buffer, offset);
    if (level < 0 || level > Integer.MAX_VALUE) {
      return FrameError.TERM;
    }
    learn(peer, level);
    return null;
  }

  private void learn(int peer, long level) {
    if (level != peerLevels.get(peer)) {
      peerLevels.put(peer, level);
      outbox.withhold(peer, isTooOld(peer));
      hasNewPeer = true;
      if (isTooOld(peer)) {
        traces.add(Trace.PEER_TOO_OLD, 0, peer, level);
      }
    }
  }

  /** Frames to the peer take a tunnel, or have taken one. */
  public void tunnelled(int peer) {
    tunnels.put(peer, 1);
  }

  /**
   * Whether a frame of this peer counts. A tunnel may lose POSITION, and version 0.3.0 repeats it
   * only when its log grows. But no program below level 4 has tunnels.
   */
  boolean admits(int peer) {
    if (peerLevels.get(peer) == UNKNOWN && tunnels.get(peer) != 0) {
      learn(peer, ClusterLevel.FOUR);
    }
    return !isTooOld(peer);
  }

  private boolean isTooOld(int peer) {
    return peerLevels.get(peer) != UNKNOWN && peerLevels.get(peer) < ClusterLevel.OLDEST;
  }

  /** Whether a peer's process has announced its level since the last call. */
  boolean takeNewPeer() {
    boolean had = hasNewPeer;
    hasNewPeer = false;
    return had;
  }

  /** The peer may belong to another cluster, so its level says nothing about the real server. */
  void disbelieve(int peer) {
    peerLevels.remove(peer);
  }

  /** Sends POSITION; false if the send buffer is full. */
  boolean announce(int peer) {
    if (outbox.begin(peer, PeerFrame.POSITION, 0, node, peer, offered, 0) < 0) {
      return false;
    }
    outbox.end(0);
    return true;
  }

  /** Why this program must halt in a cluster with this map; empty if it may continue. */
  String problem(ClusterMap map) {
    return map.level() <= own
        ? ""
        : "the cluster is at level "
            + map.level()
            + ", but this program knows only level "
            + own
            + ". Start this server with the version of ApexKV that the others run";
  }

  /**
   * The level that the cluster shall have: that of its map, or a higher one if all allow it.
   *
   * @param directoryLevel exceeds the map's during a replay, and after a restore above a held level
   */
  int due(ClusterMap map, int directoryLevel) {
    int reached = Math.max(Math.max(map.level(), directoryLevel), ClusterLevel.OLDEST);
    long lowest = offered;
    for (int i = 0; i < map.servers().size() && lowest > reached; i++) {
      ServerRow server = map.servers().get(i);
      if (server.id() != node && server.isAwaitedByUpgrade()) {
        lowest = Math.min(lowest, allowedBy(server.id(), map));
      }
    }
    return (int) Math.max(reached, lowest);
  }

  /**
   * A server that is down may be in the middle of a downgrade. But no rolling upgrade precedes the
   * first map, so that does not wait for a founder that has announced nothing.
   */
  private long allowedBy(int server, ClusterMap map) {
    long announced = peerLevels.get(server);
    if (map.incarnation() == 0) {
      return announced == UNKNOWN ? offered : announced;
    }
    return outbox.isUp(server) ? announced : UNKNOWN;
  }

  /** Checks a connected peer's level against the outbox. */
  void audit(int peer) {
    Check.that(
        outbox.isWithheld(peer) == (peerLevels.get(peer) < ClusterLevel.OLDEST),
        "a peer gets data exactly if its level is known and high enough",
        peer);
  }
}
