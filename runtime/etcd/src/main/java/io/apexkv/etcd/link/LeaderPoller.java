package io.apexkv.etcd.link;

import io.apexkv.admin.ClusterClient;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ToldIdentity;
import io.apexkv.console.shell.Deadline;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.UserReport;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.server.node.Signal;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Follows the user table at the leader of the keyspaces with history, with long polls. So the
 * endpoint's permissions are as fresh as the serving node's, and never come from a long-partitioned
 * node. If only the endpoint is partitioned from the leader, it polls a follower that reaches the
 * leader.
 */
final class LeaderPoller implements AutoCloseable {

  static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);

  /** It includes the wait of a long poll. */
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(1400);

  private static final Duration LEADER_RETRY_INTERVAL = Duration.ofSeconds(10);

  /** Raised after each new user table. */
  final Signal newUsers = new Signal();

  private final ClusterClient nodes;
  private final long maxGapNanos;
  private Deadline nextLeaderAttempt = Deadline.after(Duration.ZERO);
  private volatile String lastResponder;

  // Written under this object's lock, because a replica's table arrives on another thread.
  private volatile @Nullable LeaderStatus status;

  /** The cluster that {@link #status} belongs to. */
  private volatile @Nullable ToldIdentity identity;

  /**
   * @param maxGap between two polls, after which the leader may have been replaced
   * @param isServed whether the endpoint's requests go to this cluster by now
   */
  LeaderPoller(List<String> seeds, Duration maxGap, Predicate<ToldIdentity> isServed) {
    maxGapNanos = maxGap.toNanos();
    lastResponder = seeds.getFirst();
    nodes =
        new ClusterClient(
            seeds, POLL_TIMEOUT, (own, other) -> !own.excludes(other) || isServed.test(other));
  }

  /** Fails if the node neither is nor knows the leader. The next call tries another node. */
  void ask() throws IOException {
    try {
      ClusterDescription description = nodes.describe();
      lastResponder = nodes.address();
      int leader = groupOf(description).leader();
      String address = description.addressOf(leader);
      if (address != null && leader != description.node() && nextLeaderAttempt.hasPassed()) {
        description = describeLeader(address);
      }
      update(description);
    } catch (IOException failed) {
      throw failOver(failed);
    }
  }

  /** The result of the last successful {@link #ask}, with the newest users. Thread-safe. */
  LeaderStatus status() {
    return Objects.requireNonNull(status);
  }

  /** Takes a replica's table if it is newer. Fails if the two can't be compared. Thread-safe. */
  synchronized void adopt(ReplicaUserPoller.Report replica) {
    if (replica.users().isMissing() || isOtherCluster(replica.cluster())) {
      throw new IllegalStateException("the node does not know this cluster's users");
    }
    if (replica.users().version() > status().usersVersion()) {
      status = status().withUsers(replica.users());
      newUsers.raise();
    }
  }

  private boolean isOtherCluster(ToldIdentity other) {
    ToldIdentity own = identity;
    return own != null && own.excludes(other);
  }

  /** The election timeout of a node. After a failure, the next call tries another node. */
  Duration electionTimeout() throws IOException {
    try {
      return nodes.connection().electionTimeout();
    } catch (IOException failed) {
      throw failOver(failed);
    }
  }

  private IOException failOver(IOException failed) {
    return new IOException(nodes.failOver() + ": " + failed.getMessage(), failed);
  }

  /**
   * After a successful {@link #ask}: acknowledges the table, and waits until the node has a newer
   * one.
   *
   * @return false at once if the node can't wait, as one of version 0.3.0
   */
  boolean awaitNewUsers(Duration timeout) throws IOException {
    try {
      return watch(status().usersVersion(), timeout) >= 0;
    } catch (IOException failed) {
      throw failOver(failed);
    }
  }

  /** The version of the node's table; -1 if it reports none. */
  private long watch(long usedVersion, Duration timeout) throws IOException {
    var answer = nodes.connection().ask(ClientCommand.WATCH_USERS, usedVersion, timeout.toMillis());
    return answer.code() == ClientAnswer.INDEX ? answer.payload().getLong(0) : -1;
  }

  /** Fetches the table only if it has changed. */
  private UserReport users(boolean isOtherCluster) throws IOException {
    LeaderStatus last = status;
    long version = last == null || isOtherCluster ? -1 : last.usersVersion();
    return last != null && version >= 0 && watch(version, Duration.ZERO) == version
        ? new UserReport(version, /* isKept= */ true, last.users())
        : nodes.connection().users();
  }

  /** The address of the last node that has answered, even if it knew no leader. */
  String lastResponder() {
    return lastResponder;
  }

  private ClusterDescription describeLeader(String address) throws IOException {
    try {
      nodes.switchTo(address);
      return nodes.describe();
    } catch (IOException unreachable) {
      nextLeaderAttempt = Deadline.after(LEADER_RETRY_INTERVAL);
      nodes.switchTo(lastResponder);
      return nodes.describe();
    }
  }

  /** A follower forwards the request, so a read index proves a working leader. */
  private boolean reachesLeader() throws IOException {
    return nodes.connection().ask(ClientCommand.READ_INDEX, RevisionKeys.GROUP).code()
        == ClientAnswer.INDEX;
  }

  private boolean isAfterGap(long nowNanos) {
    LeaderStatus last = status;
    return last != null && nowNanos - last.askedNanos() >= maxGapNanos;
  }

  /** A leader that was paused names itself until it hears of its successor. */
  private boolean stillLeads() throws IOException {
    if (!reachesLeader()) {
      return false;
    }
    ClusterDescription again = nodes.describe();
    return groupOf(again).leader() == again.node();
  }

  private void update(ClusterDescription description) throws IOException {
    long askedNanos = System.nanoTime();
    ClusterDescription.GroupStatus group = groupOf(description);
    if (group.leader() == 0 || (group.leader() != description.node() && !reachesLeader())) {
      throw new IOException("the node knows no leader");
    }
    if (group.leader() == description.node() && isAfterGap(askedNanos) && !stillLeads()) {
      throw new IOException("the node no longer leads");
    }
    boolean isOtherCluster = isOtherCluster(ToldIdentity.of(description));
    UserReport report = users(isOtherCluster);
    if (report.isMissing()) {
      throw new IOException("the node does not know its users yet");
    }

    nodes.useMembers(description);
    synchronized (this) {
      LeaderStatus last = status;
      if (last != null && !isOtherCluster && last.usersVersion() >= report.version()) {
        report = new UserReport(last.usersVersion(), report.isKept(), last.users());
      }
      identity = ToldIdentity.of(description);
      status =
          new LeaderStatus(
              askedNanos,
              clusterOf(description),
              group.term(),
              group.commit(),
              group.applied(),
              report.table(),
              report.version(),
              nodes.addresses());
      if (last == null || isOtherCluster || last.usersVersion() != report.version()) {
        newUsers.raise();
      }
    }
  }

  static long clusterOf(ClusterDescription description) {
    return (Mix.mix64(description.clusterHigh() ^ description.clusterLow()) >>> 1) | 1;
  }

  private static ClusterDescription.GroupStatus groupOf(ClusterDescription description)
      throws IOException {
    return description.groups().stream()
        .filter(group -> group.group() == RevisionKeys.GROUP)
        .findAny()
        .orElseThrow(() -> new IOException("the node does not know its groups yet"));
  }

  @Override
  public void close() {
    nodes.close();
  }
}
