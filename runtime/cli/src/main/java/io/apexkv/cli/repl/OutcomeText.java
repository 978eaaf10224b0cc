package io.apexkv.cli.repl;

import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Page;
import io.apexkv.client.core.QuorumStamp;
import io.apexkv.client.core.Stamped;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.console.text.JsonLine;
import io.apexkv.console.text.Style;
import io.apexkv.console.text.ValueText;
import tools.jackson.core.JsonGenerator;

/**
 * An outcome in words.
 *
 * @param word OK, NOT_FOUND, NOT_SWAPPED, ELSE, FAILED or UNKNOWN
 * @param text what a person reads; the value of a GET
 */
record OutcomeText(String word, String text, Style style, Result result) {

  /**
   * The words for an outcome.
   *
   * @param write whether the request would have changed something
   * @param terminal whether they go to a terminal, which must not be sent control characters
   */
  static OutcomeText of(Outcome outcome, boolean write, boolean terminal) {
    return switch (outcome) {
      case Outcome.Done() -> fine("OK");
      case TransactionResult result -> fine(result.succeeded() ? "THEN" : "ELSE");
      case Page page -> fine(page.items().toString());
      case Stamped stamped -> stamped(stamped, write, terminal);
      case Outcome.Pong() -> fine("PONG");
      case Outcome.Index(long index) -> fine(Long.toString(index));
      case Outcome.Measured measured -> fine(measured.metrics().toString());
      case Outcome.Described described -> fine(described.description().toString());
      case Outcome.Value value ->
          new OutcomeText("OK", ValueText.shown(value.bytes(), terminal), Style.PLAIN, Result.FINE);
      case Outcome.Item item ->
          new OutcomeText(
              "OK",
              ValueText.shown(item.value(), terminal) + "  (version " + item.version() + ")",
              Style.PLAIN,
              Result.FINE);
      case Outcome.NotFound() -> new OutcomeText("NOT_FOUND", "(not found)", Style.DIM, Result.NO);
      case Outcome.CasFailed() ->
          new OutcomeText(
              "NOT_SWAPPED",
              "(not swapped: the key does not have the expected value)",
              Style.DIM,
              Result.NO);
      case Outcome.Failed(String message) ->
          new OutcomeText(
              "FAILED",
              (write ? "FAILED, not applied. " : "FAILED. ") + message,
              Style.BAD,
              Result.NO);
      case Outcome.Unknown(String message) ->
          new OutcomeText(
              "UNKNOWN",
              "UNKNOWN, it may or may not have been applied. " + message,
              Style.WARNING,
              Result.UNKNOWN);
    };
  }

  /** Writes a stamp as a text that sorts as stamps do, because many parsers round large numbers. */
  static void write(QuorumStamp stamp, JsonGenerator json) {
    json.writeStringProperty("stamp", "%016x%08x".formatted(stamp.time(), stamp.origin()));
    if (stamp.server() != 0) {
      json.writeStringProperty("written", stamp.instant().toString());
    }
  }

  private static OutcomeText stamped(Stamped stamped, boolean write, boolean terminal) {
    Outcome found = stamped.value().<Outcome>map(Outcome.Value::new).orElse(new Outcome.NotFound());
    OutcomeText plain = of(write ? new Outcome.Done() : found, write, terminal);
    String text = plain.text + (write ? "  (sloppy)" : "  (sloppy: it may be out of date)");
    return stamped.isSloppy()
        ? new OutcomeText(plain.word, text, Style.WARNING, plain.result)
        : plain;
  }

  private static OutcomeText fine(String text) {
    return new OutcomeText("OK", text, Style.GOOD, Result.FINE);
  }

  /** As one line of JSON. */
  static String json(Statement.Operation operation, Outcome outcome, long tookNanos) {
    OutcomeText text = of(outcome, operation.isWrite(), false);
    return JsonLine.object(
        json -> {
          json.writeStringProperty("command", operation.verb().name());
          ValueText.write("key", operation.key(), json);
          json.writeStringProperty("outcome", text.word());
          writeDetail(outcome, json);
          json.writeNumberProperty("micros", tookNanos / 1000);
        });
  }

  /** As one line of JSON, of a command without a key. */
  static String json(String command, OutcomeText text, long tookNanos) {
    return JsonLine.object(
        json -> {
          json.writeStringProperty("command", command);
          json.writeStringProperty("outcome", text.word());
          if (text.result() != Result.FINE) {
            json.writeStringProperty("message", text.text());
          }
          json.writeNumberProperty("micros", tookNanos / 1000);
        });
  }

  static void writeDetail(Outcome outcome, JsonGenerator json) {
    switch (outcome) {
      case Outcome.Value value -> ValueText.write("value", value.bytes(), json);
      case Outcome.Item item -> {
        ValueText.write("value", item.value(), json);
        json.writeNumberProperty("version", item.version());
        json.writeNumberProperty("created", item.created());
      }
      case Stamped stamped -> {
        stamped.value().ifPresent(value -> ValueText.write("value", value, json));
        write(stamped.stamp(), json);
        json.writeBooleanProperty("sloppy", stamped.isSloppy());
      }
      case Outcome.Failed(String message) -> json.writeStringProperty("message", message);
      case Outcome.Unknown(String message) -> json.writeStringProperty("message", message);
      default -> {}
    }
  }
}
