package io.apexkv.http;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.http.GroupReadiness.Verdict;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceSettings;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** The readiness probe: whether a node should get traffic. Queries it and its groups' leaders. */
final class ReadinessCheck {

  private static final String UNRESPONSIVE = "does not answer on its own port";

  private final ClusterSurvey survey;
  private final KeyspacesEndpoint keyspaces;

  /** Its lock guards the two fields below. */
  private final BrieflyKept<Verdict> verdict = new BrieflyKept<>(this::evaluate);

  private final GroupReadiness groups = new GroupReadiness();

  /** Only the initial load counts. A keyspace created later must not make all nodes unready. */
  private boolean hasLoadedCopies;

  ReadinessCheck(ClusterSurvey survey, KeyspacesEndpoint keyspaces) {
    this.survey = survey;
    this.keyspaces = keyspaces;
  }

  /** Returns the groups that have no leader, if the node is ready. */
  List<Long> requireForDefaultKeyspace() throws HttpRefusal {
    Verdict now = verdict.get();
    if (now.notReadyReason() != null) {
      throw HealthEndpoint.notReady(now.notReadyReason());
    }
    return now.leaderless();
  }

  private Verdict evaluate() {
    Optional<ClusterDescription> before = survey.own();
    Optional<String> reason =
        notServingReason(before).or(this::unloadedCopies).or(this::stalledDisk);
    if (reason.isPresent()) {
      return Verdict.notReady(reason.get());
    }
    List<ClusterDescription> others = survey.of(possibleLeaders(before.orElseThrow()));
    Map<Long, GroupStatus> leaders = GroupReadiness.leaders(others);
    for (GroupStatus group : before.orElseThrow().groups()) {
      if (followsUnreachableLeader(group, leaders) && groups.isBehind(group.group())) {
        Optional<GroupStatus> leader = survey.leaderThroughOwnNode(group);
        if (leader.isEmpty()) {
          break; // each further query could take as long
        }
        leaders.put(group.group(), leader.get());
      }
    }
    Verdict first = compareWith(leaders);
    if (first.notReadyReason() == null) {
      return first;
    }
    LockSupport.parkNanos(ReplicaLag.SECOND_LOOK_NANOS);
    return compareWith(leaders);
  }

  /** The leader may have dialled this node, while this node's DNS is down. */
  private static boolean followsUnreachableLeader(
      GroupStatus group, Map<Long, GroupStatus> leaders) {
    return group.leader() != 0
        && (group.role() == Role.FOLLOWER || group.role() == Role.LEARNER)
        && !leaders.containsKey(group.group());
  }

  private Verdict compareWith(Map<Long, GroupStatus> leaders) {
    return survey
        .ownNow()
        .map(own -> groups.evaluate(System.nanoTime(), own, leaders))
        .orElse(Verdict.notReady(UNRESPONSIVE));
  }

  private static Optional<String> notServingReason(Optional<ClusterDescription> own) {
    if (own.isEmpty()) {
      return Optional.of(UNRESPONSIVE);
    }
    return own.map(ClusterDescription::state)
        .filter(state -> state != ClusterDescription.State.SERVING)
        .map(state -> "is " + HttpCall.label(state));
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
    return survey.ownRepairs().filter(RepairReport::diskHangs).map(_ -> "has a disk that hangs");
  }

  private Optional<String> unloadedCopies() {
    if (hasLoadedCopies) {
      return Optional.empty();
    }
    Optional<NodeKeyspaces> own = keyspaces.own();
    Optional<String> reason = own.isEmpty() ? Optional.of(UNRESPONSIVE) : unloadedCopies(own.get());
    hasLoadedCopies = reason.isEmpty();
    return reason;
  }

  static Optional<String> unloadedCopies(NodeKeyspaces own) {
    return own.keyspaces().stream()
        .filter(keyspace -> keyspace.partitionsHeldBy(own.node()) != 0)
        .filter(keyspace -> own.report().holding(keyspace.id()) == null)
        .map(keyspace -> "has not loaded its copies of the keyspace " + keyspace.name())
        .findFirst();
  }

  /** Checks readiness for a quorum keyspace, which needs no leader. */
  void requireForQuorumKeyspace(String name) throws HttpRefusal {
    Optional<String> reason = notServingReason(survey.own());
    if (reason.isEmpty()) {
      NodeKeyspaces own = keyspaces.own().orElseThrow(() -> HealthEndpoint.notReady(UNRESPONSIVE));
      Keyspace keyspace =
          own.keyspaces().stream()
              .filter(each -> each.name().equals(name))
              .findAny()
              .orElseThrow(HttpRefusal::noSuchKeyspace);
      reason = unloadedCopies(own).or(() -> missingQuorum(own, keyspace));
    }
    if (reason.isPresent()) {
      throw HealthEndpoint.notReady(reason.get());
    }
  }

  /** As with groups, it is enough that some keys can be read or written. */
  static Optional<String> missingQuorum(NodeKeyspaces own, Keyspace keyspace) {
    Set<Integer> reachable = new HashSet<>(Set.of(own.node()));
    own.report().clocks().stream().map(KeyspaceReport.Clock::server).forEach(reachable::add);
    KeyspaceSettings settings = keyspace.settings();
    int needed = Math.min(settings.read(), settings.write());
    for (List<Integer> copies : keyspace.copies()) {
      long usable =
          settings.isSloppy()
              ? reachable.size()
              : copies.stream().filter(reachable::contains).count();
      if (usable >= needed) {
        return Optional.empty();
      }
    }
    return Optional.of("hears too few servers for a quorum of the keyspace " + keyspace.name());
  }
}
