package io.apexkv.cli.repl;

import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Page;
import io.apexkv.client.core.QuorumStamp;
import io.apexkv.client.core.Stamped;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Style;
import io.apexkv.console.text.ValueText;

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
  static void write(QuorumStamp stamp, Facts json) {
    json.add("stamp", "%016x%08x".formatted(stamp.time(), stamp.origin()));
    if (stamp.server() != 0) {
      json.add("written", stamp.instant().toString());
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
    Facts request = command(operation.verb()).add("key", operation.key());
    return of(outcome, operation.isWrite(), false).json(request, details(outcome), tookNanos);
  }

  /** As one line of JSON, of a command without a key. */
  String json(Verb verb, long tookNanos) {
    Facts details = result == Result.FINE ? new Facts() : new Facts().add("message", text);
    return json(command(verb), details, tookNanos);
  }

  String json(Facts request, Facts details, long tookNanos) {
    return request.add("outcome", word).addAll(details).add("micros", tookNanos / 1000).json();
  }

  static Facts command(Enum<?> verb) {
    return new Facts().add("command", verb.name());
  }

  static Facts details(Outcome outcome) {
    Facts json = new Facts();
    switch (outcome) {
      case Outcome.Value value -> json.add("value", value.bytes());
      case Outcome.Item item -> {
        json.add("value", item.value());
        json.add("version", item.version());
        json.add("created", item.created());
      }
      case Stamped stamped -> {
        stamped.value().ifPresent(value -> json.add("value", value));
        write(stamped.stamp(), json);
        json.add("sloppy", stamped.isSloppy());
      }
      case Outcome.Failed(String message) -> json.add("message", message);
      case Outcome.Unknown(String message) -> json.add("message", message);
      default -> {}
    }
    return json;
  }
}
