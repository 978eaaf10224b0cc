package io.apexkv.cli.repl;

import io.apexkv.cli.repl.Interpreter.Form;
import io.apexkv.client.ApexException;
import io.apexkv.client.FailedException;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryStatus;
import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.LeaseState;
import io.apexkv.client.history.StepResult;
import io.apexkv.console.shell.Printable;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.Style;
import io.apexkv.console.text.ValueText;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Prints the result of one {@code apex cli} command on a keyspace with history. */
final class HistoryPrinter {

  private final Screen screen;
  private final Form form;
  private final HistoryArguments arguments;
  private final long beganNanos = System.nanoTime();
  private boolean wasDisconnected;

  HistoryPrinter(Screen screen, Form form, HistoryArguments arguments) {
    this.screen = screen;
    this.form = form;
    this.arguments = arguments;
  }

  /** Flushes the output, and returns whether it is still open. */
  boolean hasReader() {
    return !screen.out().checkError();
  }

  Result found(KeyVersion version) {
    if (form == Form.RAW) {
      screen.write(version.value());
      return Result.FINE;
    }
    String lease = version.lease() == 0 ? "" : ", lease " + id(version.lease());
    String more =
        arguments.verb == HistoryVerb.ITEM ? "  (revision " + version.revision() + lease + ")" : "";
    return end(plain(ValueText.shown(version.value(), screen.terminal()) + more), facts(version));
  }

  Result notFound() {
    return end(OutcomeText.of(new Outcome.NotFound(), false, false), new Facts());
  }

  Result done(long revision) {
    return changed("OK", revision, new Facts());
  }

  Result deleted(StepResult result) {
    String text = arguments.isPrefix ? "deleted " + Amounts.count(result.changes(), "key") : "OK";
    return result.changes() == 0
        ? notFound()
        : changed(text, result.revision(), new Facts().add("deleted", result.changes()));
  }

  private Result changed(String text, long revision, Facts facts) {
    OutcomeText line =
        new OutcomeText("OK", text + "  (revision " + revision + ")", Style.GOOD, Result.FINE);
    return form == Form.RAW ? Result.FINE : end(line, facts.add("revision", revision));
  }

  Result status(HistoryStatus status) {
    Facts facts = new Facts().add("revision", status.revision()).add("compacted", status.floor());
    return end(plain(Long.toString(status.revision())), facts);
  }

  Result granted(LeaseState lease) {
    return end(plain(id(lease.id())), facts(lease));
  }

  Result leases(List<LeaseState> leases) {
    for (LeaseState lease : leases) {
      String left = Amounts.span(Duration.ofMillis(lease.leftMillis()));
      screen.say(form == Form.JSON ? facts(lease).json() : id(lease.id()) + " ends in " + left);
    }
    return endOfRows(leases.size(), new Facts());
  }

  /** Quoted also in a pipe, so that each key has one line. */
  void row(KeyVersion version) {
    if (form != Form.JSON) {
      screen.say(
          quoted(version.key())
              + (arguments.verb == HistoryVerb.SCAN ? " = " + quoted(version.value()) : ""));
      return;
    }
    screen.say(new Facts().add("key", version.key()).addAll(facts(version)).json());
  }

  Result endOfRows(long count, Facts facts) {
    boolean isShown = form == Form.JSON || (form == Form.TIMED && count == 0);
    return isShown
        ? end(new OutcomeText("OK", "(none)", Style.DIM, Result.FINE), facts)
        : Result.FINE;
  }

  void watching() {
    if (screen.terminal() && (form == Form.WORDS || form == Form.TIMED)) {
      screen.say(screen.paint(Style.DIM, "Watching. Ctrl-C ends it."));
    }
  }

  void reportConnectivity(boolean isCutOff) {
    if (isCutOff != wasDisconnected) {
      wasDisconnected = isCutOff;
      screen
          .err()
          .println(
              isCutOff ? "No leader answers. The watch waits for one." : "A leader answers again.");
      screen.err().flush();
    }
  }

  void change(KeyChange change) {
    switch (form) {
      case JSON -> screen.say(facts(change).json());
      case RAW -> {
        screen.write(change.version().value());
        screen.say("");
      }
      case WORDS, TIMED -> screen.say(line(change));
    }
  }

  private String line(KeyChange change) {
    KeyVersion version = change.version();
    KeyVersion previous = change.previous();
    String key = quoted(version.key());
    String was = previous == null ? "" : ", was " + quoted(previous.value());
    return (version.isDeletion() ? "DELETED " + key : "PUT " + key + " " + quoted(version.value()))
        + screen.paint(Style.DIM, "  (revision " + version.revision() + was + ")");
  }

  Result failed(ApexException ended) {
    String message = Printable.of(String.valueOf(ended.getMessage()));
    Outcome outcome =
        ended instanceof FailedException failed
            ? new Outcome.Failed(
                failed.historyFailure().flatMap(HistoryPrinter::withBounds).orElse(message))
            : new Outcome.Unknown(message);
    return end(
        OutcomeText.of(outcome, arguments.verb.writes(), false), OutcomeText.details(outcome));
  }

  private static Optional<String> withBounds(HistoryFailure failure) {
    return switch (failure.reason()) {
      case COMPACTED ->
          Optional.of("COMPACTED: the oldest revision that is kept is " + failure.floor());
      case FUTURE -> Optional.of("FUTURE: the newest revision is " + failure.revision());
      default -> Optional.empty();
    };
  }

  private Result end(OutcomeText text, Facts details) {
    long tookNanos = System.nanoTime() - beganNanos;
    String line = screen.paint(text.style(), text.text());
    boolean isOnlyData =
        form == Form.RAW
            || arguments.verb == HistoryVerb.SCAN
            || arguments.verb == HistoryVerb.KEYS;
    if (form == Form.JSON) {
      Facts request = OutcomeText.command(arguments.verb);
      if (arguments.key.length > 0) {
        request.add(arguments.isPrefix ? "prefix" : "key", arguments.key);
      }
      screen.say(text.json(request, details, tookNanos));
    } else if (isOnlyData && text.result() != Result.FINE) {
      screen.out().flush();
      screen.err().println(text.text());
    } else if (form == Form.TIMED) {
      screen.say(line + "  " + screen.paint(Style.DIM, "(" + Amounts.took(tookNanos) + ")"));
    } else if (screen.terminal()) {
      screen.say(line);
    } else {
      screen.sayUnchanged(line);
    }
    return text.result();
  }

  private Facts facts(KeyChange change) {
    Facts json = OutcomeText.command(Verb.WATCH);
    json.add("change", change.version().isDeletion() ? "DELETED" : "PUT");
    json.add("key", change.version().key());
    json.addAll(facts(change.version()));
    KeyVersion previous = change.previous();
    if (previous != null) {
      json.add("previous", previous.value());
      json.add("previousRevision", previous.revision());
    }
    return json;
  }

  private Facts facts(KeyVersion version) {
    Facts json = new Facts();
    if (!version.isDeletion() && arguments.verb != HistoryVerb.KEYS) {
      json.add("value", version.value());
      json.add("created", version.created());
      json.add("writes", version.writes());
    }
    json.add("revision", version.revision());
    return version.lease() == 0 ? json : json.add("lease", id(version.lease()));
  }

  private static Facts facts(LeaseState lease) {
    return new Facts()
        .add("lease", id(lease.id()))
        .add("timeToLiveMillis", lease.timeToLiveMillis())
        .add("leftMillis", lease.leftMillis());
  }

  private static OutcomeText plain(String text) {
    return new OutcomeText("OK", text, Style.PLAIN, Result.FINE);
  }

  private static String quoted(byte[] bytes) {
    return ValueText.shown(bytes, true);
  }

  private static String id(long lease) {
    return HexFormat.of().toHexDigits(lease);
  }
}
