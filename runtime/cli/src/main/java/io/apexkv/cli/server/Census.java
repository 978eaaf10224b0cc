package io.apexkv.cli.server;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.ClusterAffiliation;
import io.apexkv.admin.ClusterDiscovery;
import io.apexkv.admin.ClusterStatus;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeProbe;
import io.apexkv.admin.PermissionErrors;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.KeyspaceState;
import io.apexkv.admin.health.KeyspaceSurvey;
import io.apexkv.admin.health.RepairStatus;
import io.apexkv.admin.health.Shortage;
import io.apexkv.cli.status.HistoryCatalog;
import io.apexkv.cli.status.Reachable;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.Configuration;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The cluster maps and replicas that the servers reported a moment ago, for commands that change
 * the map. Unlike a {@link ClusterView}, it keeps servers that the map calls lost, and has no
 * verdict.
 *
 * @param voices at least one
 */
record Census(List<Voice> voices, Map<Integer, KeyspaceReport> keyspaceReports)
    implements Liveness.Seen {

  /** What one server said. */
  record Voice(String address, ClusterDescription description, MapReport report) {}

  private static final Duration ANSWER_TIME = Duration.ofSeconds(2);

  Census {
    voices = List.copyOf(voices);
  }

  /**
   * Asks some nodes, and then the other servers of their map. It waits for nodes that start.
   *
   * @throws UserMistake if none of them has a map
   */
  static Census take(List<String> addresses) {
    Optional<Census> census = discover(addresses);
    if (census.isEmpty()) {
      requireRight(addresses.getFirst());
    }
    Deadline deadline = Deadline.after(Reachable.START_TIME);
    while (census.isEmpty()
        && Reachable.listensAny(addresses)
        && deadline.pause(Reachable.RETRY_TIME)) {
      census = discover(addresses);
    }
    return census.orElseThrow(
        () ->
            new UserMistake(
                Reachable.CANNOT_CONNECT,
                "no node at " + String.join(", ", addresses) + " answers with the cluster's map.",
                "A node has it when it has read its log. Check the nodes with 'apex status'."));
  }

  /** Asks the same cluster again. Empty if no server answers now. */
  Optional<Census> again() {
    Voice first = voices.getFirst();
    ClusterDiscovery found =
        new ClusterDiscovery(ANSWER_TIME)
            .expecting(ClusterAffiliation.of(first.address, first.description, first.report.map()));
    return from(askOthers(found.askSeeds(addresses()), map()));
  }

  private static Optional<Census> discover(List<String> seeds) {
    ClusterDiscovery found = new ClusterDiscovery(ANSWER_TIME).askSeeds(seeds);
    ClusterMap map = found.changedMap();
    return from(map == null ? found.askMembers() : askOthers(found, map));
  }

  /** Any server may answer at an address, because a survivor's map can be out of date. */
  private static ClusterDiscovery askOthers(ClusterDiscovery found, ClusterMap map) {
    return found.askSeeds(found.unknownServers(map).values());
  }

  private static Optional<Census> from(ClusterDiscovery found) {
    List<Voice> voices = new ArrayList<>();
    for (var node : found.nodes()) {
      ClusterDescription description = node.description();
      MapReport map = node.map();
      if (description != null && map != null) {
        voices.add(new Voice(node.address(), description, map));
      }
    }
    ClusterMap newest = found.changedMap();
    boolean hasKeyspaces = newest != null && !newest.keyspaces().rows().isEmpty();
    return voices.isEmpty()
        ? Optional.empty()
        : Optional.of(new Census(voices, hasKeyspaces ? source(voices).keyspaces() : Map.of()));
  }

  private static ClusterStatus source(List<Voice> voices) {
    Map<Integer, String> addresses = new TreeMap<>();
    voices.forEach(voice -> addresses.put(voice.description.node(), voice.address));
    return new ClusterStatus(addresses, ANSWER_TIME);
  }

  /** The report with the newest map. */
  MapReport report() {
    return voices.stream()
        .map(Voice::report)
        .max(Comparator.comparingLong(MapReport::version))
        .orElseThrow();
  }

  ClusterMap map() {
    return report().map();
  }

  /** What the servers have of the quorum keyspaces. */
  KeyspaceSurvey keyspaces() {
    return new KeyspaceSurvey(map().keyspaces().rows(), keyspaceReports);
  }

  /** Asks the servers about their damage, repairs and scrubs. */
  RepairStatus repairs() {
    return new RepairStatus(source(voices).repairs());
  }

  /**
   * The quorum keyspace that a user has named.
   *
   * @throws UserMistake if there is none
   */
  KeyspaceState keyspace(String name) {
    Keyspace keyspace = map().keyspaces().named(name);
    if (keyspace == null) {
      histories()
          .refuse(
              name,
              "This command is for other kinds. Group 1 stores it, so see 'apex explain group 1'.");
      List<String> names = map().keyspaces().rows().stream().map(Keyspace::name).toList();
      throw new UserMistake(
          name.equals(KeyspaceSettings.DEFAULT_NAME)
              ? "'default' is the linearizable keyspace, but this command is for quorum keyspaces."
              : "there is no keyspace '" + name + "'.",
          names.isEmpty()
              ? "The cluster has no quorum keyspace."
              : "Give one of these: " + String.join(", ", names) + ".");
    }
    List<Integer> outOfReach =
        map().servers().stream()
            .map(ServerRow::id)
            .filter(server -> voice(server) == null && of(server) == Liveness.READY)
            .toList();
    return new KeyspaceState(keyspace, keyspaceReports, outOfReach);
  }

  /** Asks for the keyspaces with history. */
  HistoryCatalog histories() {
    return HistoryCatalog.ask(addresses());
  }

  /** Whether the map was ever changed. Until then nobody plans, and no leader hands over. */
  boolean isPlanned() {
    return NodeProbe.showsChange(report());
  }

  /** Where servers answered. */
  List<String> addresses() {
    return voices.stream().map(Voice::address).toList();
  }

  /** What a server said, or null if it did not answer. */
  @Nullable
  Voice voice(int server) {
    return voices.stream().filter(one -> one.description.node() == server).findAny().orElse(null);
  }

  /**
   * How a server seems from here. Only the leader of group 0 knows how long one has been silent.
   */
  @Override
  public Liveness of(int server) {
    Voice voice = voice(server);
    if (voice == null) {
      boolean isHeard = voices.stream().anyMatch(one -> one.report.connected().contains(server));
      return isHeard && isOutOfReach() ? Liveness.READY : Liveness.SILENT;
    }
    boolean isFull =
        Shortage.isDiskFull(voice.description)
            || voice.description.groups().stream().anyMatch(GroupStatus::refusing);
    return isFull ? Liveness.FULL : Liveness.READY;
  }

  /** Whether no server answered at its own address, as through a tunnel. Then others must tell. */
  private boolean isOutOfReach() {
    return map().servers().stream().noneMatch(server -> addresses().contains(server.address()));
  }

  /** What a server said of its replica of a partition; empty if it did not answer. */
  Optional<GroupStatus> status(int server, long group) {
    return groups(server).stream().filter(status -> status.group() == group).findAny();
  }

  /** The partitions that a server says it leads. */
  long leads(int server) {
    return groups(server).stream().filter(status -> status.role() == Role.LEADER).count();
  }

  boolean leads(int server, long group) {
    return status(server, group).filter(status -> status.role() == Role.LEADER).isPresent();
  }

  private List<GroupStatus> groups(int server) {
    Voice voice = voice(server);
    return voice == null ? List.of() : voice.description.groups();
  }

  /** The replicas that the partitions have reported on a server. */
  long replicas(int server) {
    return map().partitions().stream()
        .map(Assignment::reported)
        .filter(reported -> reported.onServer(server) != null)
        .count();
  }

  /** Whether a server votes in group 0. */
  boolean votesOnMap(int server) {
    Configuration.Row row = map().assignment(ClusterMap.GROUP).reported().onServer(server);
    return row != null && row.votes();
  }

  private static void requireRight(String address) {
    try (NodeConnection node = AdminClient.of(address, ANSWER_TIME).connect()) {
      node.map();
    } catch (IOException failed) {
      PermissionErrors.throwIfDenied(failed.getMessage());
    }
  }
}
