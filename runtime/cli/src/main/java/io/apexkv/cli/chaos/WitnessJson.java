package io.apexkv.cli.chaos;

import io.apexkv.cli.text.JsonLine;

/** The result of a {@link WitnessRun}, for programs. */
final class WitnessJson {

  private WitnessJson() {}

  /** One object on one line; times in nanoseconds. */
  static String of(WitnessResult result, RunDirectory directory, String prefix) {
    RunCounts counts = result.counts();
    FinalState look = result.finalState();
    return JsonLine.object(
        json -> {
          ChaosJson.verdict(json, result.problems(), result.check());
          json.writeNumberProperty("seconds", result.seconds());
          json.writeNumberProperty("acknowledged", counts.acknowledged());
          json.writeNumberProperty("writesAcknowledged", counts.writes());
          json.writeNumberProperty("failed", counts.failed());
          json.writeNumberProperty("unknown", counts.unknown());
          json.writeNumberProperty("keysToRead", look.toRead());
          json.writeNumberProperty("keysRead", look.read());
          ChaosJson.strings(json, "lostKeys", look.lost());
          json.writeArrayPropertyStart("silences");
          result.silences().forEach(silence -> json.writeNumber(silence.nanos()));
          json.writeEndArray();
          json.writeStringProperty("prefix", prefix);
          json.writeNumberProperty("keysLeft", look.left());
          json.writeStringProperty("history", directory.history().toString());
        });
  }
}
