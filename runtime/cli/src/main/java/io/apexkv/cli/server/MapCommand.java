package io.apexkv.cli.server;

import io.apexkv.admin.MapClient;
import io.apexkv.cli.status.ClusterCommand;
import io.apexkv.cli.status.Reachable;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.Table;
import io.apexkv.console.text.TerminalWidth;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapChange;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What all commands of this package share: how they find the cluster, change it, wait and print.
 */
abstract class MapCommand extends ClusterCommand {

  static final String REFUSED_TEXT = "64:Invalid option, or the cluster refuses the change.";

  static final Duration CHANGE_TIME = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final int MOST_SECONDS = 86_400;

  private int exitCode = ExitCodes.OK;

  @Override
  public final Integer call() throws IOException {
    checkOptions();
    Reachable nodes = servers.reach(dir);
    run(Census.take(nodes.addresses()));
    if (isLocal() && removesServer()) {
      nodes.view(); // notes in the local cluster's files who is out
    }
    return exitCode;
  }

  boolean removesServer() {
    return false;
  }

  /** Refuses what is wrong whatever the cluster is like. */
  void checkOptions() {}

  abstract void run(Census census);

  static void checkTimeout(int seconds) {
    OptionRange.require("--timeout", seconds, 1, MOST_SECONDS);
  }

  /** Commits a change, and returns a census whose map shows it. */
  final Census change(Census before, MapChange change, Predicate<ClusterMap> showsIt) {
    new MapClient(before.addresses(), CHANGE_TIME).change(change);
    return await(
        before.again().orElse(before),
        now -> showsIt.test(now.map()),
        now -> "waiting for a map that shows the change",
        (int) CHANGE_TIME.toSeconds());
  }

  /**
   * Asks the cluster again and again, and shows the progress.
   *
   * @throws UserMistake if it is not done in time
   */
  final Census await(
      Census first, Predicate<Census> isDone, Function<Census, String> progress, int seconds) {
    Census census = poll(first, isDone, progress, Duration.ofSeconds(seconds));
    if (!isDone.test(census)) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "not done after " + seconds + " s. " + String.join(" ", new Outlook(census).sentences()),
          "The cluster continues by itself. To watch it: ./apex ring" + whichCluster());
    }
    return census;
  }

  /** Like {@link #await}, but returns the last census also if the time is over. */
  final Census poll(
      Census first, Predicate<Census> isDone, Function<Census, String> progress, Duration limit) {
    Census census = first;
    Deadline deadline = Deadline.after(limit);
    try (ProgressLine line = new ProgressLine(Screen.of(spec))) {
      while (!isDone.test(census) && !deadline.hasPassed()) {
        line.show(progress.apply(census));
        LockSupport.parkNanos(PAUSE.toNanos());
        census = census.again().orElse(census);
      }
    }
    return census;
  }

  /** Lets the command exit with {@link ExitCodes#FAILED}. Its output has said why. */
  final void fail() {
    exitCode = ExitCodes.FAILED;
  }

  /** A line to paste that means the same cluster. */
  final String pasted(String words) {
    return ShellLine.apex() + " " + words + whichCluster();
  }

  private boolean isLocal() {
    return servers.given().isEmpty();
  }

  private String whichCluster() {
    return isLocal() ? dir.toPaste() : " --servers " + String.join(",", servers.given());
  }

  /** Says how to add a server to this cluster. */
  final String howToAddServer() {
    return isLocal()
        ? "To add one: " + pasted("up --add")
        : "To add one, use 'apex format --join "
            + servers.given().getFirst()
            + "', or 'etcdctl member add' for as-etcd. An empty embedded node, or a node that waits"
            + " with --bootstrap, joins by itself.";
  }

  /** Writes a table, for people only. */
  final void show(Table table) {
    show(table.lines(screen().colour(), TerminalWidth.of(screen())));
  }

  /** Writes lines and an empty one, for people only. */
  final void show(List<String> lines) {
    if (!json) {
      lines.forEach(screen()::say);
      screen().say("");
    }
  }
}
