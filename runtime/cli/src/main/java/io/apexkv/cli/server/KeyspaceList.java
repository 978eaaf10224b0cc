package io.apexkv.cli.server;

import io.apexkv.admin.health.KeyspaceState;
import io.apexkv.cli.status.HistoryCatalog;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Style;
import io.apexkv.console.text.Table;
import io.apexkv.console.text.Table.Cell;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.ServerRow;
import java.util.ArrayList;
import java.util.List;

/** The output of {@code apex keyspace list}. */
record KeyspaceList(Census census, HistoryCatalog catalog, List<HistoryAdmin.Listed> histories) {

  private static final String LINEARIZABLE = "linearizable";

  Table table() {
    Table table = new Table().left("NAME").needed().left("KIND").right("N").right("R").right("W");
    table.right("KEYS").right("HINTS").right("DIFFER").right("TOMBSTONE").right("GRACE");
    int copies = census.map().policy().copies();
    table.row(KeyspaceSettings.DEFAULT_NAME, LINEARIZABLE, copies, "", "", "", "", "", "", "");
    census.keyspaces().states().forEach(state -> table.row(row(state)));
    for (HistoryAdmin.Listed history : histories) {
      String keys = history.status().map(status -> Long.toString(status.keys())).orElse("?");
      table.row(history.keyspace().name(), HistoryAdmin.KIND, copies, "", "", keys, "", "", "", "");
    }
    return table;
  }

  private static List<Cell> row(KeyspaceState state) {
    KeyspaceSettings settings = state.keyspace().settings();
    return List.of(
        Cell.of(settings.name()),
        Cell.of(settings.isSloppy() ? "sloppy quorum" : "quorum"),
        Cell.of(settings.copies()),
        Cell.of(settings.read()),
        Cell.of(settings.write()),
        Cell.of(state.keys()),
        bestZero(state.hints()),
        bestZero(state.differing()),
        Cell.of(state.oldestTombstone().map(Amounts::span).orElse("none")),
        Cell.of(Millis.text(settings.graceMillis())));
  }

  private static Cell bestZero(long count) {
    return new Cell(Long.toString(count), count == 0 ? Style.PLAIN : Style.WARNING);
  }

  List<String> sentences() {
    List<String> sentences = new ArrayList<>();
    histories.forEach(history -> sentences.add(history.sentence()));
    if (!catalog.isKnown()) {
      sentences.add(catalog.unavailableMessage());
    }
    if (!census.map().keyspaces().rows().isEmpty()) {
      sentences.addAll(ofQuorumKeyspaces());
    }
    return sentences.isEmpty()
        ? List.of("To add a keyspace, see 'apex keyspace create --help'.")
        : sentences;
  }

  private List<String> ofQuorumKeyspaces() {
    Outlook outlook = new Outlook(census);
    List<String> sentences = new ArrayList<>(outlook.keyspaceMoves());
    if (!silent().isEmpty()) {
      sentences.add(
          "No answer from "
              + Amounts.numbered("server", silent())
              + ". Hints there are not counted, and no tombstone is removed meanwhile.");
    }
    sentences.addAll(outlook.clocks());
    return sentences.isEmpty() ? List.of("All servers answer, and nothing moves.") : sentences;
  }

  private List<Integer> silent() {
    return census.map().servers().stream()
        .filter(server -> server.state() != ServerRow.State.LOST)
        .map(ServerRow::id)
        .filter(server -> census.voice(server) == null)
        .toList();
  }

  Facts facts() {
    List<Facts> keyspaces = new ArrayList<>();
    keyspaces.add(
        new Facts()
            .add("name", KeyspaceSettings.DEFAULT_NAME)
            .add("kind", LINEARIZABLE)
            .add("copies", census.map().policy().copies()));
    census.keyspaces().states().forEach(state -> keyspaces.add(state.facts()));
    histories.forEach(history -> keyspaces.add(history.facts()));
    return new Facts()
        .add("keyspaces", keyspaces)
        .add("silentServers", silent())
        .add("skewedClocks", census.keyspaces().clockFacts())
        .add("historyKnown", catalog.isKnown());
  }
}
