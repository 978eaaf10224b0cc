package io.apexkv.cli.local;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.NodeView;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.NodeProcess;
import io.apexkv.cli.process.Signal;
import io.apexkv.cli.process.Users;
import io.apexkv.cli.status.ClusterViews;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.Style;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex kill}: crashes, stops or pauses nodes of the local cluster. */
@Command(
    name = "kill",
    description = {
      "Sends a signal to nodes of the local cluster: by default KILL, which is a crash.",
      "If a quorum remains, it waits until the cluster serves, and prints the leader."
    },
    exitCodeList = {
      "0:The signal was sent. If a quorum remains, it serves.",
      "1:The node does not run, there is no leader, or the rest did not serve in time.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {
      "  ./apex kill leader",
      "  ./apex kill 2 --signal STOP    pauses it, like a machine that hangs",
      "  ./apex kill 2 --signal CONT    lets it continue",
      "  ./apex kill all                like a power failure"
    })
public final class KillCommand extends ApexCommand {

  private static final Duration DEATH_LIMIT = Duration.ofSeconds(10);
  private static final Duration LEADER_LIMIT = Duration.ofSeconds(10);

  @Parameters(paramLabel = "NODE", description = "A node id, 'leader' or 'all'.")
  private String choice;

  @Option(
      names = "--signal",
      paramLabel = "SIGNAL",
      defaultValue = "KILL",
      description =
          "KILL (a crash), TERM (a clean stop), STOP (a pause) or CONT (resumes). Default: KILL.")
  private Signal signal;

  @Mixin private DirOption dir;

  @Override
  public Integer call() throws IOException {
    Screen screen = Screen.of(spec);
    ClusterFiles files = dir.files();
    LocalCluster cluster = LocalCluster.read(files);
    List<Integer> nodes = NodeChoice.parse(choice).resolve(files, cluster);
    ClusterView before = ClusterViews.local(files, cluster);
    int hit = 0;
    for (int node : nodes) {
      NodeProcess process = files.pid(node).living();
      if (process == null) {
        continue;
      }
      if (!process.signal(signal)) {
        if (files.pid(node).living() != null) {
          throw Users.notYours(node, process, files.pid(node));
        }
      } else {
        hit++;
        screen.say(
            signal
                + " sent to node "
                + node
                + roleOf(before.node(node))
                + ", process "
                + process.pid());
      }
    }
    if (hit == 0) {
      throw new UserMistake(
          ExitCodes.FAILED,
          (nodes.size() == 1 ? "node " + nodes.getFirst() + " does" : "the nodes do")
              + " not run, so there was nothing to signal.",
          "To see what runs: ./apex status");
    }
    awaitEffect(files, nodes);
    return awaitLeader(files, cluster, before, screen);
  }

  /** What a node was before the signal, in brackets; empty if it did not tell. */
  private static String roleOf(@Nullable NodeView node) {
    ClusterDescription told = node == null ? null : node.description();
    if (told == null) {
      return "";
    }
    int led = ClusterView.ledBy(told).size();
    int groups = told.groups().size();
    if (groups > 1) {
      return " (leader of " + led + " of " + groups + " groups)";
    }
    return " ("
        + switch (told.groups().getFirst().role()) {
          case LEADER -> "the leader";
          case LEARNER -> "a learner";
          case NO_REPLICA -> "no replica";
          default -> "a follower";
        }
        + ", term "
        + told.groups().getFirst().term()
        + ")";
  }

  /** A signal takes effect a little later. */
  private void awaitEffect(ClusterFiles files, List<Integer> nodes) throws IOException {
    for (int node : nodes) {
      NodeProcess process = files.pid(node).living();
      if (process == null) {
        continue;
      }
      switch (signal) {
        case KILL -> process.awaitEnd(DEATH_LIMIT);
        case TERM -> {
          if (process.state() != NodeProcess.State.PAUSED) { // it hears it when it goes on
            process.awaitEnd(DEATH_LIMIT);
          }
        }
        case STOP -> process.await(NodeProcess.State.PAUSED, DEATH_LIMIT);
        case CONT -> process.await(NodeProcess.State.RUNNING, DEATH_LIMIT);
      }
    }
  }

  private Integer awaitLeader(
      ClusterFiles files, LocalCluster cluster, ClusterView before, Screen screen)
      throws IOException {
    List<Integer> running = new ArrayList<>();
    for (NodeView node : before.nodes()) {
      boolean isOurs = cluster.ids().contains(node.node());
      NodeProcess process = files.pid(node.node()).living();
      if (isOurs
          ? process != null && process.state() == NodeProcess.State.RUNNING
          : node.isServing()) {
        running.add(node.node());
      }
    }
    String rest =
        running.size() + " of " + Amounts.count(before.nodes().size(), "node") + " running";
    if (!before.quorums().isMajorityOfAll(running)) {
      screen.say(
          screen.paint(Style.WARNING, rest + ", no majority:")
              + (before.map() == null ? " nothing can" : " not every key can")
              + " be read or written. To start the others: "
              + ShellLine.apex("up")
              + dir.toPaste());
      return ExitCodes.OK;
    }
    long began = System.nanoTime();
    HealthWait.Result result =
        new HealthWait(files, cluster, screen)
            .await(List.of(), LEADER_LIMIT, view -> view.health().isAvailable());
    if (!result.reached()) {
      throw new UserMistake(
          ExitCodes.FAILED,
          rest + ", but no leader after " + LEADER_LIMIT.toSeconds() + " s.",
          "To see why: ./apex status");
    }
    screen.say(
        screen.paint(Style.GOOD, rest + ", serving")
            + leaders(result.view())
            + ", after "
            + Amounts.took(System.nanoTime() - began));
    return ExitCodes.OK;
  }

  private static String leaders(ClusterView view) {
    return view.groups() == 1 ? "; node " + view.leaderOf(1) + " leads" : "; every group is led";
  }
}
