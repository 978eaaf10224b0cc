package io.apexkv.http;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/** The two questions of a supervisor: should this node be restarted, and should it get requests? */
record HealthEndpoint(ServedNode node, ClusterSurvey survey) {

  private static final long STUCK_SECONDS = 10;

  /** The event loop runs. This needs no other node, and no place among the clients. */
  JsonNode live() throws HttpRefusal {
    long seconds = TimeUnit.NANOSECONDS.toSeconds(node.meters().silentNanos());
    if (seconds >= STUCK_SECONDS) {
      throw new HttpRefusal(
          503, "STUCK", "The event loop has not run for " + seconds + " s. Restart the node.");
    }
    return node.identity().put("status", "live");
  }

  /** The node serves, and knows a leader of each group. */
  JsonNode ready() throws HttpRefusal {
    ClusterDescription own =
        survey.own().orElseThrow(() -> notReady("does not answer on its own port"));
    if (own.state() != ClusterDescription.State.SERVING) {
      throw notReady("is " + HttpCall.label(own.state()));
    }
    for (GroupStatus group : own.groups()) {
      if (group.leader() == 0) {
        throw notReady("knows no leader of group " + group.group());
      }
    }
    return node.identity().put("status", "ready");
  }

  static HttpRefusal notReady(String reason) {
    return new HttpRefusal(
        503, "NOT_READY", "This node " + reason + ". Try again later, or ask another node.");
  }
}
