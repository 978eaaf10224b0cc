package io.apexkv.bench;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.NodeView;
import io.apexkv.bench.load.AcknowledgedWrites;
import io.apexkv.bench.load.ApexWire;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.RedisWire;
import io.apexkv.bench.load.Target;
import io.apexkv.bench.load.Wire;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.tools.trial.ScratchCluster;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A cluster of ApexKV. With one group, all connections go to its leader, like those of a client.
 * With more groups they are spread over the serving nodes, which forward requests and answer in
 * order; but a measurement is {@linkplain RoutedTarget routed} if it can be.
 */
public final class ApexTarget implements Target {

  /** Where {@link LoadProtocol#QUORUM} keeps its keys. */
  public static final KeyspaceSettings KEYSPACE =
      new KeyspaceSettings("bench", 3, 2, 2, false, KeyspaceSettings.DEFAULT_GRACE_MILLIS);

  private static final long GROUP = 1;
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(10);
  private static final int TRANSACTION_KEYS = 4;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final List<String> servers;
  private final @Nullable ScratchCluster own;
  private final List<InetSocketAddress> addresses = new ArrayList<>();
  private final boolean spread;
  private final LoadProtocol protocol;
  private final @Nullable AcknowledgedWrites writes;
  private final int leader;

  /**
   * @param servers addresses "host:port", at least one
   * @param own the cluster if this command started it: its processes are on this machine
   * @param writes where acknowledged writes are noted, or null
   */
  private ApexTarget(
      List<String> servers,
      @Nullable ScratchCluster own,
      LoadProtocol protocol,
      @Nullable AcknowledgedWrites writes) {
    this.writes = writes;
    this.servers = servers;
    this.own = own;
    ClusterView view = view(servers);
    spread = view.groups() > 1 || protocol == LoadProtocol.QUORUM;
    this.protocol = protocol;
    leader = view.leaderOf(GROUP);
    for (NodeView node : view.nodes()) {
      if (node.node() == leader || (spread && node.isServing())) {
        addresses.add(ServerAddress.resolve(node.address()));
      }
    }
    if (leader == 0) {
      throw new UserMistake(
          ExitCodes.FAILED, "the cluster has no leader.", "To see why: ./apex status");
    }
  }

  /**
   * The cluster as soon as it has a leader.
   *
   * @throws UserMistake if it has none for too long
   */
  public static ApexTarget await(
      List<String> servers,
      @Nullable ScratchCluster own,
      LoadProtocol protocol,
      @Nullable AcknowledgedWrites writes) {
    Deadline deadline = Deadline.after(LEADER_TIMEOUT);
    while (true) {
      try {
        return new ApexTarget(servers, own, protocol, writes);
      } catch (UserMistake notYet) {
        if (!deadline.pause(POLL_INTERVAL)) {
          throw notYet;
        }
      }
    }
  }

  /**
   * What nodes say now.
   *
   * @throws UserMistake if none answers
   */
  static ClusterView view(List<String> servers) {
    ClusterView view = ClusterView.of(servers);
    if (view == null) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "no ApexKV node answers at " + String.join(", ", servers) + ".",
          "Check that a node runs there: ./apex status");
    }
    return view;
  }

  /**
   * To be asked before a load, and before what comes before it.
   *
   * @throws UserMistake if this cluster can't take it
   */
  void require(Load load) {
    if (protocol == LoadProtocol.TRANSACTIONS && spread) {
      throw new UserMistake(
          "this cluster has several groups, but this load measures transactions within one.",
          "Leave out --transactions, or use a cluster with one group.");
    }
    if (load.sessions() && spread) {
      throw new UserMistake(
          "this cluster has several groups, but a session belongs to one group.",
          "Leave out --sessions, or use a cluster with one group.");
    }
  }

  @Override
  public InetSocketAddress address(int index) {
    return addresses.get(index % addresses.size());
  }

  @Override
  public Wire wire(Load load) {
    return switch (protocol) {
      case BINARY -> new ApexWire(load, load.sessions(), spread);
      case ORDERED -> new ApexWire(load, load.sessions(), true);
      case TRANSACTIONS -> new ApexWire(load, load.sessions(), false, TRANSACTION_KEYS);
      case QUORUM -> ApexWire.inKeyspace(load, KEYSPACE.name());
      case RESP -> new RedisWire(load);
    };
  }

  /** With noted writes each key belongs to one connection, whichever node leads it. */
  @Override
  public Target routed(Load load) {
    return spread && protocol == LoadProtocol.BINARY && writes == null
        ? RoutedTarget.orElse(this, view(servers), load)
        : this;
  }

  @Override
  public @Nullable AcknowledgedWrites writes() {
    return writes;
  }

  @Override
  public List<Server> servers() {
    List<Server> processes = new ArrayList<>();
    if (own != null) {
      processes.add(new Server("leader", own.pid(leader)));
      for (int node = 1; node <= servers.size(); node++) {
        if (node != leader) {
          processes.add(new Server("follower", own.pid(node)));
        }
      }
    }
    return processes;
  }
}
