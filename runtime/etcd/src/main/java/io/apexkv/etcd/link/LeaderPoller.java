package io.apexkv.etcd.link;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ToldIdentity;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.UserReport;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.RevisionKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Polls the leader of the keyspaces with history for the user table. So the endpoint's permissions
 * are as fresh as the serving node's, and never come from a long-partitioned node.
 */
final class LeaderPoller implements AutoCloseable {

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);
  private static final UserReport NO_USERS = new UserReport(-1, false, UserTable.OPEN);

  private final List<String> seeds;
  private final Predicate<ToldIdentity> isServed;

  /** The servers that the last leader has named, and the seeds. */
  private List<String> addresses;

  /** The node to query first. */
  private String address;

  private @Nullable NodeConnection connection;
  private @Nullable ToldIdentity identity;
  private UserReport newest = NO_USERS;
  private long answers;

  /**
   * @param isServed whether the endpoint's requests go to this cluster by now
   */
  LeaderPoller(List<String> seeds, Predicate<ToldIdentity> isServed) {
    this.isServed = isServed;
    this.seeds = seeds;
    addresses = seeds;
    address = seeds.getFirst();
  }

  /** Fails if the node neither is nor knows the leader. The next call tries another node. */
  LeaderStatus ask() throws IOException {
    int first = addresses.indexOf(address);
    try {
      ClusterDescription description = describe();
      int leader = groupOf(description).leader();
      for (ClusterDescription.Member member : description.members()) {
        if (member.node() == leader && leader != description.node()) {
          switchTo(member.address());
          return statusOf(describe());
        }
      }
      return statusOf(description);
    } catch (IOException failed) {
      IOException named = new IOException(address + ": " + failed.getMessage(), failed);
      switchTo(addresses.get((first + 1) % addresses.size()));
      throw named;
    }
  }

  private LeaderStatus statusOf(ClusterDescription description) throws IOException {
    ClusterDescription.GroupStatus group = groupOf(description);
    if (group.leader() != description.node()) {
      throw new IOException("the node knows no leader");
    }
    UserReport report = connection().users();
    // A node that has not loaded its users yet reports unrestricted access.
    if (report.version() == 0 && !report.isKept()) {
      throw new IOException("the node does not know its users yet");
    }
    if (report.version() > newest.version()) {
      newest = report;
    }
    identity = ToldIdentity.of(description);
    addresses =
        Stream.concat(
                description.members().stream().map(ClusterDescription.Member::address),
                seeds.stream())
            .distinct()
            .toList();
    long cluster = (Mix.mix64(description.clusterHigh() ^ description.clusterLow()) >>> 1) | 1;
    return new LeaderStatus(++answers, cluster, group.term(), group.commit(), newest.table());
  }

  private ClusterDescription describe() throws IOException {
    ClusterDescription description = connection().describe();
    if (identity != null && identity.excludes(ToldIdentity.of(description))) {
      if (!isServed.test(ToldIdentity.of(description))) {
        throw new IOException("another cluster answers there");
      }
      identity = ToldIdentity.of(description);
      newest = NO_USERS;
    }
    return description;
  }

  private static ClusterDescription.GroupStatus groupOf(ClusterDescription description)
      throws IOException {
    return description.groups().stream()
        .filter(group -> group.group() == RevisionKeys.GROUP)
        .findAny()
        .orElseThrow(() -> new IOException("the node does not know its groups yet"));
  }

  private NodeConnection connection() throws IOException {
    if (connection == null) {
      connection = AdminClient.of(address, RESPONSE_TIMEOUT).connect();
    }
    return connection;
  }

  private void switchTo(String next) {
    close();
    address = next;
  }

  @Override
  public void close() {
    try (NodeConnection _ = connection) {
      connection = null;
    } catch (IOException broken) {
      // The connection is discarded anyway.
    }
  }
}
