package io.apexkv.kernel.service;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.KeyspaceCodec;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.quorum.QuorumNode;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.FrameError;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Joins the quorum keyspaces to the rest of a node. Until the map has the first one, there is no
 * local group, and this does nothing.
 */
public final class KeyspaceService {
  private final ServiceContext context;
  private final MapService maps;
  private final Outbox outbox;
  private final KeptFrames kept;
  private final ByteBuffer scratch;
  private final KeyspaceRequests requests;
  private @Nullable LocalGroup local;

  KeyspaceService(
      ServiceContext context, MapService maps, Outbox outbox, KeptFrames kept, ByteBuffer scratch) {
    this.context = context;
    this.maps = maps;
    this.outbox = outbox;
    this.kept = kept;
    this.scratch = scratch;
    requests = new KeyspaceRequests(context, maps);
  }

  /** The node has its local group from now on, with an empty engine. */
  LocalGroup began(Group raft, Engine engine, Slabs slabs, ReplayOrder replayOrder) {
    LocalGroup group =
        new LocalGroup(
            context,
            raft,
            slabs,
            replayOrder,
            log ->
                new QuorumNode(context.config, log, engine, outbox, context.traces, kept, scratch));
    local = group;
    time();
    if (context.bootCounter != 0) {
      recovered();
    }
    return group;
  }

  /** The local group, if it has begun and is at this place. */
  @Nullable
  LocalGroup at(int place) {
    return local != null && local.place() == place ? local : null;
  }

  void time() {
    if (local != null) {
      local.node().time(context.nowNanos, context.wallMillis);
    }
  }

  void recovered() {
    if (local != null) {
      local.node().booted(context.bootCounter);
    }
  }

  /** Handles IN_KEYSPACE and GET_KEYSPACES. */
  void handle(Request request, ByteBuffer frame, int payload, int length) {
    if (request.command == ClientCommand.IN_KEYSPACE) {
      requests.handle(local == null ? null : local.node(), request, frame, payload, length);
    } else if (length != 0) {
      context.answers.error(request, "MALFORMED: GET_KEYSPACES has no payload");
    } else if (context.state == NodeState.RECOVERING) {
      context.answers.error(request, context.recovering());
    } else {
      context.answers.whole(request, ClientAnswer.KEYSPACES, KeyspaceCodec.encode(report()));
    }
  }

  /** What this node has of the keyspaces. */
  public KeyspaceReport report() {
    return local == null || context.bootCounter == 0
        ? new KeyspaceReport(
            context.wallMillis, 0, List.of(), KeyspaceReport.Counts.NONE, List.of())
        : local.node().report();
  }

  /** Keys, tombstones, hints and notes in this node's memory, also of dropped keyspaces. */
  public long storedItems() {
    return local == null ? 0 : local.engine().size();
  }

  /** Takes a peer's frame. Its sender asks again if this node has no keyspace yet. */
  @Nullable
  FrameError accept(int peer, ByteBuffer buffer, int offset, int length) {
    return local == null || local.node().accept(peer, buffer, offset, length)
        ? null
        : FrameError.BODY;
  }

  void peerDown(int peer) {
    if (local != null) {
      local.node().peerDown(peer);
    }
  }

  void flush() {
    if (local == null && !maps.map().keyspaces().isIdle()) {
      maps.beginGroup(Config.LOCAL_GROUP);
    }
    if (local != null && maps.isReplaying()) {
      local
          .node()
          .flush(ClusterMap.UNKNOWN, 0, 0); // an old map has keyspaces that were dropped since
    } else if (local != null) {
      local.node().flush(maps.map(), maps.version(), maps.keptVersion());
    }
  }

  long nextDeadlineNanos() {
    return local == null ? Long.MAX_VALUE : local.node().nextDeadlineNanos();
  }

  /** On the leader of group 0: the map with the next step of each keyspace. */
  public ClusterMap plan(ClusterMap map, Liveness.Seen seen) {
    return local == null ? map : local.node().plan(map, seen);
  }

  /** On the leader of group 0: whether a server may keep hints, or take some. */
  public boolean mayHaveHints(int server) {
    return local != null && local.node().mayHaveHints(server);
  }
}
