package io.apexkv.cli.chaos;

import io.apexkv.cli.chaos.FailoverMeter.Failover;
import io.apexkv.cli.text.JsonLine;
import java.util.List;
import java.util.Locale;
import tools.jackson.core.JsonGenerator;

/** The result of a run, for programs. */
final class ChaosJson {

  private ChaosJson() {}

  /** One object on one line; times in nanoseconds. */
  static String of(ChaosResult result, RunDirectory directory) {
    return JsonLine.object(json -> write(json, result, directory));
  }

  private static void write(JsonGenerator json, ChaosResult result, RunDirectory directory) {
    RunCounts counts = result.counts();
    verdict(json, result.problems(), result.check());
    json.writeNumberProperty("seconds", result.plan().seconds());
    json.writeNumberProperty("nodes", result.plan().nodes());
    json.writeNumberProperty("clients", result.plan().clients());
    json.writeNumberProperty("seed", result.plan().seed());
    json.writeNumberProperty("leaderKills", counts.leaderKills());
    json.writeNumberProperty("otherKills", counts.otherKills());
    json.writeNumberProperty("pauses", counts.pauses());
    json.writeNumberProperty("acknowledged", counts.acknowledged());
    json.writeNumberProperty("writesAcknowledged", counts.writes());
    json.writeNumberProperty("failed", counts.failed());
    json.writeNumberProperty("unknown", counts.unknown());
    json.writeNumberProperty("keysRead", counts.keysRead());
    ChaosMinimum floors = result.floors();
    json.writeObjectPropertyStart("floors");
    json.writeNumberProperty("leaderKills", floors.leaderKills());
    json.writeNumberProperty("pauses", floors.pauses());
    json.writeNumberProperty("acknowledged", floors.operations());
    json.writeNumberProperty("keysRead", floors.keys());
    json.writeEndObject();
    json.writeArrayPropertyStart("failovers");
    result.failovers().forEach(failover -> write(json, failover));
    json.writeEndArray();
    json.writeNumberProperty("checkNanos", result.check().tookNanos());
    json.writeNumberProperty("loadAverage", result.loadAverage());
    json.writeStringProperty("history", directory.history().toString());
  }

  private static void write(JsonGenerator json, Failover failover) {
    InjectedFault fault = failover.fault();
    json.writeStartObject();
    json.writeStringProperty("kind", fault.kind().name().toLowerCase(Locale.ROOT));
    json.writeNumberProperty("node", fault.node());
    json.writeNumberProperty("term", fault.term());
    json.writeBooleanProperty("majorityLeft", fault.majorityLeft());
    json.writeNumberProperty("nanos", failover.nanos());
    json.writeEndObject();
  }

  /** What the object of every kind of run begins with. */
  static void verdict(JsonGenerator json, List<String> problems, HistoryCheck check) {
    json.writeBooleanProperty("passed", problems.isEmpty());
    json.writeStringProperty("verdict", check.verdictWords());
    strings(json, "problems", problems);
    strings(json, "explanation", check.explanation());
  }

  static void strings(JsonGenerator json, String name, List<String> strings) {
    json.writeArrayPropertyStart(name);
    strings.forEach(json::writeString);
    json.writeEndArray();
  }
}
