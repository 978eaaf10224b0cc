package io.apexkv.server.node;

import io.apexkv.kernel.NodeState;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.node.Kernel;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.server.meter.NodeMeters;

/**
 * What a node publishes after each batch for the etcd endpoint in its process. The signal is raised
 * when it begins to serve, and for a new map, user table or leader, a write to the followed
 * keyspace, or an event such as a lost peer. Thread-safe.
 */
public final class NodeChanges {

  /** The Raft state of the group with the history keyspaces. */
  public record Raft(int leader, long term, long commit, long applied) {}

  /** An overloaded node may report an event for each request. */
  private static final long EVENT_INTERVAL_NANOS = 200_000_000;

  private final Signal signal = new Signal();
  private volatile Raft raft = new Raft(0, 0, 0, 0);
  private volatile ClusterMap map = ClusterMap.UNKNOWN;
  private volatile int keyspace;

  // The state of the event loop.
  private long usersVersion = -1;
  private long revision;
  private long activity;
  private long nextEventNanos = System.nanoTime();

  public Signal signal() {
    return signal;
  }

  public Raft raft() {
    return raft;
  }

  public ClusterMap map() {
    return map;
  }

  /** Raises the signal for each new revision of this history keyspace. */
  public void follow(int id) {
    keyspace = id;
  }

  @SuppressWarnings("ReferenceEquality") // a map is immutable
  void publish(Kernel kernel, NodeMeters meters) {
    if (kernel.state() == NodeState.RECOVERING) {
      return;
    }
    boolean hasChanged = publishRaft(kernel);
    long version = kernel.users().isCatchingUp() ? -1 : kernel.users().version();
    if (kernel.map() != map || version != usersVersion) {
      map = kernel.map();
      usersVersion = version;
      hasChanged = true;
    }
    if (meters.activity() != activity && System.nanoTime() - nextEventNanos >= 0) {
      activity = meters.activity();
      nextEventNanos = System.nanoTime() + EVENT_INTERVAL_NANOS;
      hasChanged = true;
    }
    if (hasChanged) {
      signal.raise();
    }
  }

  private boolean publishRaft(Kernel kernel) {
    GroupView view = kernel.view(RevisionKeys.GROUP);
    int leader = kernel.leaderNode(RevisionKeys.GROUP);
    Raft last = raft;
    boolean hasChanged = leader != last.leader || view.term() != last.term;
    if (hasChanged || view.commitIndex() != last.commit || view.appliedIndex() != last.applied) {
      raft = new Raft(leader, view.term(), view.commitIndex(), view.appliedIndex());
      long found = keyspace == 0 ? -1 : kernel.revisionOf(keyspace);
      hasChanged |= found >= 0 && found != revision;
      revision = found >= 0 ? found : revision;
    }
    return hasChanged;
  }
}
