package io.apexkv.cli.backup;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.ClusterClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeConnection.AnswerFrame;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The nodes of one cluster. One of them is asked until it fails, and then the next one. */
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

  private final ClusterClient cluster;
  private final Duration timeout;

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
    return retry(
        what,
        "A backup needs a majority of the nodes, and an intact copy of every key. Check with"
            + " 'apex status', then try again.",
        step);
  }

  /** Runs a step until it succeeds. After the timeout, the error advises {@code remedy}. */
  <T> T retry(String what, String remedy, BackupStep<T> step) throws IOException {
    var retries = cluster.retries(timeout, "can't " + what + ", so no backup was written.", remedy);
    while (true) {
      try {
        return step.run();
      } catch (SourceFailed failed) {
        retries.accept(failed.getMessage());
      }
    }
  }

  /** The address of the present node. */
  String address() {
    return cluster.address();
  }

  /** Fails over, if the present node has this address. */
  void leave(String address) {
    if (address.equals(address())) {
      cluster.failOver();
    }
  }

  /** Opens another connection, which the caller must {@link #discard}. */
  NodeConnection connect(String address) throws SourceFailed {
    try {
      return cluster.connect(address);
    } catch (IOException failed) {
      throw new SourceFailed("can't connect to " + address + ": " + failed.getMessage());
    }
  }

  static void discard(NodeConnection connection) {
    try {
      connection.close();
    } catch (IOException broken) {
      // It is not used again.
    }
  }

  /** The deadline of a step that starts now. */
  Deadline deadline() {
    return Deadline.after(timeout);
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
    ask(ClientCommand.READ_INDEX, ClientAnswer.INDEX, 1);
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

  /** Asks the present node; returns the payload of the expected answer, or null for NOT_FOUND. */
  @Nullable
  ByteBuffer ask(int command, int expected, long... fields) throws SourceFailed {
    AnswerFrame answer = call(node -> node.ask(command, fields));
    if (answer.code() == ClientAnswer.ERROR) {
      throw new SourceFailed(answer.message());
    }
    if (answer.code() != expected && answer.code() != ClientAnswer.NOT_FOUND) {
      throw new SourceFailed("it gave answer " + answer.code() + ", expected " + expected);
    }
    return answer.code() == expected ? answer.payload() : null;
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
