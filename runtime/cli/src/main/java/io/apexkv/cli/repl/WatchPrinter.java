package io.apexkv.cli.repl;

import io.apexkv.cli.repl.Interpreter.Form;
import io.apexkv.client.ApexException;
import io.apexkv.client.FailedException;
import io.apexkv.client.Watch;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.WatchEvent;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.Style;
import io.apexkv.console.text.ValueText;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import java.time.Duration;
import java.util.Optional;

/** Runs a WATCH: prints a line for each change, as soon as it comes. */
final class WatchPrinter {
  private static final Duration LOOK_AGAIN = Duration.ofSeconds(1);

  private final Screen screen;
  private final Form form;
  private boolean isCutOff;

  WatchPrinter(Screen screen, Form form) {
    this.screen = screen;
    this.form = form;
  }

  /** Returns after the count, when the thread is interrupted, or when nobody reads the output. */
  Result run(Statement.Follow statement, Interpreter.Target target) {
    try (Watch watch = target.watch(statement.request())) {
      if (screen.terminal() && (form == Form.WORDS || form == Form.TIMED)) {
        screen.say(screen.paint(Style.DIM, "Watching. Ctrl-C ends it."));
      }
      // To ask for an error also flushes the output.
      for (long i = 0; i < statement.count() && !screen.out().checkError(); i++) {
        print(awaitEvent(watch), watch);
      }
      return Result.FINE;
    } catch (ApexException ended) {
      String message = String.valueOf(ended.getMessage());
      return Thread.interrupted() || ErrorCause.CLOSED.matches(message)
          ? Result.FINE
          : failed(message);
    }
  }

  /** Says when the watch loses its leader, and when it has one again. */
  private WatchEvent awaitEvent(Watch watch) {
    Optional<WatchEvent> event = Optional.empty();
    while (event.isEmpty()) {
      try {
        event = watch.next(LOOK_AGAIN);
      } catch (FailedException failed) {
        if (!ErrorWord.NO_LEADER.matches(failed.getMessage())) {
          throw failed;
        }
      }
      if (watch.isCutOff() != isCutOff) {
        isCutOff = !isCutOff;
        screen
            .err()
            .println(
                isCutOff
                    ? "No leader answers, so changes may be missing. The watch continues."
                    : "A leader answers again.");
        screen.err().flush();
      }
    }
    return event.get();
  }

  private Result failed(String message) {
    OutcomeText text = OutcomeText.of(new Outcome.Failed(message), false, false);
    switch (form) {
      case JSON -> screen.say(text.json(Verb.WATCH, 0));
      case RAW -> screen.err().println(text.text());
      case WORDS, TIMED -> screen.say(screen.paint(text.style(), text.text()));
    }
    return text.result();
  }

  private void print(WatchEvent event, Watch watch) {
    switch (form) {
      case JSON -> screen.say(json(event, watch.position().toString()));
      case RAW -> {
        screen.write(event.value());
        screen.say("");
      }
      case WORDS, TIMED -> screen.say(words(event));
    }
  }

  /** Always quoted as for a terminal, so that each change has one line. */
  private String words(WatchEvent event) {
    byte[] previous = event.previous();
    String was = previous == null ? "" : ", was " + ValueText.shown(previous, true);
    return event.kind()
        + " "
        + ValueText.shown(event.key(), true)
        + (event.kind() == WatchEvent.Kind.PUT ? " " + ValueText.shown(event.value(), true) : "")
        + screen.paint(Style.DIM, "  (version " + event.version() + was + ")");
  }

  private static String json(WatchEvent event, String position) {
    Facts json = OutcomeText.command(Verb.WATCH).add("change", event.kind().name());
    json.add("key", event.key());
    if (event.kind() == WatchEvent.Kind.PUT) {
      json.add("value", event.value());
    }
    json.add("version", event.version());
    byte[] previous = event.previous();
    if (previous != null) {
      json.add("previous", previous);
      json.add("previousVersion", event.previousVersion());
    }
    return json.add("position", position).json();
  }
}
