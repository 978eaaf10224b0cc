package io.apexkv.admin.health;

import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.quorum.storage.Stamp;
import io.apexkv.kernel.ring.CopyMoves;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * What the servers of a cluster said about its quorum keyspaces a moment ago.
 *
 * @param reports by server
 */
public record KeyspaceSurvey(List<Keyspace> keyspaces, Map<Integer, KeyspaceReport> reports) {

  /** A smaller difference of clocks may be the delay of a message. */
  private static final long NOTABLE_SKEW_MILLIS = 500;

  /** Whether no copy of a quorum keyspace moves, and none is going to. */
  public static boolean isAtRest(ClusterMap map, Liveness.Seen seen) {
    CopyMoves moves = new CopyMoves();
    return map.keyspaces().rows().stream()
        .allMatch(one -> !one.isMoving() && moves.next(map, one, seen, _ -> null).equals(one));
  }

  /** In the order of their creation. */
  public List<KeyspaceState> states() {
    return keyspaces.stream().map(one -> new KeyspaceState(one, reports)).toList();
  }

  /** The health of the quorum keyspaces alone. */
  public Health.Level level() {
    if (stampsAhead().isPresent() || !withoutQuorum().isEmpty()) {
      return Health.Level.UNAVAILABLE;
    }
    boolean isWell = states().stream().allMatch(KeyspaceState::isHealthy);
    return isWell ? Health.Level.HEALTHY : Health.Level.DEGRADED;
  }

  /** The names of the keyspaces in which some keys can't be read, or can't be written. */
  public List<String> withoutQuorum() {
    return states().stream()
        .filter(state -> state.partitionsWithoutQuorum() > 0)
        .map(state -> state.keyspace().name())
        .toList();
  }

  /** The partitions that a server holds, of all keyspaces. */
  public long copiesOn(int server) {
    return keyspaces.stream().mapToLong(one -> Long.bitCount(one.partitionsHeldBy(server))).sum();
  }

  /** The hints that a server keeps, of all keyspaces. */
  public long hintsOn(int server) {
    KeyspaceReport report = reports.get(server);
    return report == null ? 0 : report.holdings().stream().mapToLong(Holding::hints).sum();
  }

  /** Each server's median clock offset from the others, in milliseconds. Omits small offsets. */
  private Map<Integer, Long> skews() {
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

  /**
   * A remark for each wrong clock, without capital and full stop.
   *
   * @param noun what the output calls a server
   */
  public List<String> clockRemarks(String noun) {
    List<String> remarks = new ArrayList<>();
    skews()
        .forEach(
            (server, millis) ->
                remarks.add(
                    "the clock of %s %d is %s %s"
                        .formatted(
                            noun,
                            server,
                            Amounts.took(Math.abs(millis) * 1_000_000),
                            millis > 0
                                ? "ahead, so its writes can beat later ones; set it"
                                : "behind, so its writes can lose to earlier ones; set it")));
    stampsAhead()
        .ifPresent(
            millis ->
                remarks.add(
                    ("quorum keyspaces refuse writes, because stored stamps are %s ahead of the"
                            + " clocks. Set the clocks if they are behind. Otherwise writes resume"
                            + " when most %ss answer")
                        .formatted(Amounts.span(Duration.ofMillis(millis)), noun)));
    return remarks;
  }

  /** Adds {@code keyspaces} and {@code skewedClocks}, if there are quorum keyspaces. */
  public Facts addTo(Facts facts) {
    return keyspaces.isEmpty()
        ? facts
        : facts
            .add("keyspaces", states().stream().map(KeyspaceState::facts).toList())
            .add("skewedClocks", clockFacts())
            .add("stampsAheadMillis", stampsAhead().orElse(0));
  }

  /** The wrong clocks, for programs. */
  public List<Facts> clockFacts() {
    return skews().entrySet().stream()
        .map(one -> new Facts().add("server", one.getKey()).add("aheadMillis", one.getValue()))
        .toList();
  }
}
