package io.apexkv.admin.health;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.console.shell.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * Tracks the {@link ReplicaLag} of every replica across samples of a cluster. A replica is compared
 * only with a leader that a majority follows, and a node that restarts loses its history.
 */
public final class ClusterLag {

  /** The last sample, and the nodes that had not caught up by then. */
  public record Watched(ClusterView view, List<Integer> lagging) {}

  private record ReplicaId(int node, long boot, long group) {
    ReplicaId(ClusterDescription node, GroupStatus replica) {
      this(node.node(), node.bootCounter(), replica.group());
    }
  }

  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(100);

  private final LongSupplier clock;
  private Map<ReplicaId, ReplicaLag> replicas = Map.of();

  public ClusterLag() {
    this(System::nanoTime);
  }

  ClusterLag(LongSupplier clock) {
    this.clock = clock;
  }

  /** Samples until no node lags, or until the timeout. A single sample can't tell lag from load. */
  public Watched watch(ClusterView first, UnaryOperator<ClusterView> refresh, Duration timeout) {
    Deadline deadline = Deadline.after(timeout);
    Watched last = new Watched(first, sample(first));
    while (!last.lagging.isEmpty() && deadline.pause(SAMPLE_INTERVAL)) {
      ClusterView view = refresh.apply(last.view);
      last = new Watched(view, sample(view));
    }
    return last;
  }

  /** Takes the next sample, and returns whether these nodes serve, with no voter behind. */
  public boolean haveCaughtUp(ClusterView view, List<Integer> nodes) {
    var _ = sample(view);
    return view.serving().stream()
        .filter(this::hasNoVoterBehind)
        .map(ClusterDescription::node)
        .toList()
        .containsAll(nodes);
  }

  private boolean hasNoVoterBehind(ClusterDescription node) {
    return node.groups().stream()
        .filter(replica -> replica.role() != Role.LEARNER && replica.role() != Role.NO_REPLICA)
        .map(replica -> replicas.get(new ReplicaId(node, replica)))
        .allMatch(lag -> lag != null && lag.hasCaughtUp());
  }

  /** Returns the nodes with a replica that is behind its leader. */
  List<Integer> sample(ClusterView view) {
    long nowNanos = clock.getAsLong();
    Map<ReplicaId, ReplicaLag> before = replicas;
    replicas = new HashMap<>();
    Set<Integer> lagging = new TreeSet<>();
    for (long group = 1; group <= view.groups(); group++) {
      boolean hasLeader = view.leaderOf(group) != 0;
      long commit = view.commitOf(group);
      for (ClusterDescription node : view.serving()) {
        GroupStatus replica = Health.statusOf(group, node);
        if (replica.role() == Role.NO_REPLICA) {
          continue;
        }
        ReplicaId id = new ReplicaId(node, replica);
        ReplicaLag lag = before.getOrDefault(id, new ReplicaLag());
        replicas.put(id, lag);
        if (replica.leader() == 0) {
          lag.leaderLost();
        } else if (hasLeader) {
          lag.compare(nowNanos, replica, commit);
        }
        if (hasLeader && !lag.hasCaughtUp()) {
          lagging.add(node.node());
        }
      }
    }
    return List.copyOf(lagging);
  }
}
