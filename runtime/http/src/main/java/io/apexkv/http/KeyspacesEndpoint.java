package io.apexkv.http;

import io.apexkv.admin.NodeConnection;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.server.meter.HistoryTraffic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code /v1/keyspaces}. Only the state of history keyspaces needs a leader. */
final class KeyspacesEndpoint {

  static final String PATH = "/v1/keyspaces";

  private final ServedNode node;
  private final ClusterSurvey cluster;
  private final BrieflyKept<Optional<NodeKeyspaces>> own;
  private final BrieflyKept<Optional<ObjectNode>> all;

  /** Its lock guards {@link #lastHistories}. */
  private final BrieflyKept<List<HistoryState>> histories = new BrieflyKept<>(this::askHistories);

  private List<HistoryState> lastHistories = List.of();

  KeyspacesEndpoint(ServedNode node, ClusterSurvey cluster) {
    this.node = node;
    this.cluster = cluster;
    own = new BrieflyKept<>(() -> node.admin(node.localAddress()).tryCall(this::ask));
    all = new BrieflyKept<>(() -> own().map(this::askAll));
  }

  /** What this node says. Empty if it does not answer. */
  Optional<NodeKeyspaces> own() {
    return own.get();
  }

  /** What all nodes say. Empty if this one does not answer. The caller must not change it. */
  Optional<ObjectNode> all() {
    return all.get();
  }

  /** The history keyspaces. Without a leader: the last known ones, without their states. */
  List<HistoryState> histories() {
    return histories.get();
  }

  private List<HistoryState> askHistories() {
    Optional<List<HistoryState>> answer = cluster.histories();
    answer.ifPresent(states -> lastHistories = states);
    return answer.orElseGet(
        () ->
            lastHistories.stream()
                .map(last -> new HistoryState(last.keyspace(), Optional.empty()))
                .toList());
  }

  void answer(HttpCall call) throws IOException, HttpRefusal {
    call.send(200, all().orElseThrow(() -> HealthEndpoint.notReady("does not tell its map now")));
  }

  private NodeKeyspaces ask(NodeConnection connection) throws IOException {
    List<Keyspace> keyspaces = connection.map().map().keyspaces().rows();
    return new NodeKeyspaces(node.settings().node(), keyspaces, connection.keyspaces());
  }

  private ObjectNode askAll(NodeKeyspaces here) {
    Map<Integer, KeyspaceReport> reports = new TreeMap<>();
    if (!here.keyspaces().isEmpty()) {
      reports.put(here.node(), here.report());
      reports.putAll(cluster.peers().keyspaces());
    }
    List<NodeKeyspaces> states = new ArrayList<>();
    reports.forEach((id, report) -> states.add(new NodeKeyspaces(id, here.keyspaces(), report)));
    var quorums = here.keyspaces().stream().map(one -> new KeyspaceQuorums(one, reports)).toList();

    ObjectNode json = node.identity().put("health", health(quorums, new ClockSkew(reports)));
    ArrayNode keyspaces = json.putArray("keyspaces");
    keyspaces.addObject().put("name", KeyspaceSettings.DEFAULT_NAME).put("kind", "linearizable");
    quorums.forEach(one -> describe(keyspaces.addObject(), one, states));
    List<HistoryState> withHistory = histories();
    if (!withHistory.isEmpty()) {
      List<HistoryTraffic> traffic = new ArrayList<>(node.meters().historyTraffic());
      traffic.addAll(cluster.peers().historyTraffic());
      withHistory.forEach(state -> keyspaces.addPOJO(state.fields(traffic)));
    }
    ArrayNode nodes = json.putArray("nodes");
    states.forEach(state -> describe(nodes.addObject(), state, here));
    return json;
  }

  /** Of the quorum keyspaces alone, in the words of {@code apex status}. */
  private static String health(List<KeyspaceQuorums> quorums, ClockSkew clocks) {
    if (clocks.stampsAhead().isPresent()
        || quorums.stream().anyMatch(one -> one.partitionsWithoutQuorum() > 0)) {
      return "unavailable";
    }
    return quorums.stream().allMatch(KeyspaceQuorums::isHealthy) ? "healthy" : "degraded";
  }

  private static void describe(
      ObjectNode json, KeyspaceQuorums quorums, List<NodeKeyspaces> states) {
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
    for (NodeKeyspaces state : states) {
      Holding holding = state.report().holding(keyspace.id());
      if (holding != null) {
        nodes
            .addObject()
            .put("node", state.node())
            .put("keys", holding.keys())
            .put("tombstones", holding.tombstones())
            .put("oldestTombstoneMillis", state.oldestTombstoneMillis(holding))
            .put("hints", holding.hints())
            .put("differingCopies", holding.differing());
      }
    }
  }

  private static void describe(ObjectNode json, NodeKeyspaces state, NodeKeyspaces here) {
    KeyspaceReport.Counts counts = state.report().counts();
    json.put("node", state.node())
        .put("reads", counts.reads())
        .put("writes", counts.writes())
        .put("sloppy", counts.sloppy())
        .put("readRepairs", counts.repairs())
        .put("failed", counts.failed())
        .put("clockAheadMillis", aheadMillis(state.node(), here));
  }

  /** Null if this node does not hear that server. */
  private static @Nullable Long aheadMillis(int server, NodeKeyspaces here) {
    if (server == here.node()) {
      return 0L;
    }
    return here.report().clocks().stream()
        .filter(clock -> clock.server() == server)
        .map(KeyspaceReport.Clock::aheadMillis)
        .findAny()
        .orElse(null);
  }
}
