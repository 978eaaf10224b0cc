package io.apexkv.http;

import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.HistorySurvey;
import io.apexkv.admin.health.KeyspaceState;
import io.apexkv.admin.health.KeyspaceSurvey;
import io.apexkv.admin.health.StatusReport;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceSettings;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code /v1/keyspaces}. Only the state of history keyspaces needs a leader. */
final class KeyspacesEndpoint {

  static final String PATH = "/v1/keyspaces";

  private final ServedNode node;
  private final ClusterSurvey cluster;
  private final BrieflyKept<Optional<NodeKeyspaces>> own;

  KeyspacesEndpoint(ServedNode node, ClusterSurvey cluster) {
    this.node = node;
    this.cluster = cluster;
    own = new BrieflyKept<>(() -> node.admin(node.localAddress()).tryCall(this::ask));
  }

  /** What this node says. Empty if it does not answer. */
  Optional<NodeKeyspaces> own() {
    return own.get();
  }

  void answer(HttpCall call) throws IOException, HttpRefusal {
    call.send(
        200,
        json(cluster.report())
            .orElseThrow(() -> HealthEndpoint.notReady("does not tell its map now")));
  }

  private NodeKeyspaces ask(NodeConnection connection) throws IOException {
    List<Keyspace> keyspaces = connection.map().map().keyspaces().rows();
    return new NodeKeyspaces(node.settings().node(), keyspaces, connection.keyspaces());
  }

  /** Empty if no node has reported its map, which lists the keyspaces. */
  Optional<ObjectNode> json(StatusReport report) {
    if (report.view().level() == ClusterView.UNKNOWN_LEVEL) {
      return Optional.empty();
    }
    KeyspaceSurvey survey = report.keyspaces();
    ObjectNode json = node.identity().put("health", survey.level().word());
    ArrayNode keyspaces = json.putArray("keyspaces");
    keyspaces.addObject().put("name", KeyspaceSettings.DEFAULT_NAME).put("kind", "linearizable");
    survey.states().forEach(state -> describe(keyspaces.addObject(), state));
    HistorySurvey histories = report.histories();
    histories.keyspaces().forEach(state -> keyspaces.addPOJO(state.fields(histories.traffic())));
    ArrayNode nodes = json.putArray("nodes");
    KeyspaceReport here = survey.reports().get(node.settings().node());
    survey.reports().forEach((server, told) -> describe(nodes.addObject(), server, told, here));
    return Optional.of(json);
  }

  private static void describe(ObjectNode json, KeyspaceState quorums) {
    Keyspace keyspace = quorums.keyspace();
    KeyspaceSettings settings = keyspace.settings();
    json.put("name", settings.name())
        .put("kind", "quorum")
        .put("copies", settings.copies())
        .put("read", settings.read())
        .put("write", settings.write())
        .put("sloppy", settings.isSloppy())
        .put("partitionsWithoutQuorum", quorums.partitionsWithoutQuorum());
    ArrayNode nodes = json.putArray("nodes");
    for (var told : quorums.reports().entrySet()) {
      Holding holding = quorums.holding(told.getKey());
      if (holding != null) {
        nodes
            .addObject()
            .put("node", told.getKey())
            .put("keys", holding.keys())
            .put("tombstones", holding.tombstones())
            .put(
                "oldestTombstoneMillis",
                KeyspaceState.oldestTombstoneMillis(told.getValue(), holding))
            .put("hints", holding.hints())
            .put("differingCopies", holding.differing());
      }
    }
  }

  private void describe(
      ObjectNode json, int server, KeyspaceReport report, @Nullable KeyspaceReport here) {
    KeyspaceReport.Counts counts = report.counts();
    json.put("node", server)
        .put("reads", counts.reads())
        .put("writes", counts.writes())
        .put("sloppy", counts.sloppy())
        .put("readRepairs", counts.repairs())
        .put("failed", counts.failed())
        .put("clockAheadMillis", aheadMillis(server, here));
  }

  /** Null if this node does not hear that server. */
  private @Nullable Long aheadMillis(int server, @Nullable KeyspaceReport here) {
    if (server == node.settings().node()) {
      return 0L;
    }
    return Stream.ofNullable(here)
        .flatMap(report -> report.clocks().stream())
        .filter(clock -> clock.server() == server)
        .map(KeyspaceReport.Clock::aheadMillis)
        .findAny()
        .orElse(null);
  }
}
