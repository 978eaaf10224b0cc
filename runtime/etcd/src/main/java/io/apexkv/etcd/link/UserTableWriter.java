package io.apexkv.etcd.link;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.ClusterClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.WideningCheck;
import io.apexkv.client.core.ToldIdentity;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ErrorWord;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/**
 * Changes the user table with compare-and-swap, based on the table that a link has polled. Then it
 * asks each node to confirm that the node and its endpoints use the new table. Without a node's
 * confirmation, their copies of the old table must expire. Thread-safe.
 */
final class UserTableWriter {

  /** How long a change waits for a reachable node or endpoint that does not acknowledge it. */
  private static final Duration PROPAGATION = ClusterLink.POLL_INTERVAL.multipliedBy(2);

  /** A paused node stays connected to its peers for seconds, and answers nothing. */
  private static final Duration CONFIRM_TIMEOUT = PROPAGATION.plusMillis(100);

  private final ClusterLink link;

  /** Whether the nodes' ports are the peer ports of {@code as-etcd}. */
  private final boolean ownsCluster;

  /** The connection of the last change, if that has succeeded. */
  private final AtomicReference<@Nullable ClusterClient> idle = new AtomicReference<>();

  private volatile long oldTablesExpiryNanos = System.nanoTime();

  UserTableWriter(ClusterLink link, boolean ownsCluster) {
    this.link = link;
    this.ownsCluster = ownsCluster;
  }

  /** See {@link ClusterAccess#oldUsersExpiryNanos}. */
  long oldTablesExpiryNanos() {
    return oldTablesExpiryNanos;
  }

  /**
   * Blocks until the link has the new table. The result waits for readers that acknowledge nothing.
   *
   * @return false after a timeout; the change may still be applied
   * @throws io.grpc.StatusRuntimeException if the cluster refuses the change
   */
  synchronized CompletableFuture<Boolean> change(UnaryOperator<UserTable> change) {
    ClusterClient nodes =
        Objects.requireNonNullElseGet(
            idle.getAndSet(null),
            () ->
                new ClusterClient(
                    link.leaderStatus().nodes(),
                    LeaderPoller.RESPONSE_TIMEOUT,
                    ToldIdentity::admits));
    boolean isDone = false;
    try {
      long version = write(nodes, change);
      isDone = version >= 0;
      long restNanos = isDone ? confirm(nodes, version) : 0;
      return restNanos <= 0
          ? CompletableFuture.completedFuture(isDone)
          : new CompletableFuture<Boolean>()
              .completeOnTimeout(true, restNanos, TimeUnit.NANOSECONDS);
    } finally {
      if (isDone) {
        idle.set(nodes);
      } else {
        nodes.close();
      }
    }
  }

  void close() {
    Optional.ofNullable(idle.getAndSet(null)).ifPresent(ClusterClient::close);
  }

  /** Returns a version from which all tables include the change; -1 after a timeout. */
  private long write(ClusterClient nodes, UnaryOperator<UserTable> change) {
    Deadline deadline = Deadline.after(link.timeouts().request());
    List<UserTable> sent = new ArrayList<>();
    long written = Long.MAX_VALUE;
    do {
      long seen = link.newUsers().count();
      LeaderStatus last = link.leaderStatus();
      if (last.usersVersion() >= written || sent.contains(last.users())) {
        return Math.min(written, last.usersVersion());
      }
      if (written == Long.MAX_VALUE) {
        UserTable next = checked(last.users(), change.apply(last.users()));
        // An unchanged table would let a stale one look like success.
        if (!next.equals(last.users()) && !sent.contains(next)) {
          sent.add(next);
        }
        written = send(nodes, last, next) ? last.usersVersion() + 1 : written;
      }
      link.newUsers().await(seen, ClusterClient.RETRY_PAUSE);
    } while (!deadline.hasPassed() && !Thread.currentThread().isInterrupted());
    return -1;
  }

  /** Returns the time that reachable readers may still need to get a version. */
  private long confirm(ClusterClient nodes, long version) {
    long beganNanos = System.nanoTime();
    long graceNanos = link.timeouts().freshUsers().toNanos();
    // Both count from the beginning. No table outlasts the grace period.
    long reachableNanos = 0;
    long allNanos = 0;
    try {
      int own = nodes.describe().node();
      MapReport report = nodes.connection().map();
      nodes.connection().setTimeout(CONFIRM_TIMEOUT);
      for (ServerRow server : report.map().servers()) {
        if (server.id() != own && !report.connected().contains(server.id())) {
          allNanos = graceNanos;
        } else if (reachableNanos < graceNanos) {
          var answer =
              nodes
                  .connection()
                  .askAt(
                      server.id() == own ? 0 : server.id(),
                      ClientCommand.CONFIRM_USERS,
                      version,
                      PROPAGATION.toMillis());
          long restNanos =
              answer.code() == ClientAnswer.INDEX ? answer.payload().getLong(0) : graceNanos;
          reachableNanos = Math.max(reachableNanos, System.nanoTime() - beganNanos + restNanos);
        }
      }
      nodes.connection().setTimeout(LeaderPoller.RESPONSE_TIMEOUT);
    } catch (IOException unconfirmed) {
      nodes.close();
      reachableNanos = graceNanos;
    }
    long expiryNanos = beganNanos + Math.min(graceNanos, Math.max(allNanos, reachableNanos));
    if (expiryNanos - oldTablesExpiryNanos > 0) {
      oldTablesExpiryNanos = expiryNanos;
    }
    return beganNanos + Math.min(reachableNanos, PROPAGATION.toNanos()) - System.nanoTime();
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
