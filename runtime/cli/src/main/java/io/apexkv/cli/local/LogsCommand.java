package io.apexkv.cli.local;

import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.LocalEtcd;
import io.apexkv.cli.process.LogLine;
import io.apexkv.cli.process.LogTail;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.Style;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex logs}: what the nodes of the local cluster say. */
@Command(
    name = "logs",
    description = {
      "Shows the logs of the local cluster's nodes, sorted by time.",
      "The log files have one JSON object per line. --json shows these lines unchanged."
    },
    exitCodeList = {ExitCodes.OK_TEXT, ExitCodes.WRONG_USE_TEXT},
    footer = {"  ./apex logs", "  ./apex logs leader -f", "  ./apex logs 2 -n 100 --json"})
public final class LogsCommand extends ApexCommand {

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final int MOST_LINES = 1_000_000;

  /** In place of a node's number. */
  private static final int ENDPOINT = 0;

  @Parameters(
      arity = "0..1",
      paramLabel = "NODE",
      defaultValue = "all",
      description = "A node id, 'leader', 'etcd' or 'all'. Default: all.")
  private String choice;

  @Option(
      names = {"-f", "--follow"},
      description = "Also shows new lines, until Ctrl-C.")
  private boolean follow;

  @Option(
      names = {"-n", "--lines"},
      paramLabel = "LINES",
      defaultValue = "20",
      description = "How many lines of each node to show at first. Default: ${DEFAULT-VALUE}.")
  private int lines;

  @Option(names = "--json", description = "Shows the lines as they are in the files.")
  private boolean json;

  @Mixin private DirOption dir;

  /** A line, and whose it is. */
  private record Said(int node, Instant time, String text) {}

  @Override
  public Integer call() throws IOException {
    OptionRange.require("--lines", lines, 0, MOST_LINES);
    Screen screen = Screen.of(spec);
    ClusterFiles files = dir.files();
    LocalCluster cluster = LocalCluster.read(files);
    List<Integer> nodes = chosen(files, cluster);
    boolean several = nodes.size() > 1;
    List<Said> begin = new ArrayList<>();
    Map<Integer, List<LogTail>> tails = new TreeMap<>();
    for (int node : nodes) {
      List<Path> both =
          node == ENDPOINT
              ? List.of(new LocalEtcd(files).log())
              : List.of(files.log(node), files.stderr(node));
      List<LogTail> tailsOfNode = new ArrayList<>();
      for (Path file : both) {
        tailsOfNode.add(LogTail.fromEnd(file));
      }
      tails.put(node, tailsOfNode);
      begin.addAll(lastOf(node, both));
    }
    if (begin.isEmpty() && lines > 0 && !follow) {
      screen.err().println("Nothing was logged yet.");
    }
    show(begin, several, screen);
    while (follow && !screen.out().checkError()) {
      LockSupport.parkNanos(POLL_NANOS);
      List<Said> more = new ArrayList<>();
      for (Map.Entry<Integer, List<LogTail>> node : tails.entrySet()) {
        for (LogTail tail : node.getValue()) {
          add(more, node.getKey(), Instant.now(), tail.added());
        }
      }
      show(more, several, screen);
    }
    return ExitCodes.OK;
  }

  private List<Integer> chosen(ClusterFiles files, LocalCluster cluster) throws IOException {
    if (choice.equalsIgnoreCase(LocalEtcd.NAME)) {
      return List.of(ENDPOINT);
    }
    NodeChoice parsed = NodeChoice.parse(choice);
    List<Integer> nodes = new ArrayList<>(parsed.resolve(files, cluster));
    if (parsed instanceof NodeChoice.All && Files.exists(new LocalEtcd(files).log())) {
      nodes.add(ENDPOINT);
    }
    return nodes;
  }

  /** The last lines of a node's files together, in the order of time. */
  private List<Said> lastOf(int node, List<Path> files) throws IOException {
    List<Said> said = new ArrayList<>();
    for (Path file : files) {
      if (Files.exists(file)) {
        Instant written = Files.getLastModifiedTime(file).toInstant();
        add(said, node, written, LogTail.last(file, 0, lines));
      }
    }
    said.sort(Comparator.comparing(Said::time));
    return said.subList(Math.max(0, said.size() - lines), said.size());
  }

  /**
   * Adds a node's lines; one without a time goes with the one before it.
   *
   * @param written when the file was written, for lines that have none before them
   */
  private static void add(List<Said> said, int node, Instant written, List<String> raw) {
    Instant time = written;
    for (String line : raw) {
      Instant own = LogLine.parse(line).time();
      time = own.equals(Instant.MIN) ? time : own;
      said.add(new Said(node, time, line));
    }
  }

  private void show(List<Said> said, boolean several, Screen screen) {
    said.sort(Comparator.comparing(Said::time)); // keeps a node's lines in their order
    for (Said one : said) {
      if (json) {
        screen.say(one.text());
      } else {
        String who = one.node() == ENDPOINT ? "etcd  " : "node " + one.node();
        String name = several ? screen.paint(Style.BOLD, who) + "  " : "";
        screen.say(name + LogLine.parse(one.text()).render(screen.colour()));
      }
    }
    screen.out().flush();
  }
}
