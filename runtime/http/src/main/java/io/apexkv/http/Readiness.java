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

/** Whether a node should get requests. It asks the node, and the leaders of its groups. */
final class Readiness {

  private static final String SILENT = "does not answer on its own port";

  private final ClusterSurvey survey;
  private final KeyspacesEndpoint keyspaces;

  /** Its lock guards the two fields below. */
  private final BrieflyKept<Verdict> verdict = new BrieflyKept<>(this::judge);

  private final GroupReadiness groups = new GroupReadiness();

  /** A node loads its copies once. A keyspace that is made later must not make all nodes wait. */
  private boolean hasLoadedCopies;

  Readiness(ClusterSurvey survey, KeyspacesEndpoint keyspaces) {
    this.survey = survey;
    this.keyspaces = keyspaces;
  }

  /** Returns the groups that have no leader, if the node is ready. */
  List<Long> requireForDefaultKeyspace() throws HttpRefusal {
    Verdict now = verdict.get();
    if (now.obstacle() != null) {
      throw HealthEndpoint.notReady(now.obstacle());
    }
    return now.leaderless();
  }

  private Verdict judge() {
    Optional<ClusterDescription> before = survey.own();
    Optional<String> obstacle =
        stateObstacle(before).or(this::unloadedCopies).or(this::hangingDisk);
    if (obstacle.isPresent()) {
      return Verdict.no(obstacle.get());
    }
    List<ClusterDescription> others = survey.of(possibleLeaders(before.orElseThrow()));
    Map<Long, GroupStatus> leaders = GroupReadiness.leaders(others);
    for (GroupStatus group : before.orElseThrow().groups()) {
      if (isFollowedUnheard(group, leaders) && groups.isBehind(group.group())) {
        Optional<GroupStatus> leader = survey.leaderThroughOwnNode(group);
        if (leader.isEmpty()) {
          break; // each further one could take as long
        }
        leaders.put(group.group(), leader.get());
      }
    }
    Verdict first = compareWith(leaders);
    if (first.obstacle() == null) {
      return first;
    }
    LockSupport.parkNanos(ReplicaLag.SECOND_LOOK_NANOS);
    return compareWith(leaders);
  }

  /** The leader may have connected to this node, whose name server is down. */
  private static boolean isFollowedUnheard(GroupStatus group, Map<Long, GroupStatus> leaders) {
    return group.leader() != 0
        && (group.role() == Role.FOLLOWER || group.role() == Role.LEARNER)
        && !leaders.containsKey(group.group());
  }

  private Verdict compareWith(Map<Long, GroupStatus> leaders) {
    return survey
        .ownNow()
        .map(own -> groups.judge(System.nanoTime(), own, leaders))
        .orElse(Verdict.no(SILENT));
  }

  private static Optional<String> stateObstacle(Optional<ClusterDescription> own) {
    if (own.isEmpty()) {
      return Optional.of(SILENT);
    }
    return own.map(ClusterDescription::state)
        .filter(state -> state != ClusterDescription.State.SERVING)
        .map(state -> "is " + HttpCall.label(state));
  }

  /** Not all servers if it can be helped: one that hangs would delay each check. */
  private static List<ClusterDescription.Member> possibleLeaders(ClusterDescription own) {
    Set<Integer> leaders =
        own.groups().stream().map(GroupStatus::leader).collect(Collectors.toSet());
    boolean asksAll = leaders.contains(0) && leaders.size() > 1;
    return own.members().stream()
        .filter(member -> member.node() != own.node())
        .filter(member -> asksAll || leaders.contains(member.node()))
        .toList();
  }

  /** Its replicas still apply what the others commit, so they do not seem to lag. */
  private Optional<String> hangingDisk() {
    return survey.ownRepairs().filter(RepairReport::diskHangs).map(_ -> "has a disk that hangs");
  }

  private Optional<String> unloadedCopies() {
    if (hasLoadedCopies) {
      return Optional.empty();
    }
    Optional<NodeKeyspaces> own = keyspaces.own();
    Optional<String> obstacle = own.isEmpty() ? Optional.of(SILENT) : unloadedCopies(own.get());
    hasLoadedCopies = obstacle.isEmpty();
    return obstacle;
  }

  static Optional<String> unloadedCopies(NodeKeyspaces own) {
    return own.keyspaces().stream()
        .filter(keyspace -> keyspace.partitionsHeldBy(own.node()) != 0)
        .filter(keyspace -> own.report().holding(keyspace.id()) == null)
        .map(keyspace -> "has not loaded its copies of the keyspace " + keyspace.name())
        .findFirst();
  }

  /** This needs no leader. */
  void requireForQuorumKeyspace(String name) throws HttpRefusal {
    Optional<String> obstacle = stateObstacle(survey.own());
    if (obstacle.isEmpty()) {
      NodeKeyspaces own = keyspaces.own().orElseThrow(() -> HealthEndpoint.notReady(SILENT));
      Keyspace keyspace =
          own.keyspaces().stream()
              .filter(each -> each.name().equals(name))
              .findAny()
              .orElseThrow(HttpRefusal::noSuchKeyspace);
      obstacle = unloadedCopies(own).or(() -> missingQuorum(own, keyspace));
    }
    if (obstacle.isPresent()) {
      throw HealthEndpoint.notReady(obstacle.get());
    }
  }

  /** As with groups, it is enough that some keys can be read or written. */
  static Optional<String> missingQuorum(NodeKeyspaces own, Keyspace keyspace) {
    Set<Integer> heard = new HashSet<>(Set.of(own.node()));
    own.report().clocks().stream().map(KeyspaceReport.Clock::server).forEach(heard::add);
    KeyspaceSettings settings = keyspace.settings();
    int needed = Math.min(settings.read(), settings.write());
    for (List<Integer> copies : keyspace.copies()) {
      long usable =
          settings.isSloppy() ? heard.size() : copies.stream().filter(heard::contains).count();
      if (usable >= needed) {
        return Optional.empty();
      }
    }
    return Optional.of("hears too few servers for a quorum of the keyspace " + keyspace.name());
  }
}
