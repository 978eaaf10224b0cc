package io.apexkv.cli.server;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Style;
import io.apexkv.console.text.Table;
import io.apexkv.console.text.Table.Cell;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.ClusterLevel;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The output of {@code apex server list}. */
record ServerTable(Census census) {

  Table table() {
    Table table = new Table().right("SERVER").left("ZONE").left("STATE").left("ADDRESS").needed();
    table.right("REPLICAS").right("LEADS").left("CONNECTED").left("MAP");
    for (ServerRow server : census.map().servers()) {
      int id = server.id();
      table.row(
          id,
          server.zone(),
          new Cell(state(server), server.isMember() ? Style.PLAIN : Style.WARNING),
          server.address(),
          census.replicas(id),
          census.voice(id) == null ? "" : Long.toString(census.leads(id)),
          connections(id),
          roleInMap(id));
    }
    return table;
  }

  private Cell connections(int id) {
    Census.Voice voice = census.voice(id);
    if (voice == null) {
      return new Cell("no answer", Style.BAD);
    }
    String missing =
        census.map().servers().stream()
            .map(ServerRow::id)
            .filter(other -> other != id && !voice.report().connected().contains(other))
            .map(String::valueOf)
            .collect(Collectors.joining(","));
    return missing.isEmpty()
        ? new Cell("to all", Style.GOOD)
        : new Cell("not to " + missing, Style.WARNING);
  }

  private String roleInMap(int id) {
    Census.Voice voice = census.voice(id);
    if (voice != null && voice.report().mapLeader() == id) {
      return "leads";
    }
    return census.votesOnMap(id) ? "votes" : "learns";
  }

  List<Accusation> accusations() {
    return census.map().servers().stream()
        .flatMap(server -> Accusation.against(server.id(), census).stream())
        .toList();
  }

  /** What an operator must know during a rolling upgrade; empty at other times. */
  Optional<String> upgrade() {
    List<Integer> outdated =
        census.voices().stream()
            .filter(voice -> voice.report().programLevel() < ClusterLevel.OLDEST)
            .map(voice -> voice.description().node())
            .sorted()
            .toList();
    if (!outdated.isEmpty()) {
      return Optional.of(
          "Warning: "
              + ClusterView.outdatedMessage("server", outdated)
              + ". To upgrade, stop them all, and start them with this version.");
    }
    int level = level();
    List<Integer> awaited =
        census.map().servers().stream()
            .filter(ServerRow::isAwaitedByUpgrade)
            .map(ServerRow::id)
            .filter(id -> !isUpgraded(census.voice(id)))
            .toList();
    boolean mayRise = census.voices().stream().anyMatch(this::isUpgraded);
    return awaited.isEmpty() || !mayRise
        ? Optional.empty()
        : Optional.of(
            "The cluster stays at level %d until the newer program runs on %s, too, without --hold-level."
                .formatted(level, Amounts.numbered("server", awaited)));
  }

  private boolean isUpgraded(Census.@Nullable Voice voice) {
    return voice != null && voice.report().programLevel() > level();
  }

  /** A map from old data has a lower level until group 0 has elected a leader. */
  private int level() {
    return Math.max(ClusterLevel.OLDEST, census.map().level());
  }

  static String state(ServerRow server) {
    return server.state().name().toLowerCase(Locale.ROOT);
  }

  static String sentence(ClusterMap.Policy policy) {
    return "Each partition shall have "
        + policy.copies()
        + (policy.copies() == 1 ? " copy" : " copies")
        + ". A server counts as dead after "
        + Millis.text(policy.deadAfterMillis())
        + ".";
  }

  static Facts facts(ClusterMap.Policy policy) {
    return new Facts()
        .add("copies", policy.copies())
        .add("deadAfterMillis", policy.deadAfterMillis())
        .add("crossPartitionTransactions", policy.crossPartitionTransactions());
  }

  Facts facts() {
    return facts(census.map().policy())
        .add("mapVersion", census.report().version())
        .add("level", census.map().level())
        .add("servers", census.map().servers().stream().map(this::facts).toList())
        .add("suspects", accusations().stream().map(Accusation::facts).toList());
  }

  private Facts facts(ServerRow server) {
    int id = server.id();
    Census.Voice voice = census.voice(id);
    return new Facts()
        .add("server", id)
        .add("address", server.address())
        .add("zone", server.zone())
        .add("virtualNodes", server.virtualNodes())
        .add("state", state(server))
        .add("answers", voice != null)
        .add("connected", voice == null ? List.of() : voice.report().connected())
        .add("replicas", census.replicas(id))
        .add("leads", census.leads(id))
        .add("map", roleInMap(id));
  }
}
