package io.apexkv.cli.repl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.core.Address;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Arguments of {@code apex cli}, which mix options and a command: {@code cli GET k --json}. The
 * words that a command needs are never taken for options, so a script can write {@code cli GET
 * "$key"}. Options may follow them, but not after {@code --}.
 */
public final class CliArguments {

  private static final String END_OF_OPTIONS = "--";
  private static final String FROM_INPUT = "-x";

  private final CommandSpec cli;
  private final List<String> options = new ArrayList<>();
  private final List<String> words = new ArrayList<>();
  private boolean inCommand;

  /** Words that the command still needs. */
  private int needed;

  private CliArguments(CommandSpec cli) {
    this.cli = cli;
  }

  /**
   * The arguments in an order in which picocli takes nothing for an option that is none; those of
   * other commands as they are.
   *
   * @throws UserMistake if they name a node as those of redis-cli do
   */
  public static String[] arranged(CommandLine apex, String[] arguments) {
    CommandLine cli = apex.getSubcommands().get(CliCommand.NAME);
    if (cli == null || !arguments[0].equals(CliCommand.NAME)) {
      return arguments;
    }
    CliArguments arranged = new CliArguments(cli.getCommandSpec());
    arranged.read(Arrays.asList(arguments).subList(1, arguments.length));
    List<String> all = new ArrayList<>(List.of(CliCommand.NAME));
    all.addAll(arranged.options);
    all.add(END_OF_OPTIONS);
    all.addAll(arranged.words);
    return all.toArray(String[]::new);
  }

  private void read(List<String> arguments) {
    for (int i = 0; i < arguments.size(); i++) {
      String word = arguments.get(i);
      if (word.equals(END_OF_OPTIONS)) {
        words.addAll(arguments.subList(i + 1, arguments.size()));
        return;
      }
      if (word.equals(FROM_INPUT)) {
        options.add(word);
        needed = Math.max(0, needed - 1);
      } else if (needed > 0) {
        words.add(word);
        needed--;
      } else if (isOption(word)) {
        refuseRedisOptions(arguments, i);
        refuseMisplacedVersion(word);
        options.add(word);
        if (takesValue(word) && i + 1 < arguments.size()) {
          i++;
          options.add(arguments.get(i));
        }
      } else {
        word(word);
      }
    }
  }

  /** It would print the version of the program, and look like success to a script. */
  private void refuseMisplacedVersion(String word) {
    if (inCommand && word.startsWith("--version")) {
      throw new UserMistake(
          "only CAS and CAD take --version, and only directly after the key.",
          "For example: ./apex cli CAS greeting --version 7 hello");
    }
  }

  /** {@code -h HOST} would print the help, and look like success to a script. */
  private static void refuseRedisOptions(List<String> arguments, int at) {
    if (hostAt(arguments, at) == null && portAt(arguments, at) == null) {
      return;
    }
    String host = "HOST";
    String port = "PORT";
    for (int i = 0; i < arguments.size(); i++) {
      host = Objects.requireNonNullElse(hostAt(arguments, i), host);
      port = Objects.requireNonNullElse(portAt(arguments, i), port);
    }
    throw new UserMistake(
        "a node's address is one word before the command, without an option.",
        "For example: ./apex cli " + host + ":" + port + " GET greeting");
  }

  private static @Nullable String hostAt(List<String> arguments, int at) {
    String host = valueOf("-h", arguments, at);
    return host == null || host.startsWith("-") || Verb.of(host) != null ? null : host;
  }

  private static @Nullable String portAt(List<String> arguments, int at) {
    return valueOf("-p", arguments, at);
  }

  private static @Nullable String valueOf(String option, List<String> arguments, int at) {
    boolean there = arguments.get(at).equals(option) && at + 1 < arguments.size();
    return there ? arguments.get(at + 1) : null;
  }

  private void word(String word) {
    words.add(word);
    if (!inCommand && !isAddress(word)) {
      inCommand = true;
      Verb verb = Verb.of(word);
      needed = verb == null ? 0 : verb.words;
    }
  }

  /** Before the command, an unknown option also counts as one, so that typos are reported. */
  private boolean isOption(String word) {
    return option(word) != null || (!inCommand && word.startsWith("-"));
  }

  private boolean takesValue(String word) {
    OptionSpec option = option(word);
    return option != null && option.arity().max() > 0 && !word.contains("=");
  }

  private @Nullable OptionSpec option(String word) {
    return word.startsWith("-") ? cli.findOption(word.split("=", 2)[0]) : null;
  }

  /** What to write for a GET or the like that {@code apex} itself was given; null if it is none. */
  public static @Nullable String line(String command) {
    Verb verb = Verb.of(command) == null ? Verb.meant(command) : Verb.of(command);
    return verb == null || verb.words == 0
        ? null
        : ShellLine.apex(CliCommand.NAME) + " " + verb.synopsis;
  }

  /** Whether a word in front names a node, or several with commas between them. */
  static boolean isAddress(String word) {
    return word.contains(":") && !word.contains(" ") && Verb.of(word) == null;
  }

  /** Whether the first word is none of a command but stands before one: a node without its port. */
  private static boolean isBeforeCommand(List<String> words) {
    return words.size() > 1 && Verb.of(words.get(0)) == null && Verb.of(words.get(1)) != null;
  }

  /**
   * The commands in the words that follow the addresses. One that is a whole line, {@code "GET k"},
   * is read like one.
   */
  static List<CommandWords> commands(List<String> words) {
    if (words.isEmpty()) {
      return List.of();
    }
    String first = words.getFirst();
    if (!first.contains(" ")) {
      String problem = Address.problem(first);
      if (problem != null && isBeforeCommand(words)) {
        throw new UserMistake(problem + ".", "Give the address of a node's client port.");
      }
      return List.of(new ShellWords(words));
    }
    List<CommandWords> lines = new ArrayList<>();
    for (String line : words) {
      lines.add(new LineWords(line.getBytes(UTF_8)));
    }
    return lines;
  }
}
