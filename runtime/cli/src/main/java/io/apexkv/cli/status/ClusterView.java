package io.apexkv.cli.status;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.ClusterAffiliation;
import io.apexkv.admin.ClusterDiscovery;
import io.apexkv.admin.ClusterStatus;
import io.apexkv.admin.NodeInfo;
import io.apexkv.admin.NodeProbe;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.LastHalt;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.NodeProcess;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.console.text.Amounts;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.server.disk.DirectoryLock;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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
    List<LastHalt> halts,
    int level,
    List<Integer> outdated) {

  /** The level of a view in which no node has reported a map. */
  public static final int UNKNOWN_LEVEL = -1;

  /** How long a node may take to answer before it counts as silent. */
  public static final Duration PATIENCE = Duration.ofMillis(800);

  /** The response timeout for callers that poll. */
  public static final Duration IMPATIENCE = Duration.ofMillis(250);

  private static final Duration KEYSPACE_PATIENCE = Duration.ofSeconds(2);

  public ClusterView {
    nodes = List.copyOf(nodes);
    halts = List.copyOf(halts);
    outdated = List.copyOf(outdated);
  }

  /** The view of a cluster whose level is unknown. */
  public ClusterView(List<NodeView> nodes, @Nullable ClusterMap map, List<LastHalt> halts) {
    this(nodes, map, halts, UNKNOWN_LEVEL, List.of());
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

  /** Looks at a local cluster, with a given response timeout. */
  public static ClusterView of(ClusterFiles files, LocalCluster cluster, Duration patience)
      throws IOException {
    Map<Integer, NodeProcess> processes = new TreeMap<>();
    Map<Integer, String> running = new TreeMap<>();
    Map<Integer, String> all = new TreeMap<>();
    for (int node : cluster.ids()) {
      all.put(node, cluster.address(node));
      NodeProcess process = files.pid(node).living();
      if (process != null) {
        processes.put(node, process);
        running.put(node, cluster.address(node));
      }
    }
    // Our own processes come first, because they define the cluster's identity.
    ClusterView view =
        of(new ClusterDiscovery(patience).expecting(cluster.id()).ask(running).ask(all), processes);
    if (processes.isEmpty()) {
      view.requireNoOriginal(files, cluster);
    }
    cluster.ids().stream().filter(view.quorums()::isOut).forEach(files::noteOut);
    List<LastHalt> halts =
        view.nodes.stream()
            .filter(node -> node.condition() == NodeView.Condition.DOWN)
            .flatMap(node -> LastHalt.of(files, node.node()).stream())
            .toList();
    return new ClusterView(view.nodes, view.map, halts, view.level, view.outdated);
  }

  /** A copy of a local cluster has the ports and the identity of its original. */
  private void requireNoOriginal(ClusterFiles files, LocalCluster cluster) {
    List<NodeView> answering =
        nodes.stream()
            .filter(node -> node.description() != null && cluster.ids().contains(node.node()))
            .toList();
    if (!answering.isEmpty()
        && answering.stream().noneMatch(node -> DirectoryLock.isHeld(files.data(node.node())))) {
      throw new UserMistake(
          "'%s' is a copy of the cluster that is running at %s."
              .formatted(ClusterFiles.shown(files.root()), answering.getFirst().address()),
          "To use the copy, stop the original first. For a separate cluster with the same data,"
              + " use 'apex backup' and 'apex restore'.");
    }
  }

  /** Adds the other servers of the map, and leaves out nodes that are gone. */
  private static ClusterView of(ClusterDiscovery found, Map<Integer, NodeProcess> processes) {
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

  /**
   * Looks at the cluster at addresses that a user gave.
   *
   * @throws UserMistake if one is not an address, no node answers, or they are of different
   *     clusters
   */
  public static ClusterView require(List<String> addresses) {
    List<NodeProbe.Answer> answers = ClusterAffiliation.askOneCluster(addresses, PATIENCE);
    ClusterView view = of(Reachable.answering(addresses, answers));
    if (view == null) {
      ConnectionErrors.requireNoRefusal(addresses, answers, ExitCodes.FAILED);
      throw new UserMistake(
          ExitCodes.FAILED,
          "no ApexKV node answers at " + String.join(", ", addresses) + ".",
          "Check that the nodes run, and that these are their addresses.");
    }
    return view;
  }

  /** Returns this view with new answers from the serving nodes. */
  ClusterView refreshed() {
    return new ClusterView(
        AdminClient.fanOut(nodes, ClusterView::askAgain), map, halts, level, outdated);
  }

  private static NodeView askAgain(NodeView node) {
    ClusterDescription before = node.description();
    if (before == null || !node.isServing()) {
      return node;
    }
    NodeProbe.Answer answer =
        new ClusterDiscovery(PATIENCE)
            .expecting(ClusterAffiliation.idOf(before))
            .ask(Map.of(node.node(), node.address()))
            .nodes()
            .getFirst()
            .answer();
    return new NodeView(node.node(), node.address(), node.process(), answer);
  }

  /** Entries that some node knows to be committed, and this node has not applied. */
  long behind(ClusterDescription node) {
    return node.groups().stream().mapToLong(this::behind).sum();
  }

  /** The committed entries that one replica has not applied. */
  long behind(GroupStatus replica) {
    return replica.role() == Role.NO_REPLICA
        ? 0
        : Math.max(0, commitOf(replica.group()) - replica.applied());
  }

  /** The highest commit index that a node reports for a group. */
  long commitOf(long group) {
    return replicas(group).mapToLong(GroupStatus::commit).max().orElse(0);
  }

  /** A group's status on each node that has answered. */
  Stream<GroupStatus> replicas(long group) {
    return descriptions()
        .filter(node -> group <= node.groups().size())
        .map(node -> Health.statusOf(group, node));
  }

  Stream<ClusterDescription> descriptions() {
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
  public KeyspaceSurvey surveyKeyspaces() {
    return new KeyspaceSurvey(
        keyspaces(),
        keyspaces().isEmpty() ? Map.of() : status(NodeView::isServing, PATIENCE).keyspaces());
  }

  /** Surveys the quorum keyspaces. In a healthy cluster, waits briefly for those that load. */
  public KeyspaceSurvey surveyKeyspacesPatiently() {
    Deadline deadline = Deadline.after(KEYSPACE_PATIENCE);
    KeyspaceSurvey survey = surveyKeyspaces();
    while (!survey.isWell() && health().isHealthy() && deadline.pause(Reachable.RETRY_TIME)) {
      survey = surveyKeyspaces();
    }
    return survey;
  }

  /** Asks the nodes that answer about their damage, repairs and scrubs. */
  public RepairStatus surveyRepairs() {
    return new RepairStatus(status(PATIENCE).repairs());
  }

  /** The source of further reports from the nodes that have answered. */
  ClusterStatus status(Duration timeout) {
    return status(node -> node.description() != null, timeout);
  }

  ClusterStatus status(Predicate<NodeView> included, Duration timeout) {
    return new ClusterStatus(
        nodes.stream()
            .filter(included)
            .collect(Collectors.toMap(NodeView::node, NodeView::address)),
        timeout);
  }

  /** Why a node that is down has halted, if it has. */
  Optional<LastHalt> haltOf(int node) {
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
                AdminClient.of(node.address(), KEYSPACE_PATIENCE)
                    .tryInfo()
                    .orElse(NodeInfo.UNKNOWN));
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
    return descriptions().findFirst().map(node -> node.groups().size()).orElse(0);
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

  /** Groups that a node calls itself the leader of. */
  public static List<Long> ledBy(ClusterDescription description) {
    return description.groups().stream()
        .filter(group -> group.role() == Role.LEADER)
        .map(ClusterDescription.GroupStatus::group)
        .toList();
  }
}
