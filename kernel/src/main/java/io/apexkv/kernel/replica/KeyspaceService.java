package io.apexkv.kernel.replica;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.quorum.QuorumNode;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySchema;
import io.apexkv.kernel.wire.FrameError;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;

/**
 * Connects the quorum keyspaces to the rest of a node. Until the map has a quorum keyspace, there
 * is no local group, and this service does nothing.
 */
public final class KeyspaceService implements PeerReceiver {
  private final Config config;
  private final KernelClock clock;
  private final Lifecycle life;
  private final TraceQueue traces;
  private final GroupServices groups;
  private final MapService maps;
  private final Outbox outbox;
  private final KeptFrames kept;
  private final ByteBuffer scratch;
  private @Nullable QuorumNode node;

  public KeyspaceService(
      Config config,
      KernelClock clock,
      Lifecycle life,
      TraceQueue traces,
      Outbox outbox,
      KeptFrames kept,
      ByteBuffer scratch,
      GroupServices groups,
      MapService maps) {
    this.config = config;
    this.clock = clock;
    this.life = life;
    this.traces = traces;
    this.outbox = outbox;
    this.kept = kept;
    this.scratch = scratch;
    this.groups = groups;
    this.maps = maps;
  }

  /** Whether the node needs its local group, and has none yet. */
  public boolean wantsGroup() {
    return node == null && !maps.map().keyspaces().isIdle();
  }

  /** The node has its local group from now on, with an empty engine. */
  public void began(Group raft, Function<KeySchema, Engine> engine) {
    node =
        groups.createLocal(
            raft, log -> new QuorumNode(config, clock, log, engine, outbox, traces, kept, scratch));
    if (life.isRecovered()) {
      recovered();
    }
  }

  /** Null while the cluster has had no keyspace. */
  public @Nullable QuorumNode node() {
    return node;
  }

  public void recovered() {
    if (node != null) {
      node.booted(life.bootCounter());
    }
  }

  /** The status of the quorum keyspaces on this node. */
  public KeyspaceReport report() {
    return node == null || !life.isRecovered()
        ? new KeyspaceReport(
            clock.wallMillis(), 0, List.of(), KeyspaceReport.Counts.NONE, List.of())
        : node.report();
  }

  /** Takes a peer's frame. Its sender asks again if this node has no keyspace yet. */
  @Override
  public @Nullable FrameError accept(
      long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    return node == null || node.accept(peer, buffer, offset, length) ? null : FrameError.BODY;
  }

  public void peerDown(int peer) {
    if (node != null) {
      node.peerDown(peer);
    }
  }

  public void flush() {

    if (node != null && maps.isReplaying()) {
      // An old map has keyspaces that were dropped since.
      node.flush(ClusterMap.UNKNOWN, 0, 0);
    } else if (node != null) {
      node.flush(maps.map(), maps.version(), maps.keptVersion());
    }
  }

  /** The timers start with {@link #recovered}. */
  public long nextDeadlineNanos() {
    return node == null || !life.isRecovered() ? Long.MAX_VALUE : node.nextDeadlineNanos();
  }

  /** On the leader of group 0: the map with the next step of each keyspace. */
  public ClusterMap plan(ClusterMap map, Liveness.Seen seen) {
    return node == null ? map : node.plan(map, seen);
  }

  /** On the leader of group 0: whether a server may hold or accept hints. */
  public boolean mayHaveHints(int server) {
    return node != null && node.mayHaveHints(server);
  }

  /** On the leader of group 0: whether a write may depend on hints of unreachable servers. */
  public boolean mayNeedAbsentHints() {
    return node != null && node.mayNeedAbsentHints();
  }
}
