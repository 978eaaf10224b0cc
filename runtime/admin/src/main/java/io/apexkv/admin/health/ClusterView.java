package io.apexkv.admin.health;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.ClusterAffiliation;
import io.apexkv.admin.ClusterDiscovery;
import io.apexkv.admin.ClusterStatus;
import io.apexkv.admin.NodeInfo;
import io.apexkv.admin.NodeProbe;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.ClusterLevel;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What is known of a cluster's nodes at one moment.
 *
 * @param nodes every node, ascending by its number
 * @param map the newest map of those that serve; null if the cluster was never changed
 * @param halts of the local nodes that are down because they have halted
 * @param level the cluster's compatibility level; {@link #UNKNOWN_LEVEL} if no node has reported
 *     one
 * @param outdated the nodes that are too old to be peers of this version
 */
public record ClusterView(
    List<NodeView> nodes,
    @Nullable ClusterMap map,
    List<Halt> halts,
    int level,
    List<Integer> outdated) {

  /** The level of a view in which no node has reported a map. */
  public static final int UNKNOWN_LEVEL = -1;

  /** How long a node may take to answer before it counts as silent. */
  public static final Duration PATIENCE = Duration.ofMillis(800);

  /** The response timeout for callers that poll. */
  public static final Duration IMPATIENCE = Duration.ofMillis(250);

  private static final Duration INFO_TIMEOUT = Duration.ofSeconds(2);

  public ClusterView {
    nodes = List.copyOf(nodes);
    halts = List.copyOf(halts);
    outdated = List.copyOf(outdated);
  }

  /** The fatal error that has ended a local node. */
  public interface Halt {
    int node();

    int exitCode();

    /** Completes "node 1 ...". The arguments select this cluster on a command line. */
    String remark(String clusterArgs);
  }

  /** Adds the other servers of the map, and leaves out nodes that are gone. */
  public static ClusterView of(
      ClusterDiscovery found, Map<Integer, ? extends NodeView.LocalProcess> processes) {
    ClusterMap map = found.changedMap();
    Map<Integer, NodeView> nodes = new TreeMap<>();
    for (var node : (map == null ? found : found.ask(found.unknownServers(map))).nodes()) {
      nodes.put(
          node.id(),
          new NodeView(node.id(), node.address(), processes.get(node.id()), node.answer()));
    }
    if (map != null) {
      nodes.keySet().removeIf(map::isGone);
      for (ServerRow row : map.servers()) {
        if (row.state() == ServerRow.State.LOST) { // another server may have its address
          nodes.put(
              row.id(), new NodeView(row.id(), row.address(), null, new NodeProbe.Answer.Lost()));
        }
      }
    }
    int level = found.level().orElse(UNKNOWN_LEVEL);
    return new ClusterView(List.copyOf(nodes.values()), map, List.of(), level, found.outdated());
  }

  /** Asks nodes anywhere, and then the other members. Null if no node answers. */
  public static @Nullable ClusterView of(List<String> addresses) {
    ClusterDiscovery found = new ClusterDiscovery(PATIENCE).askSeeds(addresses).askMembers();
    return found.nodes().isEmpty() ? null : of(found, Map.of());
  }

  /** Returns this view with new answers from the serving nodes. */
  public ClusterView refreshed(Function<String, AdminClient> clients) {
    return new ClusterView(
        AdminClient.fanOut(nodes, node -> askAgain(node, clients)), map, halts, level, outdated);
  }

  private static NodeView askAgain(NodeView node, Function<String, AdminClient> clients) {
    ClusterDescription before = node.description();
    if (before == null || !node.isServing()) {
      return node;
    }
    NodeProbe.Answer answer =
        new ClusterDiscovery(address -> ClusterDiscovery.probe(clients.apply(address)))
            .expecting(ClusterAffiliation.idOf(before))
            .ask(Map.of(node.node(), node.address()))
            .nodes()
            .getFirst()
            .answer();
    return new NodeView(node.node(), node.address(), node.process(), answer);
  }

  /** Entries that some node knows to be committed, and this node has not applied. */
  public long behind(ClusterDescription node) {
    return node.groups().stream().mapToLong(this::behind).sum();
  }

  /** The committed entries that one replica has not applied. */
  public long behind(GroupStatus replica) {
    return replica.role() == Role.NO_REPLICA
        ? 0
        : Math.max(0, commitOf(replica.group()) - replica.applied());
  }

  /** The highest commit index that a node reports for a group. */
  public long commitOf(long group) {
    return replicas(group).mapToLong(GroupStatus::commit).max().orElse(0);
  }

  /** A group's status on each node that has answered. */
  public Stream<GroupStatus> replicas(long group) {
    return descriptions()
        .filter(node -> group <= node.groups().size())
        .map(node -> Health.statusOf(group, node));
  }

  public Stream<ClusterDescription> descriptions() {
    return nodes.stream().flatMap(node -> Stream.ofNullable(node.description()));
  }

  /** Addresses "host:port" where nodes of the cluster answered. */
  public List<String> answering() {
    return nodes.stream()
        .filter(node -> node.description() != null)
        .map(NodeView::address)
        .toList();
  }

  /** The quorum keyspaces in the map. */
  public List<Keyspace> keyspaces() {
    return map == null ? List.of() : map.keyspaces().rows();
  }

  /** Asks the nodes that serve about the quorum keyspaces, if there are any. */
  public KeyspaceSurvey surveyKeyspaces(Function<String, AdminClient> clients) {
    return new KeyspaceSurvey(
        keyspaces(),
        keyspaces().isEmpty() ? Map.of() : status(NodeView::isServing, clients).keyspaces());
  }

  /** Asks the nodes that answer about their damage, repairs and scrubs. */
  public RepairStatus surveyRepairs(Function<String, AdminClient> clients) {
    return new RepairStatus(status(clients).repairs());
  }

  /** The source of further reports from the nodes that have answered. */
  public ClusterStatus status(Function<String, AdminClient> clients) {
    return status(node -> node.description() != null, clients);
  }

  ClusterStatus status(Predicate<NodeView> included, Function<String, AdminClient> clients) {
    return new ClusterStatus(
        nodes.stream()
            .filter(included)
            .collect(Collectors.toMap(NodeView::node, NodeView::address)),
        clients);
  }

  /** Connects to a node with the credentials of this process. */
  public static AdminClient client(String address) {
    return AdminClient.of(address, PATIENCE);
  }

  /** Why a node that is down has halted, if it has. */
  public Optional<Halt> haltOf(int node) {
    return halts.stream().filter(halt -> halt.node() == node).findAny();
  }

  /** The node of a number, or null if the cluster has none. */
  public @Nullable NodeView node(int number) {
    return nodes.stream().filter(node -> node.node() == number).findFirst().orElse(null);
  }

  /** What those nodes that serve said. */
  public List<ClusterDescription> serving() {
    return descriptions().filter(node -> node.state() == ClusterDescription.State.SERVING).toList();
  }

  /** Says that these nodes are too old to be peers of this version. */
  public static String outdatedMessage(String noun, List<Integer> nodes) {
    return "a version before 0.3.0, or --hold-level below %d, runs on %s, which this version ignores"
        .formatted(ClusterLevel.OLDEST, Amounts.numbered(noun, nodes));
  }

  /** Refuses to start local nodes beside those that they would ignore. */
  public void requireNoOutdatedNode() {
    if (!outdated.isEmpty()) {
      throw new UserMistake(
          outdatedMessage("node", outdated) + ".",
          "Stop all nodes, then start them with this version: ./apex down && ./apex up");
    }
  }

  /** Whether the cluster is known to be below a level. */
  public boolean isBelow(int wanted) {
    return level != UNKNOWN_LEVEL && level < wanted;
  }

  /**
   * Whether the cluster is known to move each partition's leadership to its planned leader. For an
   * unchanged cluster, this method asks the nodes.
   */
  public boolean balancesLeaders() {
    if (map != null) {
      return true;
    }
    List<NodeInfo> infos =
        AdminClient.fanOut(
            nodes.stream().filter(NodeView::isServing).toList(),
            node ->
                AdminClient.of(node.address(), INFO_TIMEOUT).tryInfo().orElse(NodeInfo.UNKNOWN));
    return !infos.isEmpty() && infos.stream().allMatch(info -> info.is("leader_balancing", "yes"));
  }

  /** Which nodes are a majority of each group. */
  public Quorums quorums() {
    return new Quorums(nodes.size(), map);
  }

  /** Whether a node belongs to the cluster, and was not declared lost. */
  public boolean expects(int number) {
    return node(number) != null && !quorums().isLost(number);
  }

  /** Nodes whose process runs and is not paused, and those elsewhere that serve. */
  public List<Integer> running() {
    return nodes.stream().filter(NodeView::isRunning).map(NodeView::node).toList();
  }

  /** How the cluster is. Without a process that we know of, silent nodes may be out of reach. */
  public Health health() {
    boolean outside = nodes.stream().allMatch(node -> node.process() == null);
    return outside ? Health.fromOutside(quorums(), serving()) : Health.of(quorums(), serving());
  }

  /** Raft groups, as far as any node tells. */
  public int groups() {
    return descriptions().mapToInt(node -> node.groups().size()).max().orElse(0);
  }

  /** The node that leads a group with a majority behind it; 0 if there is none. */
  public int leaderOf(long group) {
    return Health.leaderOf(group, quorums(), serving());
  }

  /**
   * Whether nodes take part: they serve, and all follow the leader of every group. Too few for a
   * majority can only serve. Nodes that have left or are lost do not count.
   */
  public boolean takePart(Collection<Integer> numbers) {
    List<Integer> expected = numbers.stream().filter(this::expects).toList();
    List<ClusterDescription> them =
        serving().stream().filter(one -> expected.contains(one.node())).toList();
    return them.size() == expected.size()
        && (!quorums().isMajorityOfAll(expected) || Health.allFollow(quorums(), them));
  }

  /** Leaves out the nodes whose disk is full. No wait helps them to catch up. */
  public List<Integer> withoutFullDisks(List<Integer> numbers) {
    var full = descriptions().filter(Shortage::isDiskFull).map(ClusterDescription::node).toList();
    return numbers.stream().filter(number -> !full.contains(number)).toList();
  }

  /** Groups that a node calls itself the leader of. */
  public static List<Long> ledBy(ClusterDescription description) {
    return description.groups().stream()
        .filter(group -> group.role() == Role.LEADER)
        .map(ClusterDescription.GroupStatus::group)
        .toList();
  }
}
