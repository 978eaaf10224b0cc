package io.apexkv.cli.server;

import io.apexkv.admin.health.KeyspaceSurvey;
import io.apexkv.cli.status.MissingCopies;
import io.apexkv.console.text.Amounts;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.ring.Rebalancer;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Says what a cluster is doing about its map, and what it waits for. */
final class Outlook {

  private static final int MOST_MOVES = 8;

  private final Census census;
  private final ClusterMap map;

  Outlook(Census census) {
    this.census = census;
    this.map = census.map();
  }

  /** Whether nothing moves, nothing is going to, and nothing is in the way. */
  boolean isAtRest() {
    return obstacles().isEmpty() && !isBusy();
  }

  private boolean isBusy() {
    return census.isPlanned()
        && (!map.isSettled()
            || isAnyGoing()
            || !Rebalancer.next(map, census).equals(map)
            || !KeyspaceSurvey.isAtRest(map, census));
  }

  /** Whether a server that leaves or is lost still has something that must move. */
  private boolean isAnyGoing() {
    return map.servers().stream().anyMatch(row -> !row.isMember() && holdsAny(row.id()));
  }

  private boolean holdsAny(int server) {
    return map.hasPartitionOn(server) || map.keyspaces().hasCopyOn(server);
  }

  /** Whether the cluster can't have all its copies with the members that answer or have some. */
  private boolean needsNewcomer() {
    long others =
        map.servers().stream()
            .filter(row -> row.isMember() && (census.of(row.id()).answers() || holdsAny(row.id())))
            .count();
    return others < map.policy().copies()
        || map.keyspaces().rows().stream().anyMatch(one -> others < one.settings().copies());
  }

  /** The server that joined last, if it has nothing and does not answer: it may be starting. */
  Optional<ServerRow> silentNewcomer() {
    return Optional.ofNullable(map.server(map.highestServer()))
        .filter(row -> row.token() != 0 && row.isMember())
        .filter(row -> !census.of(row.id()).answers() && !holdsAny(row.id()));
  }

  /** The moves and the obstacles; at least one sentence. */
  List<String> sentences() {
    List<RunningMove> moves = RunningMove.all(census);
    List<String> sentences = new ArrayList<>();
    moves.stream().limit(MOST_MOVES).map(RunningMove::sentence).forEach(sentences::add);
    if (moves.size() > MOST_MOVES) {
      sentences.add("And " + Amounts.count(moves.size() - MOST_MOVES, "more move") + ": --json.");
    }
    sentences.addAll(keyspaceMoves());
    sentences.addAll(obstacles());
    if (sentences.isEmpty()) {
      sentences.add(
          isBusy() ? "The cluster is planning its next step." : "Nothing moves." + handOvers());
    }
    sentences.addAll(remarks());
    return sentences;
  }

  /** A sentence for each quorum keyspace whose copies move. */
  List<String> keyspaceMoves() {
    List<String> sentences = new ArrayList<>();
    for (Keyspace keyspace : map.keyspaces().rows()) {
      List<Integer> newcomers =
          map.servers().stream()
              .map(ServerRow::id)
              .filter(server -> keyspace.partitionsComingTo(server) != 0)
              .toList();
      if (!newcomers.isEmpty()) {
        sentences.add(
            "Keyspace %s moves copies to %s."
                .formatted(keyspace.name(), Amounts.numbered("server", newcomers)));
      }
    }
    return sentences;
  }

  /** A sentence for each clock that disturbs the quorum keyspaces. */
  List<String> clocks() {
    return asSentences(census.keyspaces().clockRemarks("server"));
  }

  static List<String> asSentences(List<String> remarks) {
    return remarks.stream()
        .map(remark -> Character.toUpperCase(remark.charAt(0)) + remark.substring(1) + ".")
        .toList();
  }

  /** What no move will mend. */
  List<String> remarks() {
    if (!census.isPlanned()) {
      return List.of();
    }
    List<String> remarks = new ArrayList<>();
    MissingCopies.of(map).ifPresent(warning -> remarks.add(warning + "."));
    int replicas = map.partitions().size() * map.policy().copies();
    if (replicas < map.servers().stream().filter(ServerRow::isMember).count()) {
      remarks.add(
          "Not every server gets a replica, because the cluster has only "
              + Amounts.count(map.partitions().size(), "partition")
              + ". A new cluster gets more with --groups.");
    }
    return remarks;
  }

  private String handOvers() {
    long count =
        map.partitions().stream()
            .filter(one -> !census.leads(one.target().getFirst().server(), one.group()))
            .count();
    return count == 0 || !census.isPlanned()
        ? ""
        : " " + Amounts.count(count, "partition") + " will get another leader.";
  }

  /** What keeps the cluster from its goals. */
  List<String> obstacles() {
    List<String> obstacles = new ArrayList<>();
    map.servers().forEach(server -> obstacleOf(server).ifPresent(obstacles::add));
    List<Long> stuck =
        map.partitions().stream().filter(this::lacksMajority).map(Assignment::group).toList();
    if (!stuck.isEmpty()) {
      obstacles.add(
          "Most voters of "
              + Amounts.listed("partition", stuck)
              + " do not answer. A partition can't serve or move without them.");
    }
    if (Rebalancer.isPaused(map, census)) {
      obstacles.add("No move begins while a third of the members do not answer.");
    }
    return obstacles;
  }

  Optional<String> obstacleOf(ServerRow server) {
    String text = obstacle(server);
    return text.isEmpty() ? Optional.empty() : Optional.of("Server " + server.id() + " " + text);
  }

  private String obstacle(ServerRow server) {
    int id = server.id();
    if (!server.isMember()) {
      return needsSuccessor(id)
          ? (server.state() == ServerRow.State.LOST ? "is lost" : "leaves")
              + ", but no other server can take its replicas. They move when a server joins."
          : undeliveredHints(server);
    }
    if (census.of(id) == Liveness.FULL) {
      return "is short of memory or disk space, so it gets no more replicas.";
    }
    if (census.of(id).answers()) {
      return "";
    }
    if (!holdsAny(id)) {
      return needsNewcomer() ? "does not answer yet. Start it: replicas wait to move there." : "";
    }
    String after = Millis.text(map.policy().deadAfterMillis());
    return "does not answer. "
        + (needsSuccessor(id)
            ? "No other server can take its replicas."
            : "Its replicas are rebuilt elsewhere when it has been silent for " + after + ".");
  }

  private String undeliveredHints(ServerRow server) {
    if (server.state() == ServerRow.State.LEAVING
        && !census.of(server.id()).answers()
        && map.keyspaces().rows().stream().anyMatch(one -> one.settings().isSloppy())) {
      return "does not answer, and may have hints of sloppy writes. Start it, or give them up"
          + " with 'server replace "
          + server.id()
          + "'.";
    }
    long hints = census.keyspaces().hintsOn(server.id());
    return hints == 0
        ? ""
        : "leaves when it has delivered " + Amounts.count(hints, "hint") + " to their copies.";
  }

  /** Whether a server has a replica or a copy that is needed, and that no member could take. */
  boolean needsSuccessor(int server) {
    return hasReplicaWithoutSuccessor(server) || hasCopyWithoutSuccessor(server);
  }

  private boolean hasCopyWithoutSuccessor(int server) {
    long others =
        map.servers().stream().filter(row -> row.isMember() && row.id() != server).count();
    return map.keyspaces().rows().stream()
        .anyMatch(one -> one.partitionsHeldBy(server) != 0 && others < one.settings().copies());
  }

  private boolean hasReplicaWithoutSuccessor(int server) {
    return map.partitions().stream()
        .filter(one -> one.isSettled() && one.hasServer(server))
        .filter(one -> one.target().size() <= map.policy().copies())
        .anyMatch(
            one ->
                map.servers().stream().allMatch(row -> !row.isMember() || one.hasServer(row.id())));
  }

  private boolean lacksMajority(Assignment partition) {
    List<Row> voters = partition.reported().rows().stream().filter(Row::votes).toList();
    return 2 * voters.stream().filter(row -> census.of(row.server()).answers()).count()
        <= voters.size();
  }
}
