package io.apexkv.server.node;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Member;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.client.core.ClusterDescription.State;
import io.apexkv.client.core.NodeMetrics;
import io.apexkv.kernel.wire.Placement;
import java.time.Duration;
import java.util.List;

/** What nodes of a cluster of three might say. */
public final class ExampleDescriptions {

  private ExampleDescriptions() {}

  public static ClusterDescription of(int node, List<GroupStatus> groups) {
    return of(node, groups, "O_DIRECT and O_DSYNC", 0);
  }

  public static ClusterDescription of(
      int node, List<GroupStatus> groups, String diskMode, long logBytes) {
    return of(node, groups, diskMode, logBytes, new NodeMetrics(10, 20, 30, 40), 0);
  }

  /** Node 1 in an incarnation of its cluster. */
  public static ClusterDescription in(long incarnation, List<GroupStatus> groups) {
    return of(1, groups, "O_DIRECT", 0, new NodeMetrics(0, 0, 0, 0), incarnation);
  }

  /** Node 1, which leads, after many GETs and as many PUTs. */
  public static ClusterDescription busy(long requests) {
    List<GroupStatus> groups = List.of(group(1, Role.LEADER, 1, 4));
    return of(1, groups, "O_DIRECT", 0, new NodeMetrics(requests, requests, 0, 0), 0);
  }

  private static ClusterDescription of(
      int node,
      List<GroupStatus> groups,
      String diskMode,
      long logBytes,
      NodeMetrics metrics,
      long incarnation) {
    return new ClusterDescription(
        State.SERVING,
        ClusterDescription.Durability.DURABLE,
        node,
        0,
        0xA9,
        1,
        Duration.ofSeconds(75).toNanos(),
        logBytes,
        8L << 30,
        logBytes / 2,
        metrics,
        diskMode,
        new Placement(new long[] {1}, incarnation),
        List.of(
            new Member(1, "127.0.0.1:7001"),
            new Member(2, "127.0.0.1:7002"),
            new Member(3, "127.0.0.1:7003")),
        groups);
  }

  public static GroupStatus group(long group, Role role, int leader, long term) {
    return new GroupStatus(group, role, leader, term, 100, 99, 101, false, false, false);
  }
}
