package io.apexkv.server.protocol.redis;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The URLs that etcd endpoints have reported to this node, for etcd's member list. A silent
 * endpoint stays listed for a day, so that health checks notice it. Kept only in memory.
 */
public final class EndpointRegistry {

  static final Duration RETENTION = Duration.ofDays(1);
  static final int MAX_ENDPOINTS = 256;

  private record Endpoint(String scope, String url) {}

  /** The oldest report comes first. */
  private final SequencedMap<Endpoint, Long> reportNanos = new LinkedHashMap<>();

  /**
   * Adds or removes an endpoint, and lists its scope as lines of URL and milliseconds of silence.
   *
   * @param scope equal for all endpoints of one keyspace
   */
  String update(String scope, String url, boolean isMember, long nowNanos) {
    if (isMember) {
      // If the URL now serves another keyspace, clients of the old one must not be sent there.
      reportNanos.keySet().removeIf(each -> each.url.equals(url));
      reportNanos.putLast(new Endpoint(scope, url), nowNanos);
    } else {
      reportNanos.remove(new Endpoint(scope, url));
    }
    if (reportNanos.size() > MAX_ENDPOINTS) {
      reportNanos.pollFirstEntry();
    }
    reportNanos.values().removeIf(nanos -> nowNanos - nanos > RETENTION.toNanos());
    return reportNanos.entrySet().stream()
        .filter(each -> each.getKey().scope.equals(scope))
        .map(
            each ->
                each.getKey().url + " " + TimeUnit.NANOSECONDS.toMillis(nowNanos - each.getValue()))
        .collect(Collectors.joining("\n"));
  }
}
