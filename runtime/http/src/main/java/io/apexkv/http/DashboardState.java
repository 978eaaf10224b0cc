package io.apexkv.http;

import io.apexkv.client.core.Address;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.ring.Ring;
import io.apexkv.server.meter.AnswerKind;
import io.apexkv.server.meter.DurationCounts;
import io.apexkv.server.meter.RequestKind;
import io.apexkv.server.tls.CertificateExpiry;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What the dashboard shows. Latencies and messages are not in a node's description, so this node
 * asks the others for them by HTTP. It assumes that they have the same {@link HttpPort}.
 */
final class DashboardState {

  static final String NODE_PATH = "/dashboard/node";

  private static final Duration PATIENCE = Duration.ofMillis(700);

  private final HttpSettings settings;
  private final ServedNode node;
  private final ClusterSurvey survey;
  private final KeyspacesEndpoint keyspaces;
  private final BrieflyKept<JsonNode> all;

  DashboardState(
      HttpSettings settings, ServedNode node, ClusterSurvey survey, KeyspacesEndpoint keyspaces) {
    this.settings = settings;
    this.node = node;
    this.survey = survey;
    this.keyspaces = keyspaces;
    this.all = new BrieflyKept<>(this::collect);
  }

  JsonNode ofCluster() {
    return all.get();
  }

  ObjectNode ofNode() {
    ObjectNode json = node.identity();
    json.putPOJO("reads", served(RequestKind.GET, RequestKind.SCAN, RequestKind.HISTORY_READ));
    json.putPOJO(
        "writes",
        served(
            RequestKind.PUT,
            RequestKind.DEL,
            RequestKind.CAS,
            RequestKind.TXN,
            RequestKind.HISTORY_WRITE));
    json.put("clients", node.meters().clients());
    json.put("memoryBytes", node.meters().memoryBytes());
    json.put("memoryBudgetBytes", node.settings().memoryBytes());
    addExpiring(json.putArray("certificates"));
    ArrayNode messages = json.putArray("messages");
    for (ServedNode.Said said : node.messages().get()) {
      messages
          .addObject()
          .put("time", said.epochMillis())
          .put("level", said.level())
          .put("text", said.text());
    }
    return json;
  }

  private void addExpiring(ArrayNode json) {
    Instant now = Instant.now();
    for (CertificateExpiry each : node.certificates()) {
      if (each.needsRenewal(now)) {
        json.addObject()
            .put("description", each.kind().description())
            .put("subject", each.subject())
            .put("endpoint", each.endpoint())
            .put("notAfter", each.notAfter().toString())
            .put("expired", each.isExpired(now))
            .put("locksOutAllClients", each.locksOutAllClients(now));
      }
    }
  }

  /** Without redirects and errors, which would make a failing cluster look fast. */
  private long[] served(RequestKind... commands) {
    long[] sum = new long[DurationCounts.BUCKETS];
    for (RequestKind command : commands) {
      for (AnswerKind outcome : AnswerKind.values()) {
        if (outcome.isServed()) {
          long[] counts = node.meters().requests().of(command, outcome).counts();
          Arrays.setAll(sum, bucket -> sum[bucket] + counts[bucket]);
        }
      }
    }
    return sum;
  }

  private JsonNode collect() {
    var asked =
        survey.members().stream()
            .map(
                member ->
                    CompletableFuture.supplyAsync(() -> ask(member), Thread::startVirtualThread))
            .toList();
    var quorum = CompletableFuture.supplyAsync(keyspaces::all, Thread::startVirtualThread);
    ObjectNode json = node.identity().put("admin", settings.admin());
    JsonNode nodes = survey.cluster().get("nodes");
    json.set("nodes", nodes);
    json.putPOJO("clockwise", clockwise(nodes));
    json.putPOJO(
        "boundsSeconds", Arrays.copyOf(DurationCounts.boundsSeconds(), DurationCounts.BUCKETS - 1));
    ArrayNode details = json.putArray("details");
    asked.forEach(answer -> answer.join().ifPresent(details::add));
    quorum.join().ifPresent(told -> json.set("quorum", told));
    json.putArray("repairs").addAll(repairs(nodes));
    return json;
  }

  /** Asked last, so that the connections are not counted, and only of nodes that have answered. */
  private List<ObjectNode> repairs(JsonNode nodes) {
    var asked =
        nodes
            .valueStream()
            .filter(one -> one.has("groups"))
            .map(one -> new Member(one.path("node").asInt(), one.path("address").asString()))
            .toList();
    return NodeRepairs.forDashboard(node, asked);
  }

  /** The groups in their order on the ring. */
  private static List<Long> clockwise(JsonNode nodes) {
    return nodes.findValues("group").stream()
        .map(JsonNode::asLong)
        .distinct()
        .sorted(Comparator.comparingLong(Ring::position))
        .toList();
  }

  private Optional<ObjectNode> ask(Member member) {
    if (member.node() == node.settings().node()) {
      return Optional.of(ofNode());
    }
    if (settings
        .port()
        .obstacle(Address.parse(member.address()).port(), survey.members())
        .isPresent()) {
      return Optional.empty();
    }
    String url = settings.port().url(member.address(), node.settings().tls().expiry().isPresent());
    try {
      return HttpProbe.get(node.dialer(), url + NODE_PATH, node.cluster(), member.node(), PATIENCE)
          .map(text -> ((ObjectNode) HttpCall.JSON.readTree(text)).put("url", url));
    } catch (JacksonException cutOff) {
      return Optional.empty();
    }
  }
}
