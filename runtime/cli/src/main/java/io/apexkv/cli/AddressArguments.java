package io.apexkv.cli;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Paragraph;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Lets all commands take the addresses of nodes in the same ways: as their first operands, or with
 * {@code --servers} or etcdctl's {@code --endpoints}, also before the command's name. It rewrites
 * each of these to the command's own {@code --servers}.
 */
final class AddressArguments {
  private static final String SERVERS = "--servers";
  private static final String ENDPOINTS = "--endpoints";
  private static final Set<String> OPTIONS_OF_OTHER_TOOLS =
      Set.of("--endpoint", "--server", "--host", "--port", "-p", "--url", "--addr", "--address");
  private static final Pattern ADDRESS =
      Pattern.compile("(\\w+://\\S+|([\\w.-]+|\\[\\S+]):\\d{1,5})(,.*)?");

  /** Operands that may look like an address: a file, the source of an import, and a key. */
  private static final Set<String> FREE_TEXT = Set.of("FILE", "SOURCE", "WHAT");

  private final List<String> addresses = new ArrayList<>();
  private final List<String> words = new ArrayList<>();
  private CommandSpec command;

  /** The index in {@link #words} after the command's name. */
  private int afterName;

  private AddressArguments(CommandSpec root) {
    command = root;
  }

  /**
   * Returns the rewritten arguments; those of a command without {@code --servers} are unchanged.
   *
   * @throws UserMistake for redis-cli's {@code -h HOST}, which would print the help and succeed
   */
  static String[] arranged(CommandLine apex, String[] arguments) {
    AddressArguments arranged = new AddressArguments(apex.getCommandSpec());
    arranged.read(List.of(arguments));
    if (!takesServers(arranged.command)) {
      return arguments;
    }
    arranged.words.addAll(
        arranged.afterName,
        arranged.addresses.stream().map(address -> SERVERS + "=" + address).toList());
    return arranged.words.toArray(String[]::new);
  }

  /** Reads up to the first operand that is not an address. What follows may be a user's data. */
  private void read(List<String> arguments) {
    List<String> rest = arguments;
    while (!rest.isEmpty() && !rest.getFirst().equals("--")) {
      String word = rest.getFirst();
      int length = length(rest);
      CommandLine subcommand = command.subcommands().get(word);
      if (subcommand != null) {
        command = subcommand.getCommandSpec();
        words.add(word);
        afterName = words.size();
      } else if (isServersOption(word) && (length == 2 || word.contains("="))) {
        addresses.add(length == 2 ? rest.get(1) : word.substring(word.indexOf('=') + 1));
      } else if (word.startsWith("-")) {
        refuseHostOption(rest);
        words.addAll(rest.subList(0, length));
      } else if (startsWithAddress(rest)) {
        addresses.add(word);
      } else {
        break;
      }
      rest = rest.subList(length, rest.size());
    }
    words.addAll(rest);
  }

  /** 2 if the first word is an option whose value follows it, else 1. */
  private int length(List<String> rest) {
    String word = rest.getFirst();
    OptionSpec option = command.optionsMap().get(word);
    boolean takesValue =
        word.equals(SERVERS)
            || word.equals(ENDPOINTS)
            || (option != null && option.arity().min() > 0);
    return takesValue && rest.size() > 1 ? 2 : 1;
  }

  /** The only operand of {@code explain user:1} is a key, and that of {@code export a:1} a file. */
  private boolean startsWithAddress(List<String> rest) {
    String word = rest.getFirst();
    if (!ADDRESS.matcher(word).matches()) {
      return false;
    }
    boolean takesText =
        command.positionalParameters().stream()
            .anyMatch(operand -> FREE_TEXT.contains(operand.paramLabel()));
    if (!takesText || hasOperand(rest.subList(1, rest.size()))) {
      return true;
    }
    if (takesServers(command) && word.matches("(localhost|[\\w-]+\\.[\\w.-]+|\\[.*]):\\d+")) {
      String label = command.positionalParameters().getFirst().paramLabel();
      String problem = "'%s' is taken as the operand %s.".formatted(word, label);
      String remedy = "To connect to that address, write --servers " + word + ".";
      if (label.equals("FILE")) { // the file would get the data of the local cluster
        throw new UserMistake(
            "'" + word + "' looks like an address, but stands in place of FILE.",
            remedy + " For a file of that name, write ./" + word);
      }
      Paragraph.warn(command.commandLine().getErr(), problem + " " + remedy);
    }
    return false;
  }

  private boolean hasOperand(List<String> rest) {
    for (int i = 0; i < rest.size(); i += length(rest.subList(i, rest.size()))) {
      if (!rest.get(i).startsWith("-") || rest.get(i).equals("-")) {
        return true;
      }
    }
    return false;
  }

  private void refuseHostOption(List<String> rest) {
    boolean isHost =
        rest.size() > 1
            && rest.getFirst().equals("-h")
            && (rest.contains("-p") || rest.get(1).matches("localhost|[\\d.]{7,}|.+:\\d+"));
    // The error of 'cli' has an example with a key.
    if (isHost && takesServers(command) && !command.name().equals("cli")) {
      throw new UserMistake("-h shows the help, and takes no host.", "Give --servers HOST:PORT.");
    }
  }

  /** Advice, with a leading space, if an unmatched argument was meant as an address; else empty. */
  static String hint(CommandSpec command, String unmatched) {
    boolean isAddress = isServersOption(unmatched) || ADDRESS.matcher(unmatched).matches();
    if (takesServers(command)) {
      return isAddress || OPTIONS_OF_OTHER_TOOLS.contains(optionName(unmatched))
          ? " To name a node, write --servers HOST:PORT."
          : "";
    }
    return isAddress && command.optionsMap().containsKey("--dir")
        ? " This command works only on this machine, in the directory of --dir."
        : "";
  }

  private static boolean takesServers(CommandSpec command) {
    return command.optionsMap().containsKey(SERVERS);
  }

  private static boolean isServersOption(String word) {
    return Set.of(SERVERS, ENDPOINTS).contains(optionName(word));
  }

  private static String optionName(String word) {
    return word.split("=", 2)[0];
  }
}
