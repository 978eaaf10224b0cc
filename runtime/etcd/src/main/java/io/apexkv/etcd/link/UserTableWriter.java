package io.apexkv.etcd.link;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.ClusterClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.WideningCheck;
import io.apexkv.client.core.ToldIdentity;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ErrorWord;
import io.grpc.Status;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Changes the user table with compare-and-swap, based on the table that a link has polled.
 *
 * @param ownsCluster whether the nodes' ports are the peer ports of {@code as-etcd}
 */
record UserTableWriter(ClusterLink link, boolean ownsCluster) {

  /**
   * Blocks until the link has the new table.
   *
   * @return false after a timeout; the change may still be applied
   * @throws io.grpc.StatusRuntimeException if the cluster refuses the change
   */
  boolean change(UnaryOperator<UserTable> change) {
    Deadline deadline = Deadline.after(link.timeouts().request());
    Set<UserTable> sent = new HashSet<>();
    long written = Long.MAX_VALUE;
    try (ClusterClient nodes =
        new ClusterClient(
            link.leaderStatus().nodes(), LeaderPoller.RESPONSE_TIMEOUT, ToldIdentity::admits)) {
      do {
        LeaderStatus last = link.leaderStatus();
        if (last.usersVersion() >= written || sent.contains(last.users())) {
          return true;
        }
        if (written == Long.MAX_VALUE) {
          UserTable next = checked(last.users(), change.apply(last.users()));
          if (!next.equals(last.users())) { // else a stale table would look like success
            sent.add(next);
          }
          written = send(nodes, last, next) ? last.usersVersion() + 1 : written;
        }
      } while (deadline.pause(ClusterClient.RETRY_PAUSE));
    }
    return false;
  }

  private UserTable checked(UserTable last, UserTable next) {
    try {
      WideningCheck.ofChange(last, next, ownsCluster);
      ClosedPort port = ClosedPort.of(next);
      return ownsCluster || port == null || ClosedPort.of(last) != null ? next : close(next, port);
    } catch (IOException unavailable) {
      throw Status.UNAVAILABLE.withDescription("apexkv: no node answers").asRuntimeException();
    } catch (UserMistake unsafe) {
      throw Status.FAILED_PRECONDITION
          .withDescription("apexkv: " + unsafe.paragraph())
          .asRuntimeException();
    }
  }

  /**
   * With peer TLS, closed ports would lock out the certificates without a user, and make root an
   * admin. There an admin can restrict the default user instead.
   */
  private UserTable close(UserTable next, ClosedPort port) throws IOException {
    AdminClient node = AdminClient.of(link.lastResponder(), link.timeouts().request());
    if (!node.info().is("peer_tls", "no")) {
      throw WideningCheck.restrictDefault();
    }
    if (node.dialer().login().length == 0) {
      throw WideningCheck.bypass(
          "Closing them would lock out this endpoint. Start each endpoint with an admin's"
              + " --token-file, or use 'apex node --etcd-port'.");
    }
    ClusterMap map = node.call(NodeConnection::map).map();
    return port.sparing(next, OtherKeyspaces.of(port.keyspace(), map, link.histories()));
  }

  private static boolean send(ClusterClient nodes, LeaderStatus last, UserTable next) {
    NodeConnection.AnswerFrame answer;
    try {
      if (LeaderPoller.clusterOf(nodes.describe()) != last.cluster()) {
        throw new IOException("a node of another cluster");
      }
      answer =
          nodes
              .connection()
              .ask(ClientCommand.SET_USERS, UserCodec.encodeChange(last.usersVersion(), next));
    } catch (IOException unavailable) {
      nodes.failOver();
      return false;
    }
    if (answer.code() == ClientAnswer.ERROR) {
      if (ErrorWord.REFUSED.matches(answer.message())
          || ErrorWord.TOO_LARGE.matches(answer.message())) {
        throw Status.FAILED_PRECONDITION
            .withDescription(
                "apexkv: the cluster refuses the endpoint's change: " + answer.message())
            .asRuntimeException();
      }
      nodes.failOver();
    }
    return answer.code() == ClientAnswer.OK;
  }
}
