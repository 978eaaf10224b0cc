package io.apexkv.cli.backup;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.ClusterClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeConnection.AnswerFrame;
import io.apexkv.client.core.ClusterDescription;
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

  final ClusterClient cluster;
  final Duration timeout;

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
    describe();
    AnswerFrame index = call(node -> node.ask(ClientCommand.READ_INDEX, 1));
    if (index.code() != ClientAnswer.INDEX) {
      throw new SourceFailed(index.message());
    }
    MapReport newest = call(NodeConnection::map);
    for (Optional<MapReport> other : AdminClient.fanOut(cluster.addresses(), this::mapAt)) {
      if (other.isPresent() && other.get().version() > newest.version()) {
        newest = other.get();
      }
    }
    if (newest.map().servers().isEmpty()) {
      throw new SourceFailed("it does not know the cluster map yet");
    }
    return newest.map();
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
