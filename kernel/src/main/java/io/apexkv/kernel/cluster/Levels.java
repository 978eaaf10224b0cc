package io.apexkv.kernel.cluster;

import io.apexkv.kernel.BootId;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockNotes;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * Supports rolling upgrades. A program's <em>level</em> says which entries, frames and fields it
 * understands. The cluster's level is in the map, and no server uses anything above it.
 *
 * <p>The cluster's level rises when all servers support a higher one, and none {@linkplain
 * Compatibility#heldLevel holds} it back. Until then each can be downgraded. The level never falls:
 * a server with an older program halts. A new cluster reaches level 2 with a majority of its
 * founders.
 */
public final class Levels implements PeerReceiver {

  private static final int UNKNOWN = -1;

  private final Config config;
  private final Wal wal;
  private final Outbox outbox;
  private final int own;

  /** The level that this node announces: its own, or the operator's cap. */
  private final int offered;

  /** By peer: the level that it announced on the current connection. */
  private final LongLongMap peerLevels = new LongLongMap(UNKNOWN);

  /** The cached lowest level of a map's servers, and that map; null if the cache is stale. */
  private int lowest;

  private @Nullable ClusterMap lowestOf;

  /**
   * Whether the cluster is just being founded: this node booted without data, and no peer has held
   * it back since. Otherwise a peer that is down may be in the middle of a downgrade.
   */
  private boolean isFounding;

  /** The peers that offered level 2 during the founding, and have disconnected since. */
  private final BitSet departed = new BitSet();

  public Levels(Config config, int own, Wal wal, Outbox outbox) {
    this.config = config;
    this.own = own;
    this.wal = wal;
    this.outbox = outbox;
    offered = Math.min(own, config.compatibility().heldLevel());
  }

  public int offered() {
    return offered;
  }

  /** Called after log recovery. A node without data assumes that the cluster is being founded. */
  void recovered(boolean hasData) {
    isFounding = !hasData;
    lowestOf = null;
  }

  /** Takes POSITION, which has the level in place of a term. */
  @Override
  public @Nullable FrameError accept(
      long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    long level = PeerFrame.term(buffer, offset);
    if (level < 0 || level > Integer.MAX_VALUE) {
      return FrameError.TERM;
    }
    peerLevels.put(peer, level);
    departed.clear(peer);
    isFounding &= FeatureGate.IDENTITY.isOpenAt((int) level);
    lowestOf = null;
    return null;
  }

  /** The peer may come back with another program. */
  public void peerDown(int peer) {
    if (isFounding && peerLevels.get(peer) != UNKNOWN) {
      departed.set(peer);
    }
    peerLevels.remove(peer);
    lowestOf = null;
  }

  /**
   * Raises the directory before the map, once the cluster stops waiting for a departed founder.
   * After a restart, nothing else shows that the founder did not hold the level back.
   */
  void saveFoundingLevel(ClusterMap map) {
    if (!departed.isEmpty()
        && !map.allows(FeatureGate.IDENTITY)
        && FeatureGate.IDENTITY.isOpenAt(due(map))
        && !wal.notes().isClosing()) {
      wal.notes().riseTo(FeatureGate.IDENTITY.level());
    }
  }

  /** Sends POSITION; false if the send buffer is full. */
  boolean announce(int peer) {
    if (outbox.begin(peer, PeerFrame.POSITION, 0, config.node(), peer, offered, 0) < 0) {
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

  /** The level that the cluster shall have: that of its map, or a higher one if all allow it. */
  int due(ClusterMap map) {
    if (map.level() >= own || map.servers().isEmpty()) {
      return map.level();
    }
    // A restored cluster has data of level 2 from its start. So no server can hold it below, and
    // no program below that level may get in.
    int ofData = Math.min(own, wal.notes().level());
    return Math.max(map.level(), Math.max(ofData, lowest(map)));
  }

  @SuppressWarnings("ReferenceEquality") // a map never changes
  private int lowest(ClusterMap map) {
    if (lowestOf != map) {
      lowestOf = map;
      lowest = offered;
      int absent = 0;
      for (ServerRow server : map.servers()) {
        if (server.id() == config.node() || !server.isAwaitedByUpgrade()) {
          continue;
        }
        if (peerLevels.get(server.id()) == UNKNOWN && isLateFounder(server.id())) {
          absent++;
        } else {
          lowest = (int) Math.min(lowest, peerLevels.get(server.id()));
        }
      }
      if (absent > 0
          && (!FeatureGate.IDENTITY.isOpenAt(lowest) || 2 * absent >= map.servers().size())) {
        lowest = UNKNOWN;
      } else if (absent > 0) {
        lowest = FeatureGate.IDENTITY.level(); // the late founder may know no more
      }
    }
    return lowest;
  }

  /**
   * Whether a server is a founder that this node has never heard, or that went down during the
   * founding, in a cluster that this program has founded. A majority does not wait for it, because
   * the cluster needs its identity at once.
   */
  private boolean isLateFounder(int server) {
    SuperblockNotes notes = wal.notes();
    if (config.joined() || BootId.counter(notes.own().firstBootId()) != 1) {
      return false;
    }
    for (Superblock.Voter voter : notes.voters()) {
      if (voter.node() == server) {
        return !voter.cameLater()
            && (voter.heardBootId() == 0
                || (isFounding && departed.get(server) && !outbox.isUp(server)));
      }
    }
    return false;
  }
}
