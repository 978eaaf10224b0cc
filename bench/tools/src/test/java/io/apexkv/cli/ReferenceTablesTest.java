package io.apexkv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.KeyspaceFrames;
import io.apexkv.kernel.wire.ScanRange;
import io.apexkv.server.node.TraceLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The tables of the reference say what the code says. With {@code -Dapex.updateManual=true} this
 * test writes those of options, exit codes, log events and feature gates.
 */
@Tag("check")
class ReferenceTablesTest {

  private static final Path REFERENCE = Path.of("..", "..", "docs", "reference");

  @Test
  void theOptionsOfANode() throws IOException {
    CommandLine node = Objects.requireNonNull(Main.commandLine().getSubcommands().get("node"));
    List<String> rows = new ArrayList<>();
    for (OptionSpec option : node.getCommandSpec().options()) {
      if (!option.hidden() && !option.usageHelp() && !option.versionHelp()) {
        String value = option.arity().min() == 0 ? "" : " " + option.paramLabel();
        String name = "`" + option.longestName() + value + "`";
        rows.add(row(name, String.join(" ", option.description())));
      }
    }
    assertTable("configuration.md", "options", List.of("option", "meaning"), rows);
  }

  @Test
  void theExitCodes() throws IOException {
    CommandLine apex = Main.commandLine();
    List<String> rows = new ArrayList<>();
    exitCodes(apex).forEach((code, meaning) -> rows.add(row("all", code, meaning)));
    Map<String, Set<String>> commandsByCode = new LinkedHashMap<>();
    for (CommandLine command : apex.getSubcommands().values()) {
      for (Map.Entry<String, String> exit : exitCodes(command).entrySet()) {
        if (!exitCodes(apex).containsKey(exit.getKey())) {
          commandsByCode
              .computeIfAbsent(exit.getKey() + " | " + exit.getValue(), cells -> new TreeSet<>())
              .add("`" + command.getCommandName() + "`");
        }
      }
    }
    commandsByCode.forEach((cells, commands) -> rows.add(row(String.join(", ", commands), cells)));
    assertTable("commands.md", "exit codes", List.of("command", "code", "meaning"), rows);
  }

  private static Map<String, String> exitCodes(CommandLine command) {
    return command.getCommandSpec().usageMessage().exitCodeList();
  }

  /** Names and levels come from the code. Meanings are written in the page, and are kept. */
  @Test
  void theLogEvents() throws IOException {
    Path page = REFERENCE.resolve("log-events.md");
    List<String> rows = new ArrayList<>();
    for (Trace event : Trace.values()) {
      List<String> meanings = matches(page, "\\| `" + event + "` \\|.*\\| (.+) \\|");
      assertEquals(1, meanings.size(), "log-events.md needs one row that explains " + event);
      rows.add(row("`" + event + "`", loggedLevel(event), meanings.getFirst()));
    }
    assertTable(
        "log-events.md",
        "events",
        List.of("event", "level", "meaning"),
        rows.stream().sorted().toList());
  }

  private static String loggedLevel(Trace event) {
    Logger logger = (Logger) LoggerFactory.getLogger("io.apexkv.kernel");
    Level previous = logger.getLevel();
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    logger.setLevel(Level.TRACE);
    logger.setAdditive(false);
    try {
      new TraceLog().trace(event, 1, 1, 1);
    } finally {
      logger.setAdditive(true);
      logger.setLevel(previous);
      logger.detachAppender(lines);
    }
    ILoggingEvent line = lines.list.getFirst();
    assertTrue(line.getMessage().startsWith(event.name()), line.getMessage());
    return line.getLevel().toString();
  }

  @Test
  void everyAlertHasARunbook() throws IOException {
    assertEquals(
        matches(Path.of("..", "..", "deploy", "alerts.yml"), "- alert: (\\S+)"),
        matches(REFERENCE.resolveSibling("guides/monitoring.md"), "### (\\S+)\n\n[^#]"),
        "monitoring.md needs a section for each alert, in the order of alerts.yml");
  }

  /** The first group of each match in the file. */
  private static List<String> matches(Path file, String regex) throws IOException {
    return Pattern.compile(regex)
        .matcher(Files.readString(file))
        .results()
        .map(match -> match.group(1))
        .toList();
  }

  @Test
  void theLimits() throws IOException {
    assertLimit("servers", Config.MAX_SERVERS);
    assertLimit("connected servers", ClusterMap.MAX_PEERS);
    assertLimit("founders", Config.MAX_FOUNDERS);
    assertLimit("copies of a partition", ClusterMap.Policy.MAX_COPIES);
    assertLimit(
        "partitions; only [a restore](../guides/backup.md#restore-into-more-partitions) adds more",
        Config.MAX_GROUPS);
    assertLimit("bytes of a key, which cannot be empty", Limits.MAX_KEY_BYTES);
    assertLimit("comparisons and operations", Clauses.MOST);
    assertLimit("sessions of a group", Limits.DEFAULT.sessions());
    assertLimit("unanswered commands of a session", Limits.DEFAULT.sessionWindow());
    assertLimit("keys that a node looks at for one page", ScanRange.MOST_KEYS);
    assertLimit("keyspaces, each with 64 partitions", KeyspaceTable.MAX_ROWS);
    assertLimit("characters of a name", KeyspaceSettings.MAX_NAME_LENGTH);
    assertLimit("bytes of a key in a keyspace", KeyspaceFrames.MAX_KEY_BYTES);
  }

  private static void assertLimit(String what, int max) throws IOException {
    String row = row(what, String.format(Locale.ROOT, "%,d", max));
    assertTrue(
        Files.readString(REFERENCE.resolve("limits.md")).contains(row), "limits.md lacks " + row);
  }

  private static String row(String... cells) {
    return "| " + String.join(" | ", cells) + " |";
  }

  /** The table stands between two comments with its name. */
  private static void assertTable(String page, String name, List<String> head, List<String> rows)
      throws IOException {
    String table =
        row(head.toArray(String[]::new))
            + ("\n" + "|---".repeat(head.size()) + "|\n")
            + String.join("\n", rows);
    Path file = REFERENCE.resolve(page);
    String text = Files.readString(file);
    String begin = "<!-- " + name + ": begin -->";
    int from = text.indexOf(begin) + begin.length();
    int to = text.indexOf("<!-- " + name + ": end -->");
    assertTrue(text.contains(begin) && from <= to, page + " has no table of " + name);
    String wanted = "\n\n" + table + "\n\n";
    if (Boolean.getBoolean("apex.updateManual")) {
      Files.writeString(file, text.substring(0, from) + wanted + text.substring(to));
    } else {
      assertEquals(
          wanted,
          text.substring(from, to),
          page + " is out of date. Run this test with -Dapex.updateManual=true.");
    }
  }
}
