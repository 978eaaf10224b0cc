package io.apexkv.cli.server;

import io.apexkv.admin.health.KeyspaceState;
import io.apexkv.admin.health.KeyspaceSurvey;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Style;
import io.apexkv.console.text.Table;
import io.apexkv.console.text.Table.Cell;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.ring.Ring;
import io.apexkv.kernel.ring.Shares;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** The output of {@code apex ring}. */
final class RingTable {

  private static final String LEGEND = "L leads, v votes, l learns, + comes, - goes";

  /** So many fit into 80 columns. */
  private static final int MOST_PICTURED = 20;

  /** A partition or a point of a server; the other id is 0. */
  private record Mark(long position, long partition, int server) {}

  private final Census census;
  private final ClusterMap map;
  private final Shares shares;
  private final KeyspaceSurvey keyspaces;

  RingTable(Census census) {
    this.census = census;
    this.map = census.map();
    this.shares = Shares.of(map, census);
    this.keyspaces = census.keyspaces();
  }

  /** Each server's share, and what it has. */
  Table table() {
    Table table = new Table().right("SERVER").left("ZONE").right("POINTS").right("SHARE");
    table.right("REPLICAS").right("LEADS").right("COPIES").right("HINTS").left("STATE");
    long all = map.servers().stream().mapToLong(server -> shares.ofServer(server.id())).sum();
    for (ServerRow server : map.servers()) {
      int id = server.id();
      long share = shares.ofServer(id);
      boolean isNear = Math.abs(census.replicas(id) * Shares.ONE - share) < Shares.ONE;
      table.row(
          id,
          server.zone(),
          server.virtualNodes(),
          Math.round(100.0 * share / Math.max(1, all)) + " %",
          new Cell(
              census.replicas(id) + " of " + fraction(share), isNear ? Style.PLAIN : Style.WARNING),
          census.leads(id) + (census.isPlanned() ? " of " + firstPlaces(id) : ""),
          keyspaces.keyspaces().isEmpty() ? "" : Long.toString(keyspaces.copiesOn(id)),
          keyspaces.reports().containsKey(id) ? Long.toString(keyspaces.hintsOn(id)) : "",
          new Cell(remark(server), Style.WARNING));
    }
    return table;
  }

  private String remark(ServerRow server) {
    if (!server.isMember()) {
      return ServerTable.state(server);
    }
    return census.of(server.id()).answers() ? "" : "no answer";
  }

  private static String fraction(long share) {
    return share % Shares.ONE == 0
        ? Long.toString(share / Shares.ONE)
        : String.format(Locale.ROOT, "%.1f", (double) share / Shares.ONE);
  }

  private long firstPlaces(int server) {
    return map.partitions().stream()
        .filter(partition -> partition.target().getFirst().server() == server)
        .count();
  }

  /** What moves, and how the quorum keyspaces are. */
  List<String> sentences() {
    Outlook outlook = new Outlook(census);
    List<String> sentences = new ArrayList<>(outlook.sentences());
    for (KeyspaceState state : keyspaces.states()) {
      sentences.add("Keyspace " + state.keyspace().name() + ": " + state.summary() + ".");
    }
    sentences.addAll(outlook.clocks());
    return sentences;
  }

  boolean hasPicture() {
    return map.partitions().size() <= MOST_PICTURED;
  }

  /** A line for each server, with a letter for each partition. */
  List<String> picture(boolean colour) {
    List<String> lines = new ArrayList<>();
    StringBuilder headline = new StringBuilder("PARTITION");
    map.partitions().forEach(one -> headline.append("%3d".formatted(one.group())));
    lines.add(Style.DIM.paint(headline.toString(), colour));
    for (ServerRow server : map.servers()) {
      StringBuilder line = new StringBuilder("%-9s".formatted("server " + server.id()));
      map.partitions().forEach(one -> line.append("  ").append(letter(one, server.id())));
      lines.add(line.toString());
    }
    lines.add(Style.DIM.paint(LEGEND, colour));
    return lines;
  }

  private char letter(Assignment partition, int server) {
    Row wanted = Configuration.onServer(partition.target(), server);
    if (wanted == null) {
      return partition.hasServer(server) ? '-' : '.';
    }
    if (!partition.isSettled() && new RunningMove(partition, census).to().contains(server)) {
      return '+';
    }
    if (census.leads(server, partition.group())) {
      return 'L';
    }
    return wanted.votes() ? 'v' : 'l';
  }

  /** All points and partitions, clockwise. */
  Table points() {
    Table table = new Table().right("DEGREES").left("WHAT");
    for (Mark mark : marks()) {
      table.row(
          degrees(mark.position),
          mark.server == 0
              ? new Cell("partition " + mark.partition, Style.BOLD)
              : Cell.of("server " + mark.server));
    }
    return table;
  }

  static String degrees(long position) {
    return String.format(Locale.ROOT, "%.3f", 360.0 * position / Long.MAX_VALUE);
  }

  private List<Mark> marks() {
    List<Mark> marks = new ArrayList<>();
    map.partitions()
        .forEach(one -> marks.add(new Mark(Ring.position(one.group()), one.group(), 0)));
    for (ServerRow server : map.servers()) {
      for (long point : Ring.points(server)) {
        marks.add(new Mark(point, 0, server.id()));
      }
    }
    marks.sort(Comparator.comparingLong(Mark::position));
    return marks;
  }

  /** Positions are texts of 16 hexadecimal digits, because many parsers round large numbers. */
  Facts pointsAsFacts() {
    return new Facts().add("points", marks().stream().map(RingTable::facts).toList());
  }

  private static Facts facts(Mark mark) {
    Facts facts = new Facts().add("position", "%016x".formatted(mark.position));
    return mark.server == 0 ? facts.add("group", mark.partition) : facts.add("server", mark.server);
  }

  Facts facts() {
    Outlook outlook = new Outlook(census);
    Facts facts =
        new Facts()
            .add("atRest", outlook.isAtRest())
            .add("mapVersion", census.report().version())
            .add("servers", map.servers().stream().map(this::facts).toList())
            .add("partitions", map.partitions().stream().map(PartitionStory::brief).toList())
            .add("moves", RunningMove.all(census).stream().map(RunningMove::facts).toList())
            .add("obstacles", outlook.obstacles());
    return keyspaces.addTo(facts);
  }

  private Facts facts(ServerRow server) {
    int id = server.id();
    return new Facts()
        .add("server", id)
        .add("zone", server.zone())
        .add("state", ServerTable.state(server))
        .add("virtualNodes", server.virtualNodes())
        .add("shareThousandths", shares.ofServer(id))
        .add("replicas", census.replicas(id))
        .add("leads", census.leads(id))
        .add("shallLead", firstPlaces(id))
        .add("keyspaceCopies", keyspaces.copiesOn(id))
        .add("hints", keyspaces.hintsOn(id));
  }
}
