package io.apexkv.cli.repl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.repl.Interpreter.Form;
import io.apexkv.cli.status.Reachable;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.console.command.AddressConverter;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.wire.RevisionRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex cli}: commands to a cluster. */
@Command(
    name = CliCommand.NAME,
    customSynopsis = "apex cli [OPTIONS] [HOST:PORT]... [COMMAND]",
    description = {
      "Runs GET, PUT, DEL, CAS and other commands on the local cluster, or on the"
          + " cluster at HOST:PORT.",
      "Give one command as arguments, or several with -c options or through a pipe (one per line; a"
          + " line that begins with # is a comment). Without a command you get a prompt.",
      "In a line, a value is everything up to the end of the line. If it seems to have a comment or"
          + " an option, such as NX or --ttl, it needs quotes. Other words with spaces need"
          + " 'single' or \"double\" quotes; in double quotes you can write \\n"
          + " \\r"
          + " \\t \\\\ \\\" \\' and \\xHH. Arguments are taken as your shell passes them, in UTF-8."
          + " Everything after -- belongs to the command, even if it looks like an option.",
      "You can give any node: the command finds the leaders by itself. A write without a definite"
          + " answer is UNKNOWN: it may or may not have been applied."
    },
    exitCodeList = {
      "0:Every command succeeded. (A prompt always exits with 0.)",
      "1:A command did not find its key, did not swap, took its ELSE, FAILED, or showed a cluster"
          + " that is not healthy.",
      "2:The outcome of a command is UNKNOWN.",
      "3:No node could be reached.",
      "64:Invalid command or option. If it was given with -c, no command was run."
    },
    footer = {
      "  ./apex cli",
      "  ./apex cli PUT greeting hello, world",
      "  ./apex cli GET greeting",
      "  ./apex cli WATCH greeting",
      "  ./apex cli --keyspace carts PUT alice milk",
      "  ./apex cli --keyspace config GET colour --revision 7",
      "  ./apex cli 10.0.0.1:7001 10.0.0.2:7001 -c \"CAS owner --absent me\" -c STATUS",
      "  printf 'PUT a 1\\nPUT b 2\\n' | ./apex cli",
      "  ./apex cli -x PUT photo < photo.png",
      "  ./apex cli --raw GET photo > photo.png"
    })
public final class CliCommand extends ApexCommand {

  /** The command's name. */
  static final String NAME = "cli";

  @Parameters(
      arity = "0..*",
      paramLabel = "HOST:PORT",
      completionCandidates = Verb.Names.class,
      description =
          "Nodes of the cluster. One reachable node is enough. Write them before the"
              + " command. Default: the local cluster.")
  private List<String> words = new ArrayList<>();

  @Option(
      names = "--servers",
      split = ",",
      paramLabel = "HOST:PORT",
      converter = AddressConverter.class,
      description = "Nodes of the cluster; an alternative to the HOST:PORT arguments.")
  private List<String> servers = List.of();

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "Selects this keyspace, like USE. For a history keyspace, see HELP history.")
  private String keyspace = ChosenKeyspace.DEFAULT.name();

  @Option(
      names = {"-c", "--command"},
      paramLabel = "COMMAND",
      description = "Runs this command and exits. Can be given several times.")
  private List<String> lines = List.of();

  @Option(
      names = "-x",
      description = "Reads the command's last word from standard input: all bytes up to its end.")
  private boolean fromInput;

  @Option(
      names = "--raw",
      description =
          "Writes only the bytes of the value. Messages such as (not found) go to standard error.")
  private boolean raw;

  @Option(names = "--json", description = "Writes each answer as one line of JSON.")
  private boolean json;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Durations.InSeconds.class,
      defaultValue = "5",
      description = "Timeout of each command, including retries. Default: ${DEFAULT-VALUE}.")
  private int timeoutSeconds;

  @Mixin private DirOption dir;

  @Override
  public Integer call() throws IOException {
    Screen screen = Screen.of(spec);
    if (timeoutSeconds < 1) {
      throw new UserMistake("--timeout is " + timeoutSeconds + ".", "Give 1 or more seconds.");
    }
    if (raw && json) {
      throw new UserMistake("both --raw and --json are given.", "Give one of them.");
    }
    ChosenKeyspace chosen = chosenKeyspace();
    List<String> addresses = new ArrayList<>(servers);
    words.stream().takeWhile(CliArguments::isAddress).forEach(addresses::add);
    try (CliTarget target = new CliTarget(addresses, dir, Duration.ofSeconds(timeoutSeconds))) {
      List<Statement> statements =
          statements(
              words.stream().dropWhile(CliArguments::isAddress).toList(),
              new StatementReader(chosen, target::history));
      if (statements.size() == 1 && statements.getFirst() instanceof Statement.Help(Verb about)) {
        return Interpreter.help(about, screen).exitCode;
      }
      if (statements.equals(List.of(new Statement.HistoryHelp()))) {
        return HistoryVerb.help(screen).exitCode;
      }
      Reachable nodes = target.nodes();
      boolean prompting = statements.isEmpty() && !json && !raw && screen.canAsk();
      Form form = raw ? Form.RAW : json ? Form.JSON : prompting ? Form.TIMED : Form.WORDS;
      Interpreter interpreter = new Interpreter(target, screen, form);
      interpreter.use(chosen);
      if (prompting) {
        new Prompt(interpreter, screen).run(greeting(nodes));
        return ExitCodes.OK;
      }
      if (statements.isEmpty()) {
        if (!runPiped(System.in, interpreter, screen)) {
          return ExitCodes.NOT_READ;
        }
      } else {
        runAll(statements, interpreter);
      }
      return interpreter.worst().exitCode;
    } catch (UncheckedIOException unreadable) {
      throw unreadable.getCause();
    }
  }

  private ChosenKeyspace chosenKeyspace() {
    try {
      return new ChosenKeyspace(keyspace);
    } catch (IllegalArgumentException invalid) {
      throw new UserMistake(invalid.getMessage() + ".", "To see all names: ./apex keyspace list");
    }
  }

  /** What the arguments or -c options say, understood before anything is run. */
  private List<Statement> statements(List<String> command, StatementReader parser)
      throws IOException {
    if (!command.isEmpty() && !lines.isEmpty()) {
      throw new UserMistake(
          "there is a command in the arguments, '" + command.getFirst() + "', and one in -c.",
          "Give all of them with -c.");
    }
    List<CommandWords> all = new ArrayList<>(CliArguments.commands(command));
    for (String line : lines) {
      all.add(new LineWords(line.getBytes(UTF_8)));
    }
    if (fromInput) {
      if (all.size() != 1) {
        throw new UserMistake(
            "-x takes the last word of one command from standard input, and there are "
                + all.size()
                + " commands.",
            "For example: " + ShellLine.apex(NAME, "-x", "PUT", "photo") + " < photo.png");
      }
      // More than any kind of keyspace takes, so that a value is refused and never cut.
      all.set(
          0,
          all.getFirst()
              .andThen(
                  System.in.readNBytes(
                      RevisionRequest.maxMvccValueBytes(ClientRequest.MAX_VALUE_BYTES) + 1)));
    }
    List<Statement> statements = new ArrayList<>();
    for (CommandWords words : all) {
      try {
        statements.add(parser.parse(words));
      } catch (BadLine bad) {
        throw new UserMistake(
            bad.sentence(),
            (all.size() > 1 ? "No command was run. " : "")
                + "To see all commands: "
                + ShellLine.apex(NAME, Verb.HELP.name()));
      }
    }
    return statements;
  }

  private static String greeting(Reachable nodes) {
    return "Connected to "
        + String.join(", ", nodes.addresses())
        + ". HELP lists the commands, Tab completes them, EXIT leaves.";
  }

  private static void runAll(List<Statement> statements, Interpreter interpreter)
      throws IOException {
    for (Statement statement : statements) {
      if (!interpreter.run(statement)) {
        return;
      }
    }
  }

  /** Runs lines up to the last; false if nobody reads the answers any more. */
  private static boolean runPiped(InputStream in, Interpreter interpreter, Screen screen)
      throws IOException {
    PipedLines lines = new PipedLines(in);
    StatementReader parser = interpreter.reader();
    try {
      for (byte[] line = lines.next(); line != null; line = lines.next()) {
        if (!interpreter.run(parser.parse(new LineWords(line)))) {
          return true;
        }
        if (screen.out().checkError()) {
          return false;
        }
      }
    } catch (BadLine bad) {
      throw new UserMistake(
          place(lines) + bad.sentence(),
          "The lines before it were run. This line and those after it were not.");
    }
    return true;
  }

  private static String place(PipedLines lines) {
    return "line " + lines.number() + " of the input: ";
  }
}
