package io.apexkv.cli.server;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.ClusterAffiliation;
import io.apexkv.admin.ClusterDiscovery;
import io.apexkv.admin.ClusterStatus;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeProbe;
import io.apexkv.admin.PermissionErrors;
import io.apexkv.cli.status.HistoryCatalog;
import io.apexkv.cli.status.KeyspaceState;
import io.apexkv.cli.status.KeyspaceSurvey;
import io.apexkv.cli.status.Reachable;
import io.apexkv.cli.status.RepairStatus;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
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
 * What the servers of a cluster said a moment ago.
 *
 * @param voices at least one
 */
record Census(List<Voice> voices) implements Liveness.Seen {

  /**
   * What one server said.
   *
   * @param keyspaces null if its map has no quorum keyspace
   */
  record Voice(
      String address,
      ClusterDescription description,
      MapReport report,
      @Nullable KeyspaceReport keyspaces) {}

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
    List<Voice> voices = discover(addresses);
    if (voices.isEmpty()) {
      requireRight(addresses.getFirst());
    }
    Deadline deadline = Deadline.after(Reachable.START_TIME);
    while (voices.isEmpty()
        && Reachable.listensAny(addresses)
        && deadline.pause(Reachable.RETRY_TIME)) {
      voices = discover(addresses);
    }
    if (voices.isEmpty()) {
      throw new UserMistake(
          Reachable.CANNOT_CONNECT,
          "no node at " + String.join(", ", addresses) + " answers with the cluster's map.",
          "A node has it when it has read its log. Check the nodes with 'apex status'.");
    }
    return new Census(voices);
  }

  /** Asks the same cluster again. Empty if no server answers now. */
  Optional<Census> again() {
    Voice first = voices.getFirst();
    ClusterDiscovery found =
        new ClusterDiscovery(ANSWER_TIME)
            .expecting(ClusterAffiliation.of(first.address, first.description, first.report.map()));
    List<Voice> now = voices(askOthers(found.askSeeds(addresses()), map()));
    return now.isEmpty() ? Optional.empty() : Optional.of(new Census(now));
  }

  private static List<Voice> discover(List<String> seeds) {
    ClusterDiscovery found = new ClusterDiscovery(ANSWER_TIME).askSeeds(seeds);
    ClusterMap map = found.changedMap();
    return voices(map == null ? found.askMembers() : askOthers(found, map));
  }

  /** Any server may answer at an address, because a survivor's map can be out of date. */
  private static ClusterDiscovery askOthers(ClusterDiscovery found, ClusterMap map) {
    return found.askSeeds(found.unknownServers(map).values());
  }

  private static List<Voice> voices(ClusterDiscovery found) {
    ClusterMap newest = found.changedMap();
    Map<Integer, KeyspaceReport> keyspaces =
        newest == null || newest.keyspaces().rows().isEmpty()
            ? Map.of()
            : new ClusterStatus(found.answering(), ANSWER_TIME).keyspaces();
    List<Voice> voices = new ArrayList<>();
    for (var node : found.nodes()) {
      ClusterDescription description = node.description();
      MapReport map = node.map();
      if (description != null && map != null) {
        voices.add(new Voice(node.address(), description, map, keyspaces.get(node.id())));
      }
    }
    return voices;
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
    Map<Integer, KeyspaceReport> reports = new TreeMap<>();
    for (Voice voice : voices) {
      KeyspaceReport report = voice.keyspaces;
      if (report != null) {
        reports.put(voice.description.node(), report);
      }
    }
    return new KeyspaceSurvey(map().keyspaces().rows(), reports);
  }

  /** Asks the servers about their damage, repairs and scrubs. */
  RepairStatus repairs() {
    Map<Integer, String> addresses = new TreeMap<>();
    voices.forEach(voice -> addresses.put(voice.description.node(), voice.address));
    return RepairStatus.take(addresses);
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
    return new KeyspaceState(keyspace, keyspaces().reports());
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
        voice.description.diskMode().startsWith("full")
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
    return groups(server).stream().filter(Census::isLeader).count();
  }

  boolean leads(int server, long group) {
    return status(server, group).filter(Census::isLeader).isPresent();
  }

  private static boolean isLeader(GroupStatus status) {
    return status.role() == ClusterDescription.Role.LEADER;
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
