package io.apexkv.kernel.repair;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;

/**
 * Advances all quorum keyspaces to epochs in which this server has never acknowledged a write.
 *
 * <p>The local map cannot identify those epochs, because it may be older than a map that the server
 * had before. So the server sends a request id to the leader of group 0, which appends a map with
 * the next epochs and returns its index and term. If that entry commits, it follows all earlier
 * maps.
 */
public final class EpochAdvancer implements PeerReceiver {

  private static final int WANTED_BYTES = 16;
  private static final int BEGUN_BYTES = 32;

  private final int node;
  private final long timeoutNanos;
  private final Groups groups;
  private final MapService maps;
  private final Outbox outbox;

  /** The request id: this boot's id, and its count of data losses. */
  private long bootId;

  private long losses;

  /** The entry that the leader has named; index 0 if it has named none. */
  private long index;

  private long term;
  private long askAtNanos = Long.MIN_VALUE;

  public EpochAdvancer(Config config, Groups groups, MapService maps, Outbox outbox) {
    node = config.node();
    timeoutNanos = config.timing().electionTimeoutNanos();
    this.groups = groups;
    this.maps = maps;
    this.outbox = outbox;
  }

  /** Invalidates the epochs obtained so far. */
  void forget() {
    losses++;
    index = 0;
    askAtNanos = Long.MIN_VALUE;
  }

  /** Whether this node's map has new epochs. If not, this asks for them when that is due. */
  boolean await(long nowNanos, long ownBootId) {
    bootId = ownBootId;
    Group group = groups.group(ClusterMap.GROUP);
    GroupView view = group.view();
    long decided = Math.min(index, view.commitIndex());
    if (index > 0
        && (decided == index ? view.termAt(index) != term : view.termAt(decided) > term)) {
      index = 0; // the entry was replaced, or its term is no longer known
    }
    if (index == 0 && nowNanos >= askAtNanos && group.leaderNode() != 0) {
      askAtNanos = nowNanos + timeoutNanos;
      ask(group.leaderNode());
    }
    return index > 0 && decided == index && maps.version() >= index;
  }

  private void ask(int leader) {
    if (leader == node) {
      index = writeMap();
      term = groups.group(ClusterMap.GROUP).view().term();
      return;
    }
    int body = outbox.begin(leader, PeerFrame.EPOCH_WANTED, 0, node, leader, 0, WANTED_BYTES);
    if (body >= 0) {
      outbox.buffer().putLong(body, bootId).putLong(body + 8, losses);
      outbox.end(WANTED_BYTES);
    }
  }

  /** Takes EPOCH_WANTED and EPOCH_BEGUN. */
  @Override
  public @Nullable FrameError accept(
      long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    boolean isWanted = PeerFrame.kind(buffer, offset) == PeerFrame.EPOCH_WANTED;
    int body = offset + PeerFrame.HEADER_BYTES;
    if (length - PeerFrame.HEADER_BYTES != (isWanted ? WANTED_BYTES : BEGUN_BYTES)) {
      return FrameError.BODY;
    }
    if (isWanted) {
      answer(peer, buffer.getLong(body), buffer.getLong(body + 8));
    } else if (index == 0 && buffer.getLong(body) == bootId && buffer.getLong(body + 8) == losses) {
      index = Math.max(0, buffer.getLong(body + 16));
      term = buffer.getLong(body + 24);
    }
    return null;
  }

  private void answer(int peer, long itsBootId, long itsLosses) {
    long written = writeMap();
    int body =
        written == 0
            ? Outbox.NO_ROOM
            : outbox.begin(peer, PeerFrame.EPOCH_BEGUN, 0, node, peer, 0, BEGUN_BYTES);
    if (body >= 0) {
      outbox.buffer().putLong(body, itsBootId).putLong(body + 8, itsLosses);
      outbox.buffer().putLong(body + 16, written);
      outbox.buffer().putLong(body + 24, groups.group(ClusterMap.GROUP).view().term());
      outbox.end(BEGUN_BYTES);
    }
  }

  /** Returns the index of the new map's entry; 0 if this node cannot write one now. */
  private long writeMap() {
    if (!maps.isIdleLeader()) {
      return 0;
    }
    maps.write(maps.map().with(maps.map().keyspaces().inNextEpochs()));
    return maps.isIdleLeader() ? 0 : groups.group(ClusterMap.GROUP).view().lastIndex();
  }
}
