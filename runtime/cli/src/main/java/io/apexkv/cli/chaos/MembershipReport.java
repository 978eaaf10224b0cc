package io.apexkv.cli.chaos;

import io.apexkv.cli.chaos.MembershipResult.ServerShare;
import io.apexkv.cli.chaos.ServerChanges.ServerChange;
import io.apexkv.cli.text.Amounts;
import io.apexkv.cli.text.JsonLine;
import io.apexkv.cli.text.Screen;
import io.apexkv.cli.text.Table;
import io.apexkv.cli.text.Table.Cell;
import java.util.List;
import java.util.Locale;
import tools.jackson.core.JsonGenerator;

/** The result of a run with {@code --membership}, for people and for programs. */
record MembershipReport(MembershipResult result, RunDirectory directory) {

  void print(Screen screen) {
    for (Table table :
        result.servers().isEmpty()
            ? List.of(changes(), counts())
            : List.of(changes(), servers(), counts())) {
      table.lines(screen.colour()).forEach(screen::say);
      screen.say("");
    }
    screen.say(
        Amounts.count(MembershipRun.GROUPS, "group")
            + ", "
            + Amounts.count(result.plan().clients(), "client")
            + "; seed "
            + result.plan().seed()
            + "; the slowest request took "
            + Amounts.took(result.slowestNanos()));
    result.check().tell(directory.history(), screen);
    ChaosTable.verdict(result.problems(), result.fall(), directory, screen);
  }

  private Table changes() {
    Table table = new Table().right("AT").left("CHANGE").right("TOOK");
    for (ServerChange change : result.changes()) {
      table.row(
          List.of(
              Cell.of(String.format(Locale.ROOT, "%.1f s", change.atNanos() / 1e9)),
              Cell.of(change.what()),
              Cell.of(Amounts.took(change.tookNanos()))));
    }
    return table;
  }

  private Table servers() {
    Table table = new Table().right("SERVER").right("REPLICAS").right("SHARE");
    for (ServerShare server : result.servers()) {
      table.row(
          List.of(
              Cell.of(server.server()),
              Cell.of(server.replicas()),
              Cell.of(String.format(Locale.ROOT, "%.1f", server.shareInReplicas()))));
    }
    return table;
  }

  private Table counts() {
    RunCounts counts = result.counts();
    Table table = new Table().left("WHAT HAPPENED").right("COUNT").right("FLOOR");
    ChaosTable.row(
        table, "operations acknowledged", counts.acknowledged(), result.floors().operations());
    ChaosTable.row(table, "keys read at the end", counts.keysRead(), result.floors().keys());
    ChaosTable.row(table, "operations FAILED or UNKNOWN", counts.failed() + counts.unknown());
    return table;
  }

  /** One object on one line; times in nanoseconds. */
  String json() {
    return JsonLine.object(this::write);
  }

  private void write(JsonGenerator json) {
    ChaosJson.verdict(json, result.problems(), result.check());
    json.writeNumberProperty("seconds", result.plan().seconds());
    json.writeNumberProperty("seed", result.plan().seed());
    json.writeNumberProperty("acknowledged", result.counts().acknowledged());
    json.writeNumberProperty("failed", result.counts().failed());
    json.writeNumberProperty("unknown", result.counts().unknown());
    json.writeNumberProperty("keysRead", result.counts().keysRead());
    json.writeNumberProperty("slowestNanos", result.slowestNanos());
    json.writeArrayPropertyStart("changes");
    for (ServerChange change : result.changes()) {
      json.writeStartObject();
      json.writeStringProperty("what", change.what());
      json.writeNumberProperty("atNanos", change.atNanos());
      json.writeNumberProperty("nanos", change.tookNanos());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeArrayPropertyStart("servers");
    for (ServerShare server : result.servers()) {
      json.writeStartObject();
      json.writeNumberProperty("server", server.server());
      json.writeNumberProperty("replicas", server.replicas());
      json.writeNumberProperty("share", server.shareInReplicas());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeStringProperty("history", directory.history().toString());
  }
}
