package io.apexkv.cli.repl;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.StatusReport;
import io.apexkv.cli.status.MetricsTable;
import io.apexkv.cli.status.StatusJson;
import io.apexkv.cli.status.StatusTable;
import io.apexkv.client.HistoryKeyspace;
import io.apexkv.client.Watch;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.RangeDeletion;
import io.apexkv.client.core.Stamped;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.console.shell.Printable;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.Style;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;

/** Runs statements one after the other and shows what came of each. */
final class Interpreter {

  /** The cluster that statements are about. */
  interface Target {

    /** Asks, and waits for the outcome. */
    Outcome ask(ClientRequest request);

    /** Begins a watch. */
    Watch watch(WatchRequest request);

    /** The keyspace of this name, if it is one with history. */
    default Optional<HistoryKeyspace> history(String name) {
      return Optional.empty();
    }

    /** The node that the user named; null if any will do. */
    @Nullable
    String address();

    /** Looks at all nodes; null if none answers. */
    @Nullable
    ClusterView view() throws IOException;
  }

  private final Target target;
  private final Screen screen;
  private final Form form;
  private Result worst = Result.FINE;
  private ChosenKeyspace keyspace = ChosenKeyspace.DEFAULT;

  /** How answers are written. */
  enum Form {
    /** A line in words. */
    WORDS,
    /** The same with how long it took. */
    TIMED,
    /** A JSON object on a line. */
    JSON,
    /** Only the bytes of a value; messages go to standard error. */
    RAW
  }

  Interpreter(Target target, Screen screen, Form form) {
    this.target = target;
    this.screen = screen;
    this.form = form;
  }

  /** The worst result so far. */
  Result worst() {
    return worst;
  }

  ChosenKeyspace keyspace() {
    return keyspace;
  }

  /** For the lines that follow. */
  StatementReader reader() {
    return new StatementReader(keyspace, target::history);
  }

  void use(ChosenKeyspace chosen) {
    keyspace = chosen;
  }

  /**
   * Runs a statement.
   *
   * @return false if it was the last
   */
  boolean run(Statement statement) throws IOException {
    Verb unsupported = keyspace.unsupported(statement);
    worst =
        worst.and(
            unsupported == null ? perform(statement) : tell(unsupported, keyspace.refusal(), 0));
    screen.out().flush();
    return !(statement instanceof Statement.Exit);
  }

  private Result perform(Statement statement) throws IOException {
    return switch (statement) {
      case Statement.Nothing() -> Result.FINE;
      case Statement.Exit() -> Result.FINE;
      case Statement.Operation operation -> operation(operation);
      case Statement.Transact transact -> transact(transact);
      case Statement.Listing listing -> new ScanRun(target, screen, form, listing, keyspace).run();
      case Statement.DeleteAll(Verb verb, RangeDeletion deletion) -> deleteAll(verb, deletion);
      case Statement.Follow follow -> new WatchPrinter(screen, form).run(follow, target);
      case Statement.Use(ChosenKeyspace chosen) -> {
        use(chosen); // even a wrong one: what follows is not meant for the one before
        yield tell(Verb.USE, chosen.check(target), 0);
      }
      case Statement.InHistory(HistoryKeyspace history, HistoryArguments words) ->
          new HistoryCommandRunner(history, words, new HistoryPrinter(screen, form, words)).run();
      case Statement.HistoryHelp() -> HistoryVerb.help(screen);
      case Statement.Ping() -> ping();
      case Statement.Metrics() -> metrics();
      case Statement.Status() -> status();
      case Statement.Help(Verb about) -> help(about, screen);
    };
  }

  private Result operation(Statement.Operation operation) {
    long began = System.nanoTime();
    Outcome outcome = keyspace.ask(operation, target);
    long took = System.nanoTime() - began;
    OutcomeText text = OutcomeText.of(outcome, operation.isWrite(), screen.terminal());
    if (form == Form.RAW) {
      raw(outcome, text);
    } else if (form == Form.JSON) {
      screen.say(OutcomeText.json(operation, outcome, took));
    } else {
      answer(outcome, text, took);
    }
    return text.result();
  }

  private Result transact(Statement.Transact statement) {
    long began = System.nanoTime();
    Outcome outcome =
        statement.verb() == Verb.LOCK
            ? LockTurn.await(statement, target, screen)
            : target.ask(statement.request());
    long took = System.nanoTime() - began;
    OutcomeText text = TransactionText.of(statement, outcome, screen.terminal());
    if (form == Form.JSON) {
      screen.say(TransactionText.json(statement, outcome, took));
    } else if (form != Form.RAW) {
      answer(outcome, text, took);
    } else if (statement.verb() == Verb.GETSET && outcome instanceof TransactionResult result) {
      screen.write(Objects.requireNonNullElse(result.get(0).value(), new byte[0]));
    } else if (text.result() == Result.FINE) {
      answer(outcome, text, took);
    } else {
      raw(outcome, text);
    }
    return text.result();
  }

  private Result deleteAll(Verb verb, RangeDeletion deletion) {
    long began = System.nanoTime();
    Outcome outcome = deletion.run(target::ask);
    long took = System.nanoTime() - began;
    OutcomeText text = OutcomeText.of(outcome, true, screen.terminal());
    if (form == Form.JSON) {
      Facts details = OutcomeText.details(outcome).add("deleted", deletion.count());
      screen.say(text.json(OutcomeText.command(verb), details, took));
    } else if (text.result() == Result.FINE) {
      say(Long.toString(deletion.count()), text.style(), took);
    } else if (form == Form.RAW) {
      raw(outcome, text);
    } else {
      answer(outcome, text, took);
    }
    return text.result();
  }

  private void raw(Outcome outcome, OutcomeText text) {
    if (outcome instanceof Outcome.Value value) {
      screen.write(value.bytes());
    } else if (outcome instanceof Stamped stamped && text.result() == Result.FINE) {
      stamped.value().ifPresent(screen::write);
      if (stamped.isSloppy()) {
        screen.err().println("(sloppy)");
      }
    } else if (text.result() != Result.FINE) {
      screen.err().println(text.text());
    }
  }

  private Result ping() {
    long began = System.nanoTime();
    Outcome outcome = target.ask(ClientRequest.ping(target.address()));
    return tell(Verb.PING, outcome, System.nanoTime() - began);
  }

  /** Shows an outcome that has no key and no value. */
  private Result tell(Verb verb, Outcome outcome, long tookNanos) {
    OutcomeText text = OutcomeText.of(outcome, false, screen.terminal());
    if (form == Form.JSON) {
      screen.say(text.json(verb, tookNanos));
    } else if (form == Form.RAW && verb != Verb.PING) {
      raw(outcome, text);
    } else {
      say(text.text(), text.style(), tookNanos);
    }
    return text.result();
  }

  private void say(String text, Style style, long tookNanos) {
    String time =
        form == Form.TIMED && tookNanos > 0
            ? "  " + screen.paint(Style.DIM, "(" + Amounts.took(tookNanos) + ")")
            : "";
    screen.say(screen.paint(style, text) + time);
  }

  /** A file or a pipe gets the text of a value unchanged, since a program may read it. */
  private void answer(Outcome outcome, OutcomeText text, long tookNanos) {
    if (outcome instanceof Outcome.Failed || outcome instanceof Outcome.Unknown) {
      say(Printable.of(text.text()), text.style(), tookNanos);
    } else if (screen.terminal() || form == Form.TIMED) {
      say(text.text(), text.style(), tookNanos);
    } else {
      screen.sayUnchanged(screen.paint(text.style(), text.text()));
    }
  }

  private Result metrics() throws IOException {
    ClusterView view = target.view();
    if (view == null) {
      return silence();
    }
    if (form == Form.JSON) {
      screen.say(StatusJson.of(StatusReport.collect(view)));
    } else {
      screen.table(MetricsTable.of(view));
    }
    boolean lacksNode =
        view.nodes().stream()
            .anyMatch(node -> view.expects(node.node()) && node.description() == null);
    return lacksNode ? Result.NO : Result.FINE;
  }

  private Result status() throws IOException {
    ClusterView view = target.view();
    if (view == null) {
      return silence();
    }
    StatusReport report = StatusReport.collect(view);
    if (form == Form.JSON) {
      screen.say(StatusJson.of(report));
    } else {
      new StatusTable(report.view(), target.address() == null, screen).print(report);
    }
    return report.health().isHealthy() ? Result.FINE : Result.NO;
  }

  private Result silence() {
    screen.say(screen.paint(Style.BAD, "no node answers"));
    return Result.NO;
  }

  /** Explains one command, or lists all. */
  static Result help(@Nullable Verb about, Screen screen) {
    if (about != null) {
      screen.say(about.synopsis + "   " + about.summary);
      screen.say("for example: " + about.example);
      return Result.FINE;
    }
    for (Verb verb : Verb.values()) {
      screen.say("  %-22s  %s".formatted(verb.synopsis, verb.summary));
    }
    screen.say("");
    screen.say("A keyspace with history has other commands: HELP history");
    screen.say("A value is the rest of the line. Put other words with spaces in quotes:");
    screen.say("'as it is', or \"with \\n \\t \\x00\".");
    return Result.FINE;
  }
}
