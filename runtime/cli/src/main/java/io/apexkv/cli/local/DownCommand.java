package io.apexkv.cli.local;

import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.ClusterLock;
import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.process.LocalEtcd;
import io.apexkv.cli.process.NodeStopper;
import io.apexkv.cli.process.Wipe;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.Style;
import io.apexkv.server.disk.DirectoryLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code apex down}: stops the local cluster, and deletes it with {@code --wipe}. */
@Command(
    name = "down",
    description = {
      "Stops every node of the local cluster and keeps its data.",
      "Each node shuts down gracefully, or is killed after the timeout. No acknowledged"
          + " write is lost either way."
    },
    exitCodeList = {
      "0:No node runs any more.",
      "1:A node still runs, or you answered no. Nothing was deleted.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {
      "  ./apex down",
      "  ./apex down --wipe",
      "  ./apex down --wipe --yes   # in a script"
    })
public final class DownCommand extends ApexCommand {

  private static final int MOST_SECONDS = 86_400;

  @Option(names = "--wipe", description = "Also deletes the cluster's data and logs.")
  private boolean wipe;

  @Option(
      names = "--yes",
      description = "Skips the confirmation prompt. Required without a terminal.")
  private boolean yes;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Durations.InSeconds.class,
      defaultValue = "10",
      description = "Grace period before nodes are killed. Default: ${DEFAULT-VALUE}.")
  private int timeoutSeconds;

  @Mixin private DirOption dir;

  @Override
  public Integer call() throws IOException {
    OptionRange.require("--timeout", timeoutSeconds, 0, MOST_SECONDS);
    Screen screen = Screen.of(spec);
    ClusterFiles files = dir.files();
    if (!Files.isDirectory(files.root())) {
      screen.say("There is no local cluster in " + ClusterFiles.shown(files.root()) + ".");
      return ExitCodes.OK;
    }
    try (ClusterLock lock = ClusterLock.take(files)) {
      // The old files of a migrated cluster go first. If they stayed, 'up' would migrate them
      // again.
      List<ClusterFiles> clusters = Stream.of(dir.given(), files).distinct().toList();
      List<Path> all = new ArrayList<>();
      for (ClusterFiles cluster : clusters) {
        all.addAll(Wipe.targets(cluster));
      }
      if (all.isEmpty()) {
        Wipe.deleteLock(files);
        screen.say("There is no local cluster in " + ClusterFiles.shown(files.root()) + ".");
        return ExitCodes.OK;
      }
      List<Path> targets = wipe ? all : List.of();
      if (!targets.isEmpty() && !yes && !agrees(dir.given(), targets, screen)) {
        screen.say("Nothing was done.");
        return ExitCodes.FAILED;
      }
      stop(clusters, screen);
      Wipe.delete(targets);
      if (wipe) {
        for (ClusterFiles cluster : clusters.reversed()) {
          Wipe.deleteRoot(cluster);
        }
        screen.say("The cluster and its data are gone.");
      } else if (files.hasCluster()) {
        screen.say("The data is kept. To start it again: " + ShellLine.apex("up") + dir.toPaste());
      }
    }
    return ExitCodes.OK;
  }

  private void stop(List<ClusterFiles> clusters, Screen screen) throws IOException {
    List<NodeStopper.Stopped> stopped = new ArrayList<>();
    for (ClusterFiles files : clusters) {
      // It goes first, because it needs the nodes to answer its last calls.
      if (new LocalEtcd(files).stop(Duration.ofSeconds(timeoutSeconds))) {
        screen.say("the etcd endpoint stopped");
      }
      stopped.addAll(
          new NodeStopper(files).stop(files.nodeDirectories(), Duration.ofSeconds(timeoutSeconds)));
    }
    for (NodeStopper.Stopped node : stopped) {
      screen.say(
          "node "
              + node.node()
              + " (process "
              + node.pid()
              + ") "
              + (node.killed()
                  ? screen.paint(
                      Style.WARNING,
                      "had to be killed: it did not stop in " + timeoutSeconds + " s")
                  : "stopped"));
    }
    for (ClusterFiles files : clusters) {
      requireUnused(files);
    }
    if (stopped.isEmpty()) {
      screen.say("No node was running.");
    }
  }

  /** A node may have been started by hand, have lost its pid file, or hang on its disk. */
  private static void requireUnused(ClusterFiles files) throws IOException {
    for (int node : files.nodeDirectories()) {
      try (DirectoryLock _ = DirectoryLock.share(files.data(node))) {
        // No node has the lock.
      } catch (DirectoryLock.HeldException held) {
        throw new UserMistake(
            ExitCodes.FAILED,
            held.getMessage() + " still uses " + ClusterFiles.shown(files.data(node)) + ".",
            "Nothing was deleted. Stop that process, and try again.");
      }
    }
  }

  private static boolean agrees(ClusterFiles files, List<Path> targets, Screen screen)
      throws IOException {
    if (!screen.canAsk()) {
      throw new UserMistake(
          "--wipe deletes all data in "
              + ClusterFiles.shown(files.root())
              + ", but there is no terminal to ask you on. Nothing was done.",
          "To delete without a question, add --yes.");
    }
    String answer =
        screen.ask(
            "This stops the cluster in "
                + ClusterFiles.shown(files.root())
                + " and deletes all its data ("
                + Amounts.bytes(Wipe.bytes(targets))
                + ") permanently. Type yes to do it: ");
    return answer.equalsIgnoreCase("yes");
  }
}
