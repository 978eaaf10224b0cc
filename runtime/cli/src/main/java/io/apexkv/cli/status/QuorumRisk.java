package io.apexkv.cli.status;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.NodeView;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.map.Zones;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * A host or zone whose failure would leave Raft groups or quorum keyspaces without a quorum,
 * because it has several of their voters or copies. A cluster's only host or zone is not reported.
 *
 * @param kind "host" or "zone"
 * @param groups the affected groups; 0 is the cluster map
 */
record QuorumRisk(
    String kind,
    String name,
    List<Integer> nodes,
    List<Long> groups,
    List<KeyspaceSettings> keyspaces) {

  private static final String HOST = "host";
  private static final String ZONE = "zone";

  /** With fewer failure domains, one has at least half of the voters. */
  private static final int MIN_DOMAINS = 3;

  static List<QuorumRisk> in(ClusterView view) {
    ClusterMap map = mapOf(view);
    List<QuorumRisk> risks = find(map, ZONE, ServerRow::zone);
    for (QuorumRisk host : find(map, HOST, ServerRow::host)) {
      if (risks.stream().noneMatch(zone -> zone.nodes.containsAll(host.nodes))) {
        risks.add(host);
      }
    }
    return risks;
  }

  private static ClusterMap mapOf(ClusterView view) {
    if (view.map() != null) {
      return view.map();
    }
    List<Member> founders = new ArrayList<>();
    for (NodeView node : view.nodes()) {
      String inner = node.innerAddress();
      founders.add(new Member(node.node(), inner.isEmpty() ? node.address() : inner));
    }
    return view.serving().isEmpty()
        ? ClusterMap.UNKNOWN
        : ClusterMap.ofFounders(founders, view.groups());
  }

  private static List<QuorumRisk> find(
      ClusterMap map, String kind, Function<ServerRow, String> domainOf) {
    List<QuorumRisk> risks = new ArrayList<>();
    List<String> names = map.servers().stream().map(domainOf).distinct().toList();
    for (String name : names) {
      List<Integer> nodes =
          map.servers().stream()
              .filter(row -> domainOf.apply(row).equals(name))
              .map(ServerRow::id)
              .toList();
      List<Long> groups =
          map.assignments().stream()
              .filter(group -> dependsOn(group, nodes))
              .map(Assignment::group)
              .toList();
      List<KeyspaceSettings> keyspaces =
          map.keyspaces().rows().stream()
              .filter(keyspace -> dependsOn(keyspace, nodes))
              .map(Keyspace::settings)
              .toList();
      if (names.size() > 1 && !name.isEmpty() && !(groups.isEmpty() && keyspaces.isEmpty())) {
        risks.add(new QuorumRisk(kind, name, nodes, groups, keyspaces));
      }
    }
    return risks;
  }

  private static boolean dependsOn(Assignment group, List<Integer> nodes) {
    List<Row> voters = group.reported().rows().stream().filter(Row::votes).toList();
    long inside = voters.stream().filter(row -> nodes.contains(row.server())).count();
    return inside > 1 && 2 * inside >= voters.size();
  }

  private static boolean dependsOn(Keyspace keyspace, List<Integer> nodes) {
    int allowed = allowedCopies(keyspace.settings());
    return keyspace.copies().stream()
        .anyMatch(copies -> copies.stream().filter(nodes::contains).count() > allowed);
  }

  /** The copies of a key that one failure domain may have. */
  private static int allowedCopies(KeyspaceSettings keyspace) {
    int quorum = Math.max(keyspace.read(), keyspace.write());
    return Math.max(1, keyspace.copies() - quorum);
  }

  /**
   * The warning, with advice.
   *
   * @param toPaste the options that select this cluster
   */
  String warning(ClusterView view, String toPaste) {
    ClusterMap map = mapOf(view);
    List<String> affected = new ArrayList<>();
    long partitions = groups.stream().filter(group -> group != ClusterMap.GROUP).count();
    if (partitions > 0) {
      affected.add(partitions + " of " + Amounts.count(map.partitions().size(), "partition"));
    }
    if (groups.contains(ClusterMap.GROUP)) {
      affected.add("the cluster map");
    }
    if (!keyspaces.isEmpty()) {
      affected.add(
          (keyspaces.size() == 1 ? "keyspace " : "keyspaces ")
              + String.join(", ", keyspaceNames()));
    }
    String last = affected.removeLast();
    return "warning: if %s %s (%s) fails, %s will have no quorum; %s"
        .formatted(
            kind,
            name,
            Amounts.numbered("node", nodes),
            affected.isEmpty() ? last : String.join(", ", affected) + " and " + last,
            advice(map, toPaste));
  }

  private String advice(ClusterMap map, String toPaste) {
    List<ServerRow> members = Zones.servers(map).stream().filter(ServerRow::isMember).toList();
    if (kind.equals(HOST)
        && members.stream().map(ServerRow::host).distinct().count() < MIN_DOMAINS) {
      return "add a server on a third host";
    }
    long zones = members.stream().map(QuorumRisk::zoneOf).distinct().count();
    if (zones < MIN_DOMAINS) {
      return "add a server in a third zone";
    }
    List<ServerRow> inside = members.stream().filter(row -> nodes.contains(row.id())).toList();
    if (!inside.stream().allMatch(row -> row.isInZoneOf(inside.getFirst()))) {
      return "give these nodes the same zone: "
          + ShellLine.apex()
          + " server set ID --zone NAME"
          + toPaste;
    }
    int outside = members.size() - inside.size();
    if (groups.stream().anyMatch(group -> 2L * outside <= plannedVoters(map.assignment(group)))) {
      return "add a server outside this " + kind + ", or remove one inside";
    }
    if (groups.isEmpty() && keyspaces.stream().anyMatch(keyspace -> keyspace.copies() > zones)) {
      return "add a server in a new zone";
    }
    return "wait for rebalancing: " + ShellLine.apex() + " ring" + toPaste;
  }

  private static long plannedVoters(Assignment group) {
    return group.target().stream().filter(Row::votes).count();
  }

  private static String zoneOf(ServerRow row) {
    return row.zone().isEmpty() ? row.address() : row.zone();
  }

  private List<String> keyspaceNames() {
    return keyspaces.stream().map(KeyspaceSettings::name).toList();
  }

  Facts facts() {
    return new Facts()
        .add("kind", kind)
        .add("name", name)
        .add("nodes", nodes)
        .add("groups", groups)
        .add("keyspaces", keyspaceNames());
  }
}
