package io.apexkv.http;

import io.apexkv.admin.ClusterDiscovery;
import io.apexkv.admin.ClusterDiscovery.Probed;
import io.apexkv.admin.NodeProbe.Answer;
import io.apexkv.admin.WithheldServers;
import io.apexkv.admin.health.ClusterLag;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.HistoryState;
import io.apexkv.admin.health.NodeReadiness;
import io.apexkv.admin.health.NodeView;
import io.apexkv.admin.health.ReplicaLag;
import io.apexkv.admin.health.Shortage;
import io.apexkv.admin.health.StatusReport;
import io.apexkv.client.ApexClient;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.wire.RevisionKeys;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Caches this node's view of the cluster for the HTTP endpoints, and renders {@code /v1/cluster}.
 */
final class ClusterSurvey {

  static final Duration PATIENCE = NodeReadiness.TIMEOUT;

  private final ServedNode node;

  /** Not the client for keys: descriptions must not wait behind large values. */
  private final OnFirstUse<ApexClient> client;

  private final BrieflyKept<Optional<ClusterDescription>> own;
  private final BrieflyKept<ClusterLag.Watched> sample = new BrieflyKept<>(this::watch);
  private final BrieflyKept<StatusReport> report = new BrieflyKept<>(this::gather);
  private final BrieflyKept<List<HistoryState>> histories = new BrieflyKept<>(this::askHistories);

  /** Guarded by the lock of {@link #sample}. */
  private final ClusterLag lag = new ClusterLag();

  /** Guarded by the lock of {@link #histories}. */
  private List<HistoryState> lastHistories = List.of();

  ClusterSurvey(ServedNode node) {
    this.node = node;
    client =
        new OnFirstUse<>(() -> node.dialer().client(node.localAddress()).timeout(PATIENCE).build());
    own = new BrieflyKept<>(this::ownNow);
  }

  /** What this node says. Empty if it does not answer. */
  Optional<ClusterDescription> own() {
    return own.get();
  }

  /** The same, and not from a moment ago. */
  private Optional<ClusterDescription> ownNow() {
    return describeAll(List.of(new Member(node.settings().node(), node.localAddress()))).stream()
        .findAny();
  }

  /** What these servers say, without those that do not answer. */
  List<ClusterDescription> of(List<ClusterDescription.Member> servers) {
    return describeAll(servers.stream().map(one -> new Member(one.node(), one.address())).toList());
  }

  /** The history keyspaces. Without a leader: the last known ones, without their states. */
  List<HistoryState> histories() {
    return histories.get();
  }

  private List<HistoryState> askHistories() {
    boolean hasLeader =
        own().stream()
            .flatMap(told -> told.groups().stream())
            .anyMatch(group -> group.group() == RevisionKeys.GROUP && group.leader() != 0);
    List<HistoryState> stale =
        lastHistories.stream()
            .map(last -> new HistoryState(last.keyspace(), Optional.empty()))
            .toList();
    lastHistories = hasLeader ? HistoryState.askAll(client.get()).orElse(stale) : stale;
    return lastHistories;
  }

  /** The servers in this node's map. If it does not answer, those that it was started with. */
  List<Member> members() {
    return own()
        .map(
            told ->
                told.members().stream().map(one -> new Member(one.node(), one.address())).toList())
        .orElse(node.settings().members());
  }

  StatusReport report() {
    return report.get();
  }

  private StatusReport gather() {
    ClusterLag.Watched sampled = sample.get();
    return StatusReport.gather(
        sampled, sampled.view().surveyKeyspaces(node::admin), histories(), node::admin);
  }

  /** It does not dial {@link WithheldServers}. */
  private ClusterLag.Watched watch() {
    List<Member> members = members();
    Collection<String> allowed = node.addresses(members).values();
    Function<String, Probed> probe =
        address ->
            allowed.contains(address)
                ? ClusterDiscovery.probe(node.admin(address))
                : new Probed(0, address, new Answer.Refused(), null);
    return lag.watch(
        ClusterView.of(discover(members, probe), Map.of()),
        view -> view.refreshed(node::admin),
        Duration.ofNanos(ReplicaLag.SECOND_LOOK_NANOS));
  }

  private ClusterDiscovery discover(List<Member> members, Function<String, Probed> probe) {
    return new ClusterDiscovery(probe)
        .expecting(node.cluster().toString())
        .ask(node.addresses(members));
  }

  /** Health checks are frequent, so this probe keeps its connections open. */
  private Probed probe(String address) {
    Answer answer =
        client
            .get()
            .describeAsync(address)
            .<Answer>thenApply(Answer.Described::new)
            .exceptionally(failure -> new Answer.Silent(failure.toString()))
            .join();
    return new Probed(0, address, answer, null);
  }

  ObjectNode cluster() {
    return node.identity().set("nodes", nodes(sample.get()));
  }

  ArrayNode nodes(ClusterLag.Watched sampled) {
    ArrayNode nodes = HttpCall.JSON.createArrayNode();
    for (NodeView each : sampled.view().nodes()) {
      boolean isOwn = each.node() == node.settings().node() && !each.innerAddress().isEmpty();
      String address = isOwn ? each.innerAddress() : each.address();
      ObjectNode one = nodes.addObject().put("node", each.node()).put("address", address);
      ClusterDescription told = each.description();
      if (told == null) {
        one.put("state", "unreachable");
      } else {
        describe(one, told, sampled);
      }
    }
    return nodes;
  }

  private List<ClusterDescription> describeAll(List<Member> members) {
    return discover(members, this::probe).descriptions();
  }

  private static void describe(
      ObjectNode json, ClusterDescription told, ClusterLag.Watched sampled) {
    json.put("state", HttpCall.label(told.state()))
        .put("durability", HttpCall.label(told.durability()))
        .put("bootCounter", told.bootCounter())
        .put("upMillis", TimeUnit.NANOSECONDS.toMillis(told.upNanos()))
        .put("logBytes", told.logBytes())
        .put("logBudgetBytes", told.logBudgetBytes())
        .put("diskFull", Shortage.isDiskFull(told))
        .put("behind", sampled.view().behind(told))
        .put("lagging", sampled.lagging().contains(told.node()))
        .put("reads", told.metrics().gets())
        .put("writes", told.metrics().puts());
    ArrayNode groups = json.putArray("groups");
    for (GroupStatus group : told.groups()) {
      groups
          .addObject()
          .put("group", group.group())
          .put("role", HttpCall.label(group.role()))
          .put("leader", group.leader())
          .put("term", group.term())
          .put("commit", group.commit())
          .put("applied", group.applied())
          .put("memoryFull", group.refusing());
    }
  }

  void close() {
    client.ifMade(ApexClient::close);
  }
}
