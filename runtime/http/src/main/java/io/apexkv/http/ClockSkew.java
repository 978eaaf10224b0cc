package io.apexkv.http;

import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.quorum.storage.Stamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Estimates clock skew, and detects future timestamps, from the servers' reports.
 *
 * @param reports by server id
 */
public record ClockSkew(Map<Integer, KeyspaceReport> reports) {

  /** A smaller difference of clocks may be the delay of a message. */
  private static final long NOTABLE_SKEW_MILLIS = 500;

  /** Each server's median clock offset from the others, in milliseconds. Omits small offsets. */
  public Map<Integer, Long> skews() {
    Map<Integer, List<Long>> readings = new TreeMap<>();
    for (KeyspaceReport report : reports.values()) {
      for (KeyspaceReport.Clock clock : report.clocks()) {
        readings.computeIfAbsent(clock.server(), _ -> new ArrayList<>()).add(clock.aheadMillis());
      }
    }
    Map<Integer, Long> skews = new TreeMap<>();
    readings.forEach((server, all) -> skews.put(server, medianNearestToZero(all)));
    skews.values().removeIf(millis -> Math.abs(millis) < NOTABLE_SKEW_MILLIS);
    return skews;
  }

  /** Of two readings, one may be that of the server whose clock is wrong. */
  private static long medianNearestToZero(List<Long> readings) {
    List<Long> sorted = readings.stream().sorted().toList();
    return Math.clamp(0, sorted.get((sorted.size() - 1) / 2), sorted.get(sorted.size() / 2));
  }

  /**
   * How many milliseconds stored timestamps are ahead of new timestamps, if that makes writes fail.
   * A server whose clock is behind the others does not count.
   */
  public OptionalLong stampsAhead() {
    Map<Integer, Long> skews = skews();
    return reports.entrySet().stream()
        .filter(one -> skews.getOrDefault(one.getKey(), 0L) > -Stamp.MAX_AHEAD_MILLIS)
        .map(Map.Entry::getValue)
        .filter(report -> report.lead().stampAhead() != 0)
        .mapToLong(report -> Stamp.millis(report.lead().stampAhead()) - report.stampMillis())
        .max();
  }
}
