package io.apexkv.etcd.member;

import io.apexkv.admin.MapClient;
import io.apexkv.admin.NodeConnector;
import io.apexkv.client.ApexClient;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.map.ServerRow;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;

/** The first start of a member that {@code etcdctl member add} has announced. */
public final class MemberJoin {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private MemberJoin() {}

  /** Checks that the member was added, and waits until its predecessor is removed. */
  public static void awaitAdmission(List<String> peers, String address) throws IOException {
    MapClient maps = new MapClient(peers, TIMEOUT);
    long lineage =
        maps.await("read the cluster map", map -> map.identity().lineage() != 0)
            .identity()
            .lineage();
    requireAdded(peers, lineage, address);
    maps.await(
        "see the removal of the previous member at " + address,
        map ->
            map.servers().stream()
                .noneMatch(
                    row -> row.address().equals(address) && row.state() != ServerRow.State.LOST));
  }

  private static void requireAdded(List<String> peers, long lineage, String address)
      throws IOException {
    try (ApexClient client = NodeConnector.client(peers).timeout(TIMEOUT).build()) {
      List<ClusterMember> rows =
          new MemberStore(client.history(MemberTable.KEYSPACE), lineage).read().join().rows();
      if (rows.stream().noneMatch(row -> row.server() == 0 && row.address().equals(address))) {
        throw new UserMistake(
            "the data directory is empty, but the cluster has no unstarted member at "
                + address
                + ".",
            "Run 'etcdctl member add' first. If this member has lost its data, run 'etcdctl member"
                + " remove' before that.");
      }
    } catch (CompletionException unavailable) {
      throw new IOException("can't read the member list: " + unavailable.getMessage(), unavailable);
    }
  }
}
