package io.apexkv.cli.repl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.console.text.Screen;
import io.apexkv.console.text.Style;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jline.reader.Candidate;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/**
 * The prompt at a terminal, with a history (kept in the home directory) and tab completion. An
 * invalid line does not end it.
 */
final class Prompt {

  private static final String HISTORY = ".apexkv_history";

  private final Interpreter interpreter;
  private final Screen screen;
  private final StatementReader parser;

  Prompt(Interpreter interpreter, Screen screen) {
    this.interpreter = interpreter;
    this.screen = screen;
    parser = interpreter.reader();
  }

  /** Reads and runs lines until EXIT or Ctrl-D. */
  void run(String greeting) throws IOException {
    screen.say(greeting);
    screen.out().flush();
    try (Terminal terminal = terminal()) {
      LineReader reader = reader(terminal);
      boolean more = true;
      while (more) {
        try {
          more = runLine(reader.readLine(prompt()), terminal);
        } catch (UserInterruptException cancelled) {
          // Ctrl-C takes back what was typed, no more.
        } catch (EndOfFileException end) {
          more = false;
        }
      }
    }
  }

  private String prompt() {
    ChosenKeyspace keyspace = interpreter.keyspace();
    return screen.paint(
            Style.BOLD, keyspace.isDefault() ? "apex>" : "apex " + keyspace.name() + ">")
        + " ";
  }

  /**
   * Opens the terminal without asking it how it draws emoji. JLine would wait for the answer, and
   * would lose what the user types or pastes before the prompt appears.
   */
  private static Terminal terminal() throws IOException {
    return TerminalBuilder.builder().system(true).graphemeCluster(false).build();
  }

  private boolean runLine(String line, Terminal terminal) throws IOException {
    try {
      Statement statement = parser.parse(new LineWords(line.getBytes(UTF_8)));
      boolean waits =
          statement instanceof Statement.Follow
              || (statement instanceof Statement.InHistory in
                  && in.words().verb == HistoryVerb.WATCH)
              || (statement instanceof Statement.Transact each && each.verb() == Verb.LOCK);
      return waits ? runUntilCtrlC(statement, terminal) : interpreter.run(statement);
    } catch (BadLine bad) {
      screen.say(screen.paint(Style.WARNING, bad.sentence()));
      screen.out().flush();
      return true;
    }
  }

  /** Ctrl-C ends this statement, and not the program. */
  private boolean runUntilCtrlC(Statement statement, Terminal terminal) throws IOException {
    Thread thread = Thread.currentThread();
    Terminal.SignalHandler usual =
        terminal.handle(Terminal.Signal.INT, signal -> thread.interrupt());
    try {
      return interpreter.run(statement);
    } finally {
      terminal.handle(Terminal.Signal.INT, usual);
    }
  }

  private static LineReader reader(Terminal terminal) {
    DefaultParser parser = new DefaultParser();
    parser.setEscapeChars(null); // what is escaped is for Words to say
    parser.setEofOnUnclosedQuote(false);
    LineReaderBuilder builder =
        LineReaderBuilder.builder()
            .terminal(terminal)
            .appName("apex")
            .parser(parser)
            .completer((reader, line, candidates) -> complete(line, candidates))
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
            .option(LineReader.Option.CASE_INSENSITIVE, true);
    Path home = Path.of(System.getProperty("user.home"));
    if (Files.isWritable(home)) { // a service's user may have none
      builder.variable(LineReader.HISTORY_FILE, home.resolve(HISTORY));
    }
    return builder.build();
  }

  /** Offers commands, and words that a command understands. */
  static void complete(ParsedLine line, List<Candidate> candidates) {
    String first = line.words().isEmpty() ? "" : line.words().getFirst().toUpperCase(Locale.ROOT);
    if (line.wordIndex() == 0 || (line.wordIndex() == 1 && first.equals(Verb.HELP.name()))) {
      for (Verb verb : Verb.values()) {
        candidates.add(
            new Candidate(verb.name(), verb.name(), null, verb.summary, null, null, true));
      }
    } else if (line.wordIndex() == 2 && first.equals(Verb.CAS.name())) {
      candidates.add(option(Statement.ABSENT, "the key must not exist"));
      candidates.add(option(Statement.VERSION, "the value must have the version that follows"));
    }
  }

  private static Candidate option(String word, String meaning) {
    return new Candidate(word, word, null, meaning, null, null, true);
  }
}
