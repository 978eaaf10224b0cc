package io.apexkv.admin;

import io.apexkv.admin.NodeProbe.Answer;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.ClusterLevel;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the nodes of a cluster, and tells them from nodes of other clusters. Each step queries its
 * nodes concurrently, and checks them against the first node that was sure of its identity.
 */
public final class ClusterDiscovery {

  /**
   * The result of probing an address.
   *
   * @param id the node that was expected there
   * @param map null if the node did not report a map
   */
  public record Probed(int id, String address, Answer answer, @Nullable MapReport map) {

    /** Null unless the expected node has answered. */
    public @Nullable ClusterDescription description() {
      return answer instanceof Answer.Described(var described) && described.node() == id
          ? described
          : null;
    }

    private List<ClusterDescription.Member> withheld() {
      ClusterDescription described = description();
      return described == null || map == null
          ? List.of()
          : WithheldServers.of(described, map.map());
    }

    /** Whether the other node has neither connected to this node nor learned of its move. */
    private boolean hasLeftBehind(Probed other) {
      ServerRow ours = map == null ? null : map.map().server(id);
      ServerRow theirs = other.map == null ? null : other.map.map().server(id);
      return ours != null
          && theirs != null
          && !ours.address().equals(theirs.address())
          && withheld().stream().anyMatch(member -> member.node() == other.id);
    }

    private ClusterAffiliation affiliation(ClusterDescription described) {
      return map == null
          ? ClusterAffiliation.of(address, described)
          : ClusterAffiliation.of(address, described, map.map());
    }
  }

  private final Function<String, Probed> probe;
  private final Map<Integer, Probed> nodes = new LinkedHashMap<>();
  private @Nullable String clusterId;
  private @Nullable ClusterAffiliation reference;

  /** Connects to each node with the credentials of this process. */
  public ClusterDiscovery(Duration timeout) {
    this(address -> probe(AdminClient.of(address, timeout)));
  }

  public ClusterDiscovery(Function<String, Probed> probe) {
    this.probe = probe;
  }

  /** Fetches a node's description and its map on one connection. */
  public static Probed probe(AdminClient client) {
    Probed described = null;
    try (NodeConnection node = client.connect()) {
      ClusterDescription description = node.describe();
      described =
          new Probed(description.node(), client.address(), new Answer.Described(description), null);
      return new Probed(described.id, described.address, described.answer, node.map());
    } catch (IOException failed) {
      return described != null
          ? described
          : new Probed(0, client.address(), NodeProbe.failure(failed, client.timeout()), null);
    }
  }

  /** Accepts only nodes with this cluster id. */
  public ClusterDiscovery expecting(String id) {
    clusterId = id;
    return this;
  }

  /** Accepts only nodes in the cluster of a node that answered earlier. */
  public ClusterDiscovery expecting(ClusterAffiliation earlier) {
    reference = earlier;
    return this;
  }

  /** Adds whichever nodes of the cluster answer at these addresses. */
  public ClusterDiscovery askSeeds(Collection<String> addresses) {
    for (Probed seed : AdminClient.fanOut(addresses, probe)) {
      Probed node = verified(seed.id, seed);
      if (node.description() != null && !nodes.containsKey(node.id)) {
        add(node);
      }
    }
    return this;
  }

  /**
   * Adds the nodes in a map from id to address, whether or not they answer. Known nodes are
   * skipped: behind a forwarded port, a node advertises an address that only its peers can reach.
   */
  public ClusterDiscovery ask(Map<Integer, String> addresses) {
    var unknown =
        addresses.entrySet().stream().filter(one -> !nodes.containsKey(one.getKey())).toList();
    var results = AdminClient.fanOut(unknown, one -> probe.apply(one.getValue())).iterator();
    unknown.stream().map(one -> verified(one.getKey(), results.next())).toList().forEach(this::add);
    return this;
  }

  /** Adds the members that the first node names or withholds. */
  public ClusterDiscovery askMembers() {
    Map<Integer, String> members = new TreeMap<>();
    nodes().stream()
        .filter(node -> node.description() != null)
        .limit(1)
        .flatMap(
            first ->
                Stream.concat(
                    descriptions().getFirst().members().stream(), first.withheld().stream()))
        .forEach(member -> members.put(member.node(), member.address()));
    return ask(members);
  }

  /** A map's servers that are not known yet. Lost ones are left out: they would only cost time. */
  public Map<Integer, String> unknownServers(ClusterMap map) {
    return map.servers().stream()
        .filter(row -> row.state() != ServerRow.State.LOST && !nodes.containsKey(row.id()))
        .collect(Collectors.toMap(ServerRow::id, ServerRow::address));
  }

  private Probed verified(int id, Probed node) {
    if (node.answer instanceof Answer.Described(var described)
        && ((clusterId != null && !clusterId.equals(ClusterAffiliation.idOf(described)))
            || (reference != null && reference.differsFrom(node.affiliation(described))))) {
      return new Probed(id, node.address, new Answer.Foreign(described), null);
    }
    if (nodes.values().stream().anyMatch(known -> known.hasLeftBehind(node))) {
      // It may be in the original of a partial copy, so it counts as down.
      return new Probed(id, node.address, new Answer.Refused(), null);
    }
    return new Probed(id, node.address, node.answer, node.map);
  }

  private void add(Probed node) {
    nodes.put(node.id, node);
    if (reference == null && node.answer instanceof Answer.Described(var described)) {
      clusterId = ClusterAffiliation.idOf(described);
      ClusterAffiliation affiliation = node.affiliation(described);
      reference = affiliation.isSure() ? affiliation : null;
    }
  }

  /** All nodes so far, in the order of their discovery. */
  public List<Probed> nodes() {
    return List.copyOf(nodes.values());
  }

  /** The descriptions of the nodes that have answered. */
  public List<ClusterDescription> descriptions() {
    return nodes().stream().flatMap(node -> Stream.ofNullable(node.description())).toList();
  }

  /** The highest compatibility level that a node has reported. */
  public OptionalInt level() {
    return nodes().stream()
        .flatMap(node -> Stream.ofNullable(node.map))
        .mapToInt(report -> report.map().level())
        .max();
  }

  /** The nodes whose version is too old, or held too low, to be peers of this version. */
  public List<Integer> outdated() {
    return nodes().stream()
        .filter(node -> node.map != null && node.map.programLevel() < ClusterLevel.OLDEST)
        .map(Probed::id)
        .sorted()
        .toList();
  }

  /** The newest map; null if the cluster was never changed, or no node has reported a map. */
  public @Nullable ClusterMap changedMap() {
    return nodes().stream()
        .flatMap(node -> Stream.ofNullable(node.map))
        .filter(NodeProbe::showsChange)
        .max(Comparator.comparingLong(MapReport::version))
        .map(MapReport::map)
        .orElse(null);
  }
}
