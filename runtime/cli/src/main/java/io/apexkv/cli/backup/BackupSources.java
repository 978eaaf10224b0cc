package io.apexkv.cli.backup;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.ClusterClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeConnection.AnswerFrame;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.backup.client.Backup;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reads a cluster's description and map for a backup, from one node after another. */
final class BackupSources implements AutoCloseable {

  /** The present node can't help now. An {@link IOException} is about the local disk instead. */
  static final class SourceFailed extends Exception {
    SourceFailed(String reason) {
      super(reason);
    }
  }

  /** A part of the backup that can be done again at another node. */
  interface BackupStep<T> {
    T run() throws SourceFailed, IOException;
  }

  /** So many new connections to the same node show that its address is no load balancer. */
  private static final int BALANCER_PROBES = 20;

  final ClusterClient cluster;
  final Duration timeout;

  /** Whether, in {@link #map}, one address answered, although that node has peers. */
  private boolean isTunneled;

  BackupSources(List<String> addresses, Duration timeout) {
    cluster = ClusterClient.ofIncarnation(addresses);
    this.timeout = timeout;
  }

  /**
   * Runs a step until it succeeds.
   *
   * @param what the step does, to follow "can't"
   * @throws UserMistake if it failed at every node, and for as long as the timeout
   */
  <T> T retry(String what, BackupStep<T> step) throws IOException {
    String problem = "can't " + what + ", so no backup was written.";
    var retries = cluster.retries(timeout, problem, Backup.REMEDY);
    while (true) {
      try {
        return step.run();
      } catch (SourceFailed failed) {
        retries.accept(failed.getMessage());
      }
    }
  }

  /** Describes the cluster. From then on, all its members are sources. */
  ClusterDescription describe() throws SourceFailed {
    ClusterDescription description = call(NodeConnection::describe);
    cluster.useMembers(description);
    return description;
  }

  /**
   * The newest map of the nodes that answer. Group 0 has no linearizable reads. Reaching the leader
   * of group 1 shows that the present node is neither starting nor isolated.
   */
  ClusterMap map() throws SourceFailed {
    int self = describe().node();
    AnswerFrame index = call(node -> node.ask(ClientCommand.READ_INDEX, 1));
    if (index.code() != ClientAnswer.INDEX) {
      throw new SourceFailed(index.message());
    }
    MapReport newest = call(NodeConnection::map);
    List<Optional<MapReport>> others = AdminClient.fanOut(cluster.addresses(), this::mapAt);
    isTunneled =
        others.stream().filter(Optional::isPresent).count() == 1
            && newest.connected().stream().anyMatch(peer -> peer != self);
    for (Optional<MapReport> other : others) {
      if (other.isPresent() && other.get().version() > newest.version()) {
        newest = other.get();
      }
    }
    if (newest.map().servers().isEmpty()) {
      throw new SourceFailed("it does not know the cluster map yet");
    }
    return newest.map();
  }

  /**
   * Fails if only one node is reachable, and the backup needs another. Retries would not help.
   *
   * @param mayPause whether the leaders of several groups must pause their writes
   */
  void requireReach(boolean mayPause) throws IOException {
    ClusterDescription node = retry("reach the cluster", this::describe);
    boolean needsCut = mayPause && node.groups().size() > 1;
    for (GroupStatus group : node.groups()) {
      boolean lacksReplica = group.role() == Role.NO_REPLICA;
      boolean follows = group.leader() != 0 && group.leader() != node.node();
      if (isTunneled && (lacksReplica || (needsCut && follows)) && staysAt(node.node())) {
        throw new UserMistake(
            ExitCodes.FAILED,
            "only server %d is reachable from here, and it %s group %d, so no backup was written."
                .formatted(
                    node.node(),
                    lacksReplica ? "has no replica of" : "does not lead",
                    group.group()),
            "Run the command where the servers' advertised addresses are reachable, such as on a"
                + " server. 'apex backup -' writes to standard output, for ssh or kubectl exec.");
      }
    }
  }

  private boolean staysAt(int node) throws IOException {
    for (int i = 0; i < BALANCER_PROBES; i++) {
      cluster.close();
      if (retry("reach the cluster", this::describe).node() != node) {
        isTunneled = false;
        return false;
      }
    }
    return true;
  }

  private Optional<MapReport> mapAt(String address) {
    try {
      return Optional.of(
          cluster.callAt(address, ClusterClient.RESPONSE_TIMEOUT, NodeConnection::map));
    } catch (IOException unreachable) {
      return Optional.empty();
    }
  }

  private <T> T call(AdminClient.Request<T> request) throws SourceFailed {
    try {
      return request.send(cluster.connection());
    } catch (IOException failed) {
      throw new SourceFailed(String.valueOf(failed.getMessage()));
    }
  }

  @Override
  public void close() {
    cluster.close();
  }
}
