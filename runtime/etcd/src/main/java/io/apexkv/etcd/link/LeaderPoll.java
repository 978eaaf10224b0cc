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
 * Asks the node that leads the keyspaces with history for the users. So the endpoint's rights are
 * as new as those of the node that serves, and never come from one that is cut off for long.
 */
final class LeaderPoll implements AutoCloseable {

  private static final Duration ANSWER_TIME = Duration.ofSeconds(1);
  private static final UserReport NO_USERS = new UserReport(-1, false, UserTable.OPEN);

  private final List<String> seeds;
  private final Predicate<ToldIdentity> isServed;

  /** The servers that the last leader has named, and the seeds. */
  private List<String> addresses;

  /** Of the node that is asked first. */
  private String address;

  private @Nullable NodeConnection connection;
  private @Nullable ToldIdentity identity;
  private UserReport newest = NO_USERS;
  private long answers;

  /**
   * @param isServed whether the endpoint's requests go to this cluster by now
   */
  LeaderPoll(List<String> seeds, Predicate<ToldIdentity> isServed) {
    this.isServed = isServed;
    this.seeds = seeds;
    addresses = seeds;
    address = seeds.getFirst();
  }

  /** Fails if the node does not lead, nor names one that does. The next call asks another one. */
  LeaderNews ask() throws IOException {
    int first = addresses.indexOf(address);
    try {
      ClusterDescription told = describe();
      int leader = groupOf(told).leader();
      for (ClusterDescription.Member member : told.members()) {
        if (member.node() == leader && leader != told.node()) {
          turnTo(member.address());
          return newsOf(describe());
        }
      }
      return newsOf(told);
    } catch (IOException failed) {
      IOException named = new IOException(address + ": " + failed.getMessage(), failed);
      turnTo(addresses.get((first + 1) % addresses.size()));
      throw named;
    }
  }

  private LeaderNews newsOf(ClusterDescription told) throws IOException {
    ClusterDescription.GroupStatus group = groupOf(told);
    if (group.leader() != told.node()) {
      throw new IOException("the node knows no leader");
    }
    UserReport report = connection().users();
    // A node that has not found its users yet tells that everybody may do everything.
    if (report.version() == 0 && !report.isKept()) {
      throw new IOException("the node does not know its users yet");
    }
    if (report.version() > newest.version()) {
      newest = report;
    }
    identity = ToldIdentity.of(told);
    addresses =
        Stream.concat(
                told.members().stream().map(ClusterDescription.Member::address), seeds.stream())
            .distinct()
            .toList();
    long cluster = (Mix.mix64(told.clusterHigh() ^ told.clusterLow()) >>> 1) | 1;
    return new LeaderNews(++answers, cluster, group.term(), group.commit(), newest.table());
  }

  private ClusterDescription describe() throws IOException {
    ClusterDescription told = connection().describe();
    if (identity != null && identity.excludes(ToldIdentity.of(told))) {
      if (!isServed.test(ToldIdentity.of(told))) {
        throw new IOException("another cluster answers there");
      }
      identity = ToldIdentity.of(told);
      newest = NO_USERS;
    }
    return told;
  }

  private static ClusterDescription.GroupStatus groupOf(ClusterDescription told)
      throws IOException {
    return told.groups().stream()
        .filter(group -> group.group() == RevisionKeys.GROUP)
        .findAny()
        .orElseThrow(() -> new IOException("the node does not know its groups yet"));
  }

  private NodeConnection connection() throws IOException {
    if (connection == null) {
      connection = AdminClient.of(address, ANSWER_TIME).connect();
    }
    return connection;
  }

  private void turnTo(String next) {
    close();
    address = next;
  }

  @Override
  public void close() {
    try (NodeConnection _ = connection) {
      connection = null;
    } catch (IOException broken) {
      // It is given up anyway.
    }
  }
}
