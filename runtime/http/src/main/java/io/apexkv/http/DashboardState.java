package io.apexkv.http;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.health.ClusterLag;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.Health;
import io.apexkv.admin.health.StatusReport;
import io.apexkv.client.core.Address;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.ring.Ring;
import io.apexkv.server.meter.AnswerKind;
import io.apexkv.server.meter.DurationCounts;
import io.apexkv.server.meter.RequestKind;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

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
    ObjectNode json = node.identity().put("admin", settings.admin());
    ArrayNode details = json.putArray("details");
    // First, so that the nodes do not count the report's connections as clients.
    AdminClient.fanOut(survey.members(), this::ask).forEach(one -> one.ifPresent(details::add));
    json.putPOJO(
        "boundsSeconds", Arrays.copyOf(DurationCounts.boundsSeconds(), DurationCounts.BUCKETS - 1));

    StatusReport report = survey.report();
    ClusterView view = report.view();
    Health health = report.health();
    json.put("health", health.word());
    json.put(
        "effect",
        health.word().equals(Health.Level.DEGRADED.word()) ? report.effectOnClients() : "");
    json.putPOJO("problems", report.problems(" --servers HOST:PORT", /* colour= */ false));
    json.set("nodes", survey.nodes(new ClusterLag.Watched(view, report.lagging())));
    List<Long> groups = LongStream.rangeClosed(1, view.groups()).boxed().toList();
    json.putPOJO("leaders", groups.stream().map(view::leaderOf).toList());
    json.putPOJO(
        "clockwise", groups.stream().sorted(Comparator.comparingLong(Ring::position)).toList());
    keyspaces.json(report).ifPresent(told -> json.set("quorum", told));
    ObjectNode repairs = json.putObject("repairs");
    for (int id : report.repairs().reports().keySet()) {
      repairs.putRawValue("" + id, new RawValue(report.repairs().json(id)));
    }
    return json;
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
