package io.apexkv.kernel;

import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.service.MapService;
import io.apexkv.kernel.store.wal.Superblock;
import io.apexkv.kernel.store.wal.SuperblockNotes;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;

/**
 * Lets servers be upgraded one by one. A program's <em>level</em> says which entries, frames and
 * fields it understands. The cluster's level is in the map, and no server uses anything above it.
 *
 * <p>The cluster's level rises when all servers run a program of a higher one, and none {@linkplain
 * Compatibility#heldLevel holds} it back. Until then each can go back to the old program. It never
 * falls: a server with an older program halts. A new cluster rises with a majority of its founders.
 */
final class Levels implements PeerReceiver {

  /**
   * The level of this program. Add 1 when servers begin to write what older ones can't read. A node
   * reads its log before it has the map. So a level with new kinds of entries must also raise the
   * disk format's version, before it logs the first one.
   *
   * <pre>
   *   1  scans of quorum keyspaces
   *   2  disk format 5; docs/guides/upgrading.md lists the rest
   * </pre>
   */
  static final int PROGRAM = ClusterLevel.TWO;

  private static final int UNKNOWN = -1;

  private final Kernel kernel;
  private final int own;

  /** What this node tells others: its own level, or the one at which the operator holds it. */
  private final int offered;

  /** By peer: what it has told on the present connection. */
  private final LongLongMap told = new LongLongMap(UNKNOWN);

  /** The lowest level of all servers of a map; that map is null if there is news. */
  private int lowest;

  private @Nullable ClusterMap lowestOf;

  Levels(Kernel kernel, int own, Compatibility compatibility) {
    this.kernel = kernel;
    this.own = own;
    offered = Math.min(own, compatibility.heldLevel());
  }

  int own() {
    return own;
  }

  int offered() {
    return offered;
  }

  /** Takes POSITION, which has the level in place of a term. */
  @Override
  public @Nullable FrameError accept(
      long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    long level = PeerFrame.term(buffer, offset);
    if (level < 0 || level > Integer.MAX_VALUE) {
      return FrameError.TERM;
    }
    told.put(peer, level);
    lowestOf = null;
    return null;
  }

  /** The peer may come back with another program. */
  void peerDown(int peer) {
    told.remove(peer);
    lowestOf = null;
  }

  /** Halts if the cluster's level is too high for this program, and raises it if all allow that. */
  void flush(MapService maps) {
    ClusterMap map = maps.map();
    if (map.level() > own) {
      kernel.endAs(
          HaltReason.WRONG_IDENTITY,
          "the cluster is at level "
              + map.level()
              + ", but this program knows only level "
              + own
              + ". Start this server with the version of ApexKV that the others run");
    } else if (map.level() < own && due(map) > map.level()) {
      if (!kernel.hasMapGroup() && due(map) >= ClusterLevel.TWO) {
        // So a new cluster has its level before a partition takes a key with a time to live.
        kernel.group(ClusterMap.GROUP).recovery().hurry(kernel.nowNanos());
      }
      kernel.group(ClusterMap.GROUP);
      if (maps.isIdleLeader()) {
        ClusterMap risen = map.withLevel(due(map));
        maps.write(map.incarnation() == 0 ? maps.renewed(risen) : risen);
      }
    }
  }

  /**
   * The level that the cluster shall have. A restored one has data of level 2 from its start, so no
   * server can hold it below, and none of a release may get in.
   */
  private int due(ClusterMap map) {
    int ofData = kernel.wal().notes().isAtLevel2() ? ClusterLevel.TWO : 0;
    return map.servers().isEmpty() ? UNKNOWN : Math.max(Math.min(own, ofData), lowest(map));
  }

  @SuppressWarnings("ReferenceEquality") // a map never changes
  private int lowest(ClusterMap map) {
    if (lowestOf != map) {
      lowestOf = map;
      lowest = offered;
      int absent = 0;
      for (ServerRow server : map.servers()) {
        if (server.id() == kernel.config().node() || server.state() == ServerRow.State.LOST) {
          continue;
        }
        if (told.get(server.id()) == UNKNOWN && isLateFounder(server.id())) {
          absent++;
        } else {
          lowest = (int) Math.min(lowest, told.get(server.id()));
        }
      }
      if (absent > 0 && (lowest < ClusterLevel.TWO || 2 * absent >= map.servers().size())) {
        lowest = UNKNOWN;
      }
    }
    return lowest;
  }

  /**
   * Whether a server is a founder that this node has never heard, in a cluster that this program
   * has founded. A majority does not wait for it, because the cluster needs its identity at once.
   */
  private boolean isLateFounder(int server) {
    SuperblockNotes notes = kernel.wal().notes();
    if (kernel.config().joined() || BootId.counter(notes.own().firstBootId()) != 1) {
      return false;
    }
    for (Superblock.Voter voter : notes.voters()) {
      if (voter.node() == server) {
        return !voter.cameLater() && voter.heardBootId() == 0;
      }
    }
    return false;
  }
}
