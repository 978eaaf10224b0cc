package io.apexkv.cli.status;

import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.http.ClockSkew;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.ring.CopyMoves;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * What the servers of a cluster said about its quorum keyspaces a moment ago.
 *
 * @param reports by server
 */
public record KeyspaceSurvey(List<Keyspace> keyspaces, Map<Integer, KeyspaceReport> reports) {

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

  /** Whether all servers that answered serve each keyspace, and each key has a quorum. */
  public boolean isWell() {
    return states().stream().allMatch(state -> state.quorums().isHealthy())
        && stampsAhead().isEmpty();
  }

  /** The names of the keyspaces in which some keys can't be read, or can't be written. */
  public List<String> withoutQuorum() {
    return states().stream()
        .filter(state -> state.quorums().partitionsWithoutQuorum() > 0)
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

  private Map<Integer, Long> skews() {
    return new ClockSkew(reports).skews();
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
                            + " when most %ss  answer")
                        .formatted(Amounts.span(Duration.ofMillis(millis)), noun)));
    return remarks;
  }

  /** See {@link ClockSkew#stampsAhead}. */
  public OptionalLong stampsAhead() {
    return new ClockSkew(reports).stampsAhead();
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
