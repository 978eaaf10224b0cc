package io.apexkv.cli.server;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.LostMajority;
import io.apexkv.kernel.map.MapChange.Stateless;
import io.apexkv.kernel.wire.Configuration.Row;
import io.apexkv.kernel.wire.GroupReport;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the servers say of one group.
 *
 * @param reports by server; those that did not answer are missing
 */
record Testimony(long group, Map<Integer, GroupReport> reports) {

  private static final Duration ANSWER_TIME = Duration.ofSeconds(2);

  /** Asks each server of a census about some groups. */
  static List<Testimony> take(Census census, List<Long> groups) {
    List<Testimony> all = groups.stream().map(id -> new Testimony(id, new TreeMap<>())).toList();
    for (Census.Voice voice : census.voices()) {
      try (NodeConnection node = AdminClient.of(voice.address(), ANSWER_TIME).connect()) {
        for (Testimony testimony : all) {
          GroupReport report = node.group(testimony.group);
          if (report != null) {
            testimony.reports.put(voice.description().node(), report);
          }
        }
      } catch (IOException silent) {
        // It is missing from the reports, like a server that never answered.
      }
    }
    return all;
  }

  static Testimony take(Census census, long group) {
    return take(census, List.of(group)).getFirst();
  }

  /** The server that says that it leads, in the latest term if several do. */
  Optional<Integer> leader() {
    return reports.keySet().stream()
        .filter(server -> of(server).leader() == server)
        .max(Comparator.comparingLong(server -> of(server).term()));
  }

  /** The server whose replica has the most up-to-date log (Raft, 5.4.1), among some replicas. */
  Optional<Integer> mostUpToDate(Predicate<GroupReport> replicas) {
    return reports.keySet().stream()
        .filter(server -> of(server).replica() != 0 && replicas.test(of(server)))
        .max(
            Comparator.<Integer>comparingLong(server -> of(server).lastTerm())
                .thenComparingLong(server -> of(server).lastIndex()));
  }

  /**
   * The server whose log goes on if the group is refounded; its replica must be in the map, and
   * have a state or a salvageable snapshot. An incomplete snapshot is the last resort.
   */
  Optional<Integer> bestSurvivor(ClusterMap map) {
    Predicate<GroupReport> isUsable =
        report ->
            map.assignment(group).hasReplica(report.replica())
                && (!report.has(GroupReport.STATE_LOST) || report.has(GroupReport.SALVAGEABLE));
    return mostUpToDate(isUsable.and(report -> !report.has(GroupReport.INCOMPLETE)))
        .or(() -> mostUpToDate(isUsable));
  }

  /** The best survivor, if it must salvage its snapshot. */
  Optional<Integer> salvager(ClusterMap map) {
    return bestSurvivor(map).filter(stateless()::contains);
  }

  /**
   * The server to refound now. It refuses if its state is lost: no shorter log may go on while the
   * map has a replica that has committed more.
   */
  Optional<Integer> bestInMap(ClusterMap map) {
    return mostUpToDate(report -> map.assignment(group).hasReplica(report.replica()));
  }

  /** The servers whose votes do not count toward a majority after a crash. */
  List<Integer> inDoubt() {
    return servers(report -> report.has(GroupReport.IN_DOUBT));
  }

  /**
   * The servers with a damaged log. They never lead, and vote for nobody who lacks what is lost.
   */
  List<Integer> damaged() {
    return servers(report -> report.has(GroupReport.DAMAGED));
  }

  /** The servers that have lost their state. The same holds for them. */
  List<Integer> stateless() {
    return servers(report -> report.has(GroupReport.STATE_LOST));
  }

  /** Their replicas, which a refounding drops, except that of the {@link #salvager}. */
  List<Stateless> statelessReplicas(ClusterMap map) {
    return stateless().stream()
        .filter(server -> !salvager(map).equals(Optional.of(server)))
        .map(server -> new Stateless(group, of(server).replica()))
        .toList();
  }

  /** Whether the others can elect a leader: as a majority without doubt, or as all voters. */
  boolean canElectWithout(List<Integer> absent, ClusterMap map) {
    List<Row> rows = rows(map);
    List<Integer> silent = Stream.of(absent, damaged(), stateless()).flatMap(List::stream).toList();
    return rows.stream().noneMatch(row -> !row.isLearner() && silent.contains(row.server()))
        || LostMajority.survives(rows, Stream.concat(silent.stream(), inDoubt().stream()).toList());
  }

  /** The rows of the newest configuration that any server knows; else those of the map. */
  List<Row> rows(ClusterMap map) {
    return mostUpToDate(any -> true)
        .map(server -> of(server).configuration().rows())
        .filter(rows -> !rows.isEmpty())
        .orElse(map.assignment(group).reported().rows());
  }

  long highestTerm() {
    return reports.values().stream().mapToLong(GroupReport::term).max().orElse(0);
  }

  /** The servers of whose reports something holds. */
  List<Integer> servers(Predicate<GroupReport> test) {
    return reports.keySet().stream().filter(server -> test.test(of(server))).toList();
  }

  /** What a server said; it did answer. */
  GroupReport of(int server) {
    return Objects.requireNonNull(reports.get(server));
  }
}
