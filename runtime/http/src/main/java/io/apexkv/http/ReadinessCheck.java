package io.apexkv.http;

import io.apexkv.admin.health.GroupReadiness.Verdict;
import io.apexkv.admin.health.NodeReadiness;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceSettings;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The readiness probe: whether a node should get traffic. */
final class ReadinessCheck {

  private final ClusterSurvey survey;
  private final KeyspacesEndpoint keyspaces;

  private final BrieflyKept<Verdict> verdict;

  ReadinessCheck(ServedNode node, ClusterSurvey survey, KeyspacesEndpoint keyspaces) {
    verdict = new BrieflyKept<>(new NodeReadiness(node.settings(), survey::of)::evaluate);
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

  static Optional<String> unloadedCopies(NodeKeyspaces own) {
    return NodeReadiness.unloadedCopies(own.node(), own.keyspaces(), own.report());
  }

  /** Checks readiness for a quorum keyspace, which needs no leader. */
  void requireForQuorumKeyspace(String name) throws HttpRefusal {
    Optional<String> reason = NodeReadiness.notServingReason(survey.own());
    if (reason.isEmpty()) {
      NodeKeyspaces own =
          keyspaces.own().orElseThrow(() -> HealthEndpoint.notReady(NodeReadiness.UNRESPONSIVE));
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
