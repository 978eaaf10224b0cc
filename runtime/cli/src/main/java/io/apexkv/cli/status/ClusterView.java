package io.apexkv.cli.status;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.ClusterStatus;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.LastHalt;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Member;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.ServerRow;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What is known of a cluster's nodes at one moment.
 *
 * @param nodes every node, ascending by its number
 * @param map the newest map of those that serve; null if the cluster was never changed
 * @param halts of the local nodes that are down because they have halted
 */
public record ClusterView(List<NodeView> nodes, @Nullable ClusterMap map, List<LastHalt> halts) {

  /** How long a node may take to answer before it counts as silent. */
  public static final Duration PATIENCE = Duration.ofMillis(800);

  /** The same for who asks again and again until the answer is good. */
  public static final Duration IMPATIENCE = Duration.ofMillis(250);

  private static final Duration KEYSPACE_PATIENCE = Duration.ofSeconds(2);

  public ClusterView {
    nodes = List.copyOf(nodes);
    halts = List.copyOf(halts);
  }

  /** The view of a cluster in which no node is known to have halted. */
  public ClusterView(List<NodeView> nodes, @Nullable ClusterMap map) {
    this(nodes, map, List.of());
  }

  /** The view of a cluster that was never changed. */
  public ClusterView(List<NodeView> nodes) {
    this(nodes, null);
  }

  /**
   * Looks at the processes of a local cluster and asks every node. If some have left or are lost,
   * this notes it in their directories, so that no later command starts them.
   */
  public static ClusterView of(ClusterFiles files, LocalCluster cluster) throws IOException {
    return of(files, cluster, PATIENCE);
  }

  /** The same with another patience. */
  public static ClusterView of(ClusterFiles files, LocalCluster cluster, Duration patience)
      throws IOException {
    List<NodeProbe.Answer> answers = NodeProbe.askAll(cluster.addresses(), patience);
    List<NodeView> nodes = new ArrayList<>();
    for (int node : cluster.ids()) {
      NodeProbe.Answer answer = ofCluster(cluster.id(), answers.get(nodes.size()));
      nodes.add(new NodeView(node, cluster.address(node), files.pid(node).living(), answer));
    }
    ClusterAffiliation own = originOf(nodes.stream().filter(one -> one.process() != null).toList());
    nodes.replaceAll(one -> one.process() == null ? markedIfNotOf(own, one) : one);
    ClusterView view = withMap(cluster.id(), nodes, patience);
    cluster.ids().stream().filter(view.quorums()::isOut).forEach(files::noteOut);
    List<LastHalt> halts =
        view.nodes.stream()
            .filter(node -> node.condition() == NodeView.Condition.DOWN)
            .flatMap(node -> LastHalt.of(files, node.node()).stream())
            .toList();
    return new ClusterView(view.nodes, view.map, halts);
  }

  /** Asks for the map. Then it leaves out nodes that are gone, and asks those that are missing. */
  private static ClusterView withMap(String cluster, List<NodeView> asked, Duration patience) {
    List<String> serving =
        asked.stream().filter(NodeView::isServing).map(NodeView::address).toList();
    ClusterMap map = NodeProbe.newestMap(serving, patience);
    if (map == null) {
      return new ClusterView(asked);
    }
    Map<Integer, NodeView> nodes = new TreeMap<>();
    asked.stream()
        .filter(one -> !map.isGone(one.node()))
        .forEach(one -> nodes.put(one.node(), one));
    List<ServerRow> others =
        map.servers().stream().filter(row -> !nodes.containsKey(row.id())).toList();
    List<NodeProbe.Answer> answers =
        NodeProbe.askAll(others.stream().map(ServerRow::address).toList(), patience);
    ClusterAffiliation own = originOf(asked);
    for (int i = 0; i < others.size(); i++) {
      ServerRow row = others.get(i);
      NodeProbe.Answer answer = ofCluster(cluster, answers.get(i));
      nodes.put(row.id(), markedIfNotOf(own, new NodeView(row.id(), row.address(), null, answer)));
    }
    for (ServerRow row : map.servers()) {
      if (row.state() == ServerRow.State.LOST) { // another server may have its address
        nodes.put(
            row.id(), new NodeView(row.id(), row.address(), null, new NodeProbe.Answer.Lost()));
      }
    }
    return new ClusterView(List.copyOf(nodes.values()), map);
  }

  /**
   * Asks nodes anywhere, and then those that the first of them names as members. Who answers at a
   * given address is not looked for elsewhere: behind a forwarded port, or in a container, a node
   * names an address that only its peers can reach.
   *
   * @param addresses at least 1
   * @return null if none answers as a node
   */
  public static @Nullable ClusterView of(List<String> addresses) {
    return of(addresses, NodeProbe.askAll(addresses, PATIENCE));
  }

  private static @Nullable ClusterView of(List<String> addresses, List<NodeProbe.Answer> given) {
    ClusterDescription first = null;
    Map<Integer, NodeView> nodes = new TreeMap<>();
    for (int i = 0; i < given.size(); i++) {
      if (given.get(i) instanceof NodeProbe.Answer.Described(ClusterDescription told)) {
        first = first == null ? told : first;
        if (idOf(told).equals(idOf(first))) {
          nodes.putIfAbsent(
              told.node(), new NodeView(told.node(), addresses.get(i), null, given.get(i)));
        }
      }
    }
    if (first == null) {
      return null;
    }
    List<Member> others =
        first.members().stream().filter(member -> !nodes.containsKey(member.node())).toList();
    List<NodeProbe.Answer> answers =
        NodeProbe.askAll(others.stream().map(Member::address).toList(), PATIENCE);
    ClusterAffiliation own = originOf(nodes.values());
    for (int i = 0; i < others.size(); i++) {
      Member member = others.get(i);
      NodeProbe.Answer answer = ofCluster(idOf(first), answers.get(i));
      NodeView node = new NodeView(member.node(), member.address(), null, answer);
      nodes.put(member.node(), markedIfNotOf(own, node));
    }
    return withMap(idOf(first), List.copyOf(nodes.values()), PATIENCE);
  }

  /**
   * The same for addresses that a user gave.
   *
   * @throws UserMistake if one is not an address, no node answers, or they are of different
   *     clusters
   */
  public static ClusterView require(List<String> addresses) {
    List<NodeProbe.Answer> answers = ClusterAffiliation.askOneCluster(addresses, PATIENCE);
    ClusterView view = of(addresses, answers);
    if (view == null) {
      ConnectionErrors.requireNoRefusal(addresses, answers, ExitCodes.FAILED);
      throw new UserMistake(
          ExitCodes.FAILED,
          "no ApexKV node answers at " + String.join(", ", addresses) + ".",
          "Check that the nodes run, and that these are their addresses.");
    }
    return view;
  }

  /** The same view after asking the serving nodes again. */
  ClusterView refreshed() {
    return new ClusterView(AdminClient.fanOut(nodes, ClusterView::askAgain), map, halts);
  }

  private static NodeView askAgain(NodeView node) {
    ClusterDescription before = node.description();
    if (before == null || !node.isServing()) {
      return node;
    }
    NodeProbe.Answer answer = ofCluster(idOf(before), NodeProbe.ask(node.address(), PATIENCE));
    return new NodeView(node.node(), node.address(), node.process(), answer);
  }

  /** Entries that some node knows to be committed, and this node has not applied. */
  long behind(ClusterDescription node) {
    return node.groups().stream().mapToLong(this::behind).sum();
  }

  /** The same for one replica. */
  long behind(GroupStatus replica) {
    return replica.role() == Role.NO_REPLICA
        ? 0
        : Math.max(0, commitOf(replica.group()) - replica.applied());
  }

  /** The highest commit index that a node reports for a group. */
  long commitOf(long group) {
    return nodes.stream()
        .map(NodeView::description)
        .filter(Objects::nonNull)
        .mapToLong(told -> Health.statusOf(group, told).commit())
        .max()
        .orElse(0);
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
  public KeyspaceSurvey surveyKeyspaces() {
    return new KeyspaceSurvey(
        keyspaces(), keyspaces().isEmpty() ? Map.of() : status(NodeView::isServing).keyspaces());
  }

  /** The same, but a keyspace that is new or loads gets a moment, if all else is well. */
  public KeyspaceSurvey surveyKeyspacesPatiently() {
    long untilNanos = System.nanoTime() + KEYSPACE_PATIENCE.toNanos();
    KeyspaceSurvey survey = surveyKeyspaces();
    while (!survey.isWell() && health().isHealthy() && System.nanoTime() - untilNanos < 0) {
      LockSupport.parkNanos(Reachable.RETRY_TIME.toNanos());
      survey = surveyKeyspaces();
    }
    return survey;
  }

  /** Asks the nodes that answer about their damage, repairs and scrubs. */
  public RepairStatus surveyRepairs() {
    return new RepairStatus(status().repairs());
  }

  /** The source of further reports from the nodes that have answered. */
  ClusterStatus status() {
    return status(node -> node.description() != null);
  }

  ClusterStatus status(Predicate<NodeView> included) {
    return new ClusterStatus(
        nodes.stream()
            .filter(included)
            .collect(Collectors.toMap(NodeView::node, NodeView::address)),
        PATIENCE);
  }

  /** Why a node that is down has halted, if it has. */
  Optional<LastHalt> haltOf(int node) {
    return halts.stream().filter(halt -> halt.node() == node).findAny();
  }

  /** The id of the cluster that a node belongs to. */
  public static String idOf(ClusterDescription description) {
    return new ClusterId(description.clusterHigh(), description.clusterLow()).toString();
  }

  /** The answer, marked if it comes from a node of another cluster. */
  private static NodeProbe.Answer ofCluster(String cluster, NodeProbe.Answer answer) {
    return answer instanceof NodeProbe.Answer.Described(ClusterDescription told)
            && !idOf(told).equals(cluster)
        ? new NodeProbe.Answer.Foreign(told)
        : answer;
  }

  /** That of the first of these nodes that is sure of it; null if none is. */
  private static @Nullable ClusterAffiliation originOf(Collection<NodeView> nodes) {
    for (NodeView node : nodes) {
      if (node.answer() instanceof NodeProbe.Answer.Described(ClusterDescription told)
          && ClusterAffiliation.of(node.address(), told).isSure()) {
        return ClusterAffiliation.of(node.address(), told);
      }
    }
    return null;
  }

  /** The node, marked if it is of another cluster with the same id. */
  private static NodeView markedIfNotOf(@Nullable ClusterAffiliation own, NodeView node) {
    return own != null
            && node.answer() instanceof NodeProbe.Answer.Described(ClusterDescription told)
            && own.differsFrom(ClusterAffiliation.of(node.address(), told))
        ? new NodeView(node.node(), node.address(), null, new NodeProbe.Answer.Foreign(told))
        : node;
  }

  /** The node of a number, or null if the cluster has none. */
  public @Nullable NodeView node(int number) {
    for (NodeView node : nodes) {
      if (node.node() == number) {
        return node;
      }
    }
    return null;
  }

  /** What those nodes that serve said. */
  public List<ClusterDescription> serving() {
    List<ClusterDescription> serving = new ArrayList<>();
    for (NodeView node : nodes) {
      ClusterDescription description = node.description();
      if (description != null && node.isServing()) {
        serving.add(description);
      }
    }
    return serving;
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
    for (NodeView node : nodes) {
      ClusterDescription description = node.description();
      if (description != null) {
        return description.groups().size();
      }
    }
    return 0;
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
    List<ClusterDescription> them = new ArrayList<>();
    for (ClusterDescription one : serving()) {
      if (expected.contains(one.node())) {
        them.add(one);
      }
    }
    return them.size() == expected.size()
        && (!quorums().isMajorityOfAll(expected) || Health.allFollow(quorums(), them));
  }

  /** Groups that a node calls itself the leader of. */
  public static List<Long> ledBy(ClusterDescription description) {
    return description.groups().stream()
        .filter(group -> group.role() == Role.LEADER)
        .map(ClusterDescription.GroupStatus::group)
        .toList();
  }
}
