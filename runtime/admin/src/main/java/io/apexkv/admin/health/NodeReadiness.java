package io.apexkv.admin.health;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.health.GroupReadiness.Verdict;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.client.core.ToldIdentity;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.server.node.NodeSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** Whether the node of this process is ready. Queries it and its groups' leaders. Thread-safe. */
public final class NodeReadiness {

  public static final String UNRESPONSIVE = "does not answer on its own port";

  /** Below a second, which is how long health checks usually wait. */
  public static final Duration TIMEOUT = Duration.ofMillis(700);

  /** Fetches the descriptions of the servers that answer. */
  public interface Survey {
    List<ClusterDescription> of(List<ClusterDescription.Member> servers);
  }

  private final int node;
  private final AdminClient local;
  private final Survey survey;
  private final GroupReadiness groups = new GroupReadiness();

  /** Only the start counts. A later keyspace or a later move must not make nodes unready. */
  private boolean hasStarted;

  /** Opens new connections for each evaluation. */
  public NodeReadiness(NodeSettings settings) {
    this(settings, servers -> describe(NodeDialer.of(settings.tls()), servers));
  }

  public NodeReadiness(NodeSettings settings, Survey survey) {
    node = settings.node();
    local = new AdminClient(NodeDialer.of(settings.tls()), settings.localAddress(), TIMEOUT);
    this.survey = survey;
  }

  private static List<ClusterDescription> describe(
      NodeDialer dialer, List<ClusterDescription.Member> servers) {
    return servers.stream()
        .map(server -> new AdminClient(dialer, server.address(), TIMEOUT))
        .flatMap(server -> server.tryCall(NodeConnection::describe).stream())
        .toList();
  }

  public synchronized Verdict evaluate() {
    Optional<ClusterDescription> before = own();
    Optional<String> reason =
        notServingReason(before)
            .or(() -> unfinishedStart(before.orElseThrow()))
            .or(this::stalledDisk);
    if (reason.isPresent()) {
      return Verdict.notReady(reason.get());
    }
    ClusterDescription own = before.orElseThrow();
    Map<Long, GroupStatus> leaders =
        GroupReadiness.leaders(
            survey.of(possibleLeaders(own)).stream()
                .filter(other -> !ToldIdentity.of(own).excludes(ToldIdentity.of(other)))
                .toList());
    for (GroupStatus group : own.groups()) {
      if (followsUnreachableLeader(group, leaders) && groups.isBehind(group.group())) {
        Optional<GroupStatus> leader = leaderThroughOwnNode(group);
        if (leader.isEmpty()) {
          break; // each further query could take as long
        }
        leaders.put(group.group(), leader.get());
      }
    }
    Verdict first = compareWith(leaders);
    if (first.notReadyReason() == null || leaders.isEmpty()) {
      return first;
    }
    LockSupport.parkNanos(ReplicaLag.SECOND_LOOK_NANOS);
    return compareWith(leaders);
  }

  /** The node's description; empty if it does not answer. */
  public Optional<ClusterDescription> own() {
    return survey.of(List.of(new ClusterDescription.Member(node, local.address()))).stream()
        .findAny();
  }

  /** The leader may have dialled this node, while this node's DNS is down. */
  private static boolean followsUnreachableLeader(
      GroupStatus group, Map<Long, GroupStatus> leaders) {
    return group.leader() != 0
        && (group.role() == Role.FOLLOWER || group.role() == Role.LEARNER)
        && !leaders.containsKey(group.group());
  }

  /** How far the leader of a replica has committed, asked over the connection between servers. */
  private Optional<GroupStatus> leaderThroughOwnNode(GroupStatus replica) {
    try (NodeConnection own = local.connect()) {
      NodeConnection.AnswerFrame answer = own.ask(ClientCommand.READ_INDEX, replica.group());
      if (answer.code() != ClientAnswer.INDEX) {
        return Optional.empty();
      }
      long index = answer.payload().getLong(0);
      return Optional.of(
          new GroupStatus(
              replica.group(),
              ClusterDescription.Role.LEADER,
              replica.leader(),
              replica.term(),
              index,
              index,
              index,
              false,
              false,
              false));
    } catch (IOException silent) {
      return Optional.empty();
    }
  }

  private Verdict compareWith(Map<Long, GroupStatus> leaders) {
    return own()
        .map(own -> groups.evaluate(System.nanoTime(), own, leaders))
        .orElse(Verdict.notReady(UNRESPONSIVE));
  }

  public static Optional<String> notServingReason(Optional<ClusterDescription> own) {
    if (own.isEmpty()) {
      return Optional.of(UNRESPONSIVE);
    }
    return own.map(ClusterDescription::state)
        .filter(state -> state != ClusterDescription.State.SERVING)
        .map(state -> "is " + state.name().toLowerCase(Locale.ROOT));
  }

  /** Avoids querying all servers if possible: one hung server would delay each check. */
  private static List<ClusterDescription.Member> possibleLeaders(ClusterDescription own) {
    Set<Integer> leaders =
        own.groups().stream().map(GroupStatus::leader).collect(Collectors.toSet());
    boolean asksAll = leaders.contains(0) && leaders.size() > 1;
    return own.members().stream()
        .filter(member -> member.node() != own.node())
        .filter(member -> asksAll || leaders.contains(member.node()))
        .toList();
  }

  /** With a stalled disk, replicas still apply what others commit, so they do not seem to lag. */
  private Optional<String> stalledDisk() {
    return local
        .tryCall(NodeConnection::repairs)
        .filter(RepairReport::diskHangs)
        .map(_ -> "has a disk that hangs");
  }

  private Optional<String> unfinishedStart(ClusterDescription own) {
    if (hasStarted) {
      return Optional.empty();
    }
    try (NodeConnection connection = local.connect()) {
      MapReport report = connection.map();
      Optional<String> reason =
          unloadedCopies(node, report.map().keyspaces().rows(), connection.keyspaces())
              .or(() -> Shortage.isDiskFull(own) ? Optional.empty() : missingVote(own, report));
      hasStarted = reason.isEmpty() && report.mapLeader() != 0;
      return reason;
    } catch (IOException silent) {
      return Optional.of(UNRESPONSIVE);
    }
  }

  /** Prefers the view of the map's leader, which plans the votes. */
  private Optional<String> missingVote(ClusterDescription own, MapReport report) {
    MapReport newest =
        Optional.ofNullable(report.mapLeader() == node ? null : own.addressOf(report.mapLeader()))
            .flatMap(
                at -> new AdminClient(local.dialer(), at, TIMEOUT).tryCall(NodeConnection::map))
            .filter(leader -> leader.map().incarnation() == report.map().incarnation())
            .filter(leader -> leader.version() >= report.version())
            .orElse(report);
    return new VoteReadiness(node, own.bootCounter() <= 1, newest).missingVote();
  }

  public static Optional<String> unloadedCopies(
      int node, List<Keyspace> keyspaces, KeyspaceReport report) {
    return keyspaces.stream()
        .filter(keyspace -> keyspace.partitionsHeldBy(node) != 0)
        .filter(keyspace -> report.holding(keyspace.id()) == null)
        .map(keyspace -> "has not loaded its copies of the keyspace " + keyspace.name())
        .findFirst();
  }
}
