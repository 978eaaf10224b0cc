package io.apexkv.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Renders the command list of {@code apex --help}, grouped by task. */
final class CommandGroups {
  private record Group(String heading, List<String> commands) {
    Group(String heading, String commands) {
      this(heading, List.of(commands.split(" ", -1)));
    }
  }

  private static final List<Group> GROUPS =
      List.of(
          new Group("Run a local cluster", "up down restart kill logs demo"),
          new Group("Read and write data", "cli keyspace import export"),
          new Group("Deploy servers", "format node etcd as-etcd train"),
          new Group("Operate a cluster", "status explain server ring transfer"),
          new Group("Control access", "certs user role"),
          new Group(
              "Back up and recover",
              "backup restore scrub verify inspect readmit salvage refound migrate"),
          new Group("Test and measure", "sim scenario mutants chaos check replay bench"));

  private CommandGroups() {}

  static String render(Help help) {
    Map<String, Help> remaining = new LinkedHashMap<>(help.subcommands());
    int nameWidth = remaining.keySet().stream().mapToInt(String::length).max().orElse(0);
    StringBuilder text = new StringBuilder();
    for (Group group : GROUPS) {
      // Commands of optional modules may be absent.
      List<Help> commands =
          group.commands.stream().map(remaining::remove).filter(Objects::nonNull).toList();
      if (!commands.isEmpty()) {
        text.append(section(help, group.heading, commands, nameWidth));
      }
    }
    return text + section(help, "Other commands", List.copyOf(remaining.values()), nameWidth);
  }

  private static String section(Help help, String heading, List<Help> commands, int nameWidth) {
    int left = nameWidth + 4;
    Help.TextTable table =
        Help.TextTable.forColumns(
            help.colorScheme(),
            new Help.Column(left, 2, Help.Column.Overflow.SPAN),
            new Help.Column(
                help.commandSpec().usageMessage().width() - left, 0, Help.Column.Overflow.WRAP));
    table.indentWrappedLines = 0;
    for (Help command : commands) {
      UsageMessageSpec usage = command.commandSpec().usageMessage();
      String summary = (usage.header().length > 0 ? usage.header() : usage.description())[0];
      table.addRowValues(command.commandNamesText(", "), help.colorScheme().text(summary));
    }
    return help.createHeading("%n%s:%n", heading) + table;
  }
}
