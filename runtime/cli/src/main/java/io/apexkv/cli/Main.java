package io.apexkv.cli;

import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.cli.asetcd.AsEtcdCommand;
import io.apexkv.cli.backup.BackupCommand;
import io.apexkv.cli.backup.MigrateCommand;
import io.apexkv.cli.backup.RestoreCommand;
import io.apexkv.cli.config.RemovedOptions;
import io.apexkv.cli.etcd.EtcdCommand;
import io.apexkv.cli.exchange.ExportCommand;
import io.apexkv.cli.exchange.ImportCommand;
import io.apexkv.cli.local.DownCommand;
import io.apexkv.cli.local.KillCommand;
import io.apexkv.cli.local.LogsCommand;
import io.apexkv.cli.local.RestartCommand;
import io.apexkv.cli.local.ScrubCommand;
import io.apexkv.cli.local.TransferCommand;
import io.apexkv.cli.local.UpCommand;
import io.apexkv.cli.node.FormatCommand;
import io.apexkv.cli.node.NodeCommand;
import io.apexkv.cli.offline.InspectCommand;
import io.apexkv.cli.offline.ReadmitCommand;
import io.apexkv.cli.offline.VerifyCommand;
import io.apexkv.cli.process.TrainCommand;
import io.apexkv.cli.repl.CliArguments;
import io.apexkv.cli.repl.CliCommand;
import io.apexkv.cli.server.ExplainCommand;
import io.apexkv.cli.server.KeyspaceCommand;
import io.apexkv.cli.server.RefoundCommand;
import io.apexkv.cli.server.RingCommand;
import io.apexkv.cli.server.SalvageCommand;
import io.apexkv.cli.server.ServerCommand;
import io.apexkv.cli.status.StatusCommand;
import io.apexkv.cli.tls.CertsCommand;
import io.apexkv.cli.users.RoleCommand;
import io.apexkv.cli.users.UserCommand;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.BooleanConverter;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.MoreCommands;
import io.apexkv.console.command.PathConverter;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.command.Version;
import io.apexkv.console.shell.FileProblem;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.shell.TextInput;
import io.apexkv.console.text.ByteWriter;
import io.apexkv.console.text.ControlCharacterFilter;
import io.apexkv.console.text.Paragraph;
import io.apexkv.console.text.StandardError;
import io.apexkv.console.text.TerminalWidth;
import io.apexkv.server.node.StartRefused;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CompletionException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The entry point of {@code ./apex COMMAND ...}.
 *
 * <p>If the user made a mistake, in the arguments or as a {@link UserMistake} that a command
 * throws, one paragraph on standard error says what was wrong and what to do. An {@link
 * IOException} is reported in the same way. Any other exception is a bug in ApexKV, and shows its
 * stack trace.
 */
@Command(
    name = "apex",
    description = {
      "ApexKV: a distributed, linearizable key-value store, and the simulator that tests it.",
      "",
      "First steps:",
      "  ./apex up                      start a cluster on this machine",
      "  ./apex cli PUT greeting hello  write a key",
      "  ./apex cli GET greeting        read it",
      "  ./apex down                    stop the cluster",
      "",
      "For a remote cluster, add --servers HOST:PORT."
    },
    optionListHeading = "%nOptions:%n",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    synopsisSubcommandLabel = "COMMAND",
    commandListHeading = "",
    exitCodeListHeading = "%nExit codes (a command's own help lists any others):%n",
    exitCodeList = {
      ExitCodes.OK_TEXT,
      ExitCodes.FAILED_TEXT,
      ExitCodes.WRONG_USE_TEXT,
      "69:No Java 25 was found.",
      ExitCodes.BUG_TEXT
    },
    footer = "%n'apex COMMAND --help' shows the options, examples and exit codes of one command.")
public final class Main {

  private static final int HELP_COLUMNS = 80;

  /**
   * These may run for long, so they stop when nobody reads their output. Others finish their work.
   */
  private static final Set<String> LONG =
      Set.of(
          "logs",
          "chaos",
          "demo",
          "sim",
          "scenario",
          "mutants",
          "check",
          "replay",
          "bench",
          "export",
          "inspect");

  /** These select no certificate by the name that a TLS client asks for. */
  private static final Set<String> WITHOUT_SERVER_NAMES = Set.of("etcd", "as-etcd");

  private static final Map<String, String> OTHER_NAMES = Map.of("start", "up", "stop", "down");

  private static final List<Class<?>> FIRST =
      List.of(
          UpCommand.class,
          CliCommand.class,
          StatusCommand.class,
          KillCommand.class,
          RestartCommand.class,
          LogsCommand.class,
          DownCommand.class);

  /** Listed last, after those of {@link MoreCommands}. */
  private static final List<Class<?>> LAST =
      List.of(
          KeyspaceCommand.class,
          UserCommand.class,
          RoleCommand.class,
          ServerCommand.class,
          RingCommand.class,
          ExplainCommand.class,
          SalvageCommand.class,
          RefoundCommand.class,
          TransferCommand.class,
          BackupCommand.class,
          RestoreCommand.class,
          ExportCommand.class,
          ImportCommand.class,
          MigrateCommand.class,
          ScrubCommand.class,
          VerifyCommand.class,
          ReadmitCommand.class,
          InspectCommand.class,
          TrainCommand.class,
          CertsCommand.class,
          FormatCommand.class,
          NodeCommand.class,
          EtcdCommand.class,
          AsEtcdCommand.class,
          CompletionCommand.class,
          Version.class,
          CommandLine.HelpCommand.class);

  private Main() {}

  /** Runs one command and ends the process with its exit code. */
  public static void main(String[] args) {
    Locale.setDefault(Locale.ROOT); // numbers look alike everywhere
    if (args.length > 0 && WITHOUT_SERVER_NAMES.contains(args[0])) {
      EndpointTls.ignoreServerNames(); // it affects the whole process, so no command may call it
    }
    StandardOutput standard =
        new StandardOutput(
            new FileOutputStream(FileDescriptor.out), args.length > 0 && LONG.contains(args[0]));
    PrintStream out =
        new PrintStream(new BufferedOutputStream(standard), false, StandardCharsets.UTF_8);
    System.setOut(out);
    int code;
    try {
      code = run(args, out, System.err, Boolean.getBoolean("apex.colour"));
      out.flush();
    } catch (StandardOutput.Closed closed) {
      code = ExitCodes.FAILED;
    }
    System.exit(standard.exitCode(code, System.err));
  }

  /**
   * Runs one command in this process.
   *
   * @param colour whether what goes to {@code out} may carry escape sequences; the launcher sees
   *     whether it is a terminal and whether NO_COLOR is set. Of {@code err} see {@link
   *     StandardError}
   * @return its exit code
   */
  public static int run(String[] args, PrintStream out, PrintStream err, boolean colour) {
    CommandLine apex =
        commandLine(neededBy(args))
            .setOut(new ByteWriter(out, new ControlCharacterFilter(colour, args)))
            .setErr(new ByteWriter(err, new ControlCharacterFilter(colour || isErrStyled(), args)))
            .setColorScheme(CommandLine.Help.defaultColorScheme(colour ? Ansi.ON : Ansi.OFF));
    if (args.length == 0) {
      return usage(apex);
    }
    String[] arranged;
    try {
      requireDecoded(args);
      arranged = CliArguments.arranged(apex, AddressArguments.arranged(apex, args));
    } catch (UserMistake mistake) {
      return explain(mistake, apex);
    }
    return apex.execute(arranged);
  }

  /** Java replaces the bytes that it can't decode, so two keys could become one. */
  private static void requireDecoded(String[] args) {
    for (int i = 0; i < args.length; i++) {
      if (args[i].indexOf(TextInput.REPLACEMENT) >= 0) {
        throw new UserMistake(
            "argument " + (i + 1) + " is not UTF-8, or has the replacement character U+FFFD.",
            "Use a terminal and a locale with UTF-8. For other bytes in a key or value, write"
                + " escapes: "
                + ShellLine.apex("cli", "-c", "GET \"\\xe4\""));
      }
    }
  }

  /** All commands, with nothing said yet about where output goes. */
  static CommandLine commandLine() {
    return commandLine(commands());
  }

  private static List<Class<?>> commands() {
    List<Class<?>> all = new ArrayList<>(FIRST);
    ServiceLoader.load(MoreCommands.class).forEach(more -> all.addAll(more.commands()));
    all.addAll(LAST);
    return all;
  }

  /** Only the command that the arguments name, if any: picocli needs a second to read them all. */
  private static List<Class<?>> neededBy(String[] args) {
    List<Class<?>> all = commands();
    for (Class<?> command : all) {
      Command about = Objects.requireNonNull(command.getAnnotation(Command.class));
      boolean needsAll = about.helpCommand() || command == CompletionCommand.class;
      if (args.length > 0 && about.name().equals(args[0]) && !needsAll) {
        return List.of(command);
      }
    }
    return all;
  }

  private static CommandLine commandLine(List<Class<?>> commands) {
    CommandLine apex = new CommandLine(new Main());
    apex.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandGroups::render);
    commands.forEach(apex::addSubcommand);
    SecurityOptionInstaller.install(apex);
    CommandLine help = apex.getSubcommands().get("help");
    if (help != null) {
      completeHelpOfHelp(help.getCommandSpec().usageMessage());
    }
    return apex.setExpandAtFiles(false) // a value may begin with @
        .registerConverter(int.class, Main::wholeNumber)
        .registerConverter(Integer.class, Main::wholeNumber)
        .registerConverter(boolean.class, new BooleanConverter())
        .registerConverter(Path.class, new PathConverter())
        .setUsageHelpWidth(HELP_COLUMNS)
        .setUsageHelpLongOptionsMaxWidth(HELP_COLUMNS / 3)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExecutionStrategy(Main::execute)
        .setParameterExceptionHandler((wrong, args) -> refuse(wrong))
        .setExecutionExceptionHandler((thrown, command, parsed) -> explain(thrown, command));
  }

  private static int execute(ParseResult parsed) {
    CommandLine command = parsed.asCommandLineList().getLast();
    try {
      Integer helped = CommandLine.executeHelpRequest(parsed);
      if (helped != null) {
        return helped;
      }
      SecurityOptionInstaller.apply(command.getCommandSpec(), System.getenv());
    } catch (UserMistake | StandardOutput.Closed failed) {
      return explain(failed, command);
    }
    return new CommandLine.RunLast().execute(parsed);
  }

  /** Picocli's own command has neither examples nor exit codes. */
  private static void completeHelpOfHelp(UsageMessageSpec help) {
    help.exitCodeListHeading(ApexCommand.EXIT_CODES)
        .exitCodeList(UsageMessageSpec.keyValuesMap(ExitCodes.OK_TEXT, ExitCodes.WRONG_USE_TEXT))
        .footerHeading(ApexCommand.EXAMPLES)
        .footer("  ./apex help", "  ./apex help up");
  }

  private static int wholeNumber(String text) {
    try {
      return Integer.parseInt(text.strip());
    } catch (NumberFormatException other) {
      throw new TypeConversionException("'" + text + "' is not a whole number");
    }
  }

  private static int usage(CommandLine apex) {
    apex.usage(apex.getErr(), colourOfErrors());
    return ExitCodes.WRONG_USE;
  }

  private static int refuse(ParameterException wrong) {
    CommandLine command = wrong.getCommandLine();
    String help = command.getCommandSpec().qualifiedName() + " --help";
    complain(command, asSentence(wrong) + " See '" + help + "'.");
    return ExitCodes.WRONG_USE;
  }

  /** Prints what a command threw, and says with what code to exit. */
  static int explain(Exception thrown, CommandLine command) {
    if (thrown instanceof StandardOutput.Closed) {
      return ExitCodes.FAILED; // StandardOutput reports it
    }
    Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    if (cause instanceof UserMistake mistake) { // also of a thread that asked a node
      complain(command, Advice.completed(mistake.paragraph(), command));
      return mistake.exitCode();
    }
    if (thrown instanceof StartRefused refused) {
      return explain(new UserMistake(refused.problem(), refused.remedy()), command);
    }
    if (thrown instanceof IOException failed) {
      complain(command, asSentence(failed));
      return ExitCodes.FAILED;
    }
    complain(command, "this is a bug in ApexKV; please report it with what follows.");
    thrown.printStackTrace(command.getErr());
    return ExitCodes.BUG;
  }

  /** A full disk or a missing permission is not a bug. */
  private static String asSentence(IOException failed) {
    if (failed instanceof FileSystemException refused) {
      return "can't use '"
          + refused.getFile()
          + "': "
          + FileProblem.of(refused)
          + ". Check the path, and that you may read and write there.";
    }
    return "input or output failed: " + failed.getMessage() + ".";
  }

  private static String asSentence(ParameterException wrong) {
    String problem = String.valueOf(wrong.getMessage()).strip();
    String hint = "";
    if (wrong instanceof UnmatchedArgumentException unmatched) {
      String given = unmatched.getUnmatched().getFirst();
      hint = AddressArguments.hint(wrong.getCommandLine().getCommandSpec(), given);
      hint =
          RemovedOptions.advice(given)
              .filter(_ -> unmatched.isUnknownOption())
              .map(step -> " " + step)
              .orElse(hint);
      boolean commandExpected = !wrong.getCommandLine().getSubcommands().isEmpty();
      if (hint.isEmpty() && commandExpected && !unmatched.isUnknownOption()) {
        problem = "unknown command '" + given + "'";
        hint = otherName(given);
      }
      hint =
          !hint.isEmpty()
              ? hint
              : unmatched.getSuggestions().stream()
                  .filter(near -> beginAlike(near, given))
                  .findFirst()
                  .map(near -> " Did you mean '" + near + "'?")
                  .orElse("");
    }
    return (problem.endsWith(".") ? problem : problem + ".") + hint;
  }

  /** Suggests the command for a name that other programs use; empty if there is none. */
  private static String otherName(String given) {
    String here = OTHER_NAMES.get(given.toLowerCase(Locale.ROOT));
    if (here != null) {
      return " Did you mean '" + here + "'?";
    }
    String line = CliArguments.line(given);
    return line == null ? "" : " To send it to a cluster: " + line + ".";
  }

  /**
   * Picocli always suggests something. A typo is rarely in the first letter, so both must begin
   * alike.
   */
  private static boolean beginAlike(String near, String given) {
    String left = near.replaceFirst("^-+", "");
    String right = given.replaceFirst("^-+", "");
    return !left.isEmpty() && !right.isEmpty() && left.charAt(0) == right.charAt(0);
  }

  private static void complain(CommandLine command, String paragraph) {
    String name = command.getCommandSpec().root().name();
    String shown = command.getErr() instanceof ByteWriter err ? err.filtered(paragraph) : paragraph;
    String complaint = colourOfErrors().string("@|bold,red " + name + ":|@ ") + shown;
    int columns = TerminalWidth.ofErrors();
    complaint
        .lines()
        .flatMap(line -> Paragraph.lines(line, columns).stream())
        .forEach(command.getErr()::println);
  }

  private static boolean isErrStyled() {
    return StandardError.isTerminal() || StandardError.hasColour();
  }

  private static Ansi colourOfErrors() {
    return StandardError.hasColour() ? Ansi.ON : Ansi.OFF;
  }
}
