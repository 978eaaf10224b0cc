package io.apexkv.etcd.gateway;

import io.apexkv.console.text.Facts;
import io.apexkv.etcd.service.HealthCheck;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Answers etcd's {@code /health}, {@code /livez} and {@code /readyz}, with their subpaths. */
record Probes(QueryStringDecoder uri, GatewayResponse answer) {
  static final String TEXT = "text/plain; charset=utf-8";

  /** The checks that a path runs; empty if it is no probe. */
  static List<HealthCheck> checksAt(String path) {
    if (path.equals("/health")) {
      return List.of(HealthCheck.LINEARIZABLE_READ);
    }
    boolean isLiveness = path.startsWith("/livez");
    String root = isLiveness ? "/livez" : "/readyz";
    return (isLiveness
            ? List.of(HealthCheck.SERIALIZABLE_READ)
            : EnumSet.complementOf(EnumSet.of(HealthCheck.FREE_SPACE)))
        .stream().filter(check -> path.equals(root) || path.equals(root + "/" + check)).toList();
  }

  void respond(Set<HealthCheck> failed) {
    if (uri.rawPath().equals("/health")) {
      health(has("serializable=true") ? "" : reasonOf(failed));
      return;
    }

    List<HealthCheck> checks = checksAt(uri.rawPath());
    boolean isRoot = uri.rawPath().lastIndexOf('/') == 0;
    StringBuilder lines = new StringBuilder();
    boolean isOk = true;
    for (HealthCheck check : checks) {
      boolean fails = failed.contains(check);
      if (!isRoot || !(has("exclude=" + check) || (fails && check.isAdvisory()))) {
        lines.append(
            fails ? "[-]" + check + " failed: " + check.failure() + "\n" : "[+]" + check + " ok\n");
        isOk &= !fails;
      }
    }
    if (isOk) {
      answer.sendText(HttpResponseStatus.OK, TEXT, (has("verbose.*") ? lines : "") + "ok\n");
    } else {
      answer.sendText(HttpResponseStatus.SERVICE_UNAVAILABLE, TEXT, lines.toString());
    }
  }

  private boolean has(String parameter) {
    return Stream.of(uri.rawQuery().split("&", -1)).anyMatch(each -> each.matches(parameter));
  }

  /** Why the member is unhealthy, in etcd's words; empty if it is healthy. */
  private String reasonOf(Set<HealthCheck> failed) {
    if (failed.contains(HealthCheck.FREE_SPACE) && !has("exclude=NOSPACE")) {
      return "ALARM NOSPACE";
    }
    if (failed.contains(HealthCheck.DATA_CORRUPTION) && !has("exclude=CORRUPT")) {
      return "ALARM CORRUPT";
    }
    return failed.contains(HealthCheck.LINEARIZABLE_READ) ? "RAFT NO LEADER" : "";
  }

  private void health(String reason) {
    boolean isHealthy = reason.isEmpty();
    answer.sendFull(
        isHealthy ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
        new Facts().add("health", Boolean.toString(isHealthy)).add("reason", reason).json());
  }
}
