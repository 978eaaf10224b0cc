package io.apexkv.http;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The two questions of a supervisor: should this node be restarted, and should it get requests? */
record HealthEndpoint(ServedNode node, ReadinessCheck readiness) {

  /** The event loop runs. This needs no other node, and no place among the clients. */
  JsonNode live() throws HttpRefusal {
    long seconds = TimeUnit.NANOSECONDS.toSeconds(node.meters().silentNanos());
    if (!node.meters().isLive()) {
      throw new HttpRefusal(
          503, "STUCK", "The event loop has not run for " + seconds + " s. Restart the node.");
    }
    return node.identity().put("status", "live");
  }

  /** Of the parameters only {@code keyspace} counts: supervisors may add their own. */
  JsonNode ready(HttpCall call) throws HttpRefusal {
    ObjectNode json = node.identity().put("status", "ready");
    Optional<String> keyspace = QueryString.quorumKeyspace(call);
    if (keyspace.isPresent()) {
      readiness.requireForQuorumKeyspace(keyspace.get());
    } else {
      readiness.requireForDefaultKeyspace().forEach(json.putArray("leaderlessGroups")::add);
    }
    if (!node.logins().known().isCurrent()) {
      throw notReady("does not have the current users");
    }
    return json;
  }

  static HttpRefusal notReady(String reason) {
    return new HttpRefusal(
        503, "NOT_READY", "This node " + reason + ". Try again later, or ask another node.");
  }
}
