package io.apexkv.cli.local;

import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.ClusterLock;
import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.LocalEtcd;
import io.apexkv.cli.process.LocalMigration;
import io.apexkv.cli.process.NewCluster;
import io.apexkv.cli.process.NodeStarter;
import io.apexkv.cli.process.NodeStarter.Started;
import io.apexkv.cli.process.NodeStopper;
import io.apexkv.cli.process.Rehearsal;
import io.apexkv.cli.status.CatchUp;
import io.apexkv.cli.status.ClusterView;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Screen;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex restart}: stops nodes of the local cluster and starts them again. */
@Command(
    name = "restart",
    description = {
      "Restarts nodes of the local cluster. Nodes that are down are started.",
      "'all' first starts the nodes that do not serve. Then it does a rolling restart"
          + " of the others, without downtime. If a node does not come back, the remaining"
          + " nodes are not restarted. The etcd endpoint comes last; its clients must connect"
          + " again."
    },
    exitCodeList = {
      "0:The nodes run again, follow the leader, and have caught up.",
      "1:A node exited during startup or timed out; the message shows why.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {"  ./apex restart 2", "  ./apex restart all"})
public final class RestartCommand extends ApexCommand {

  private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

  /** A node that is only slow must not be taken for one that nobody relies on. */
  private static final Duration LOOK_PATIENCE = Duration.ofSeconds(3);

  private static final int MOST_SECONDS = 86_400;

  @Parameters(paramLabel = "NODE", description = "A node id, 'leader', 'etcd' or 'all'.")
  private String choice;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Durations.InSeconds.class,
      defaultValue = "60",
      description = "Timeout of each step. Default: ${DEFAULT-VALUE}.")
  private int timeoutSeconds;

  @Mixin private DirOption dir;

  @Override
  public Integer call() throws IOException {
    OptionRange.require("--timeout", timeoutSeconds, 1, MOST_SECONDS);
    Screen screen = Screen.of(spec);
    ClusterFiles files = dir.files();
    LocalCluster cluster = LocalCluster.read(files);
    if (LocalMigration.isNeeded(files)) {
      throw new UserMistake(
          "the cluster has disk format 1, and its nodes can only be migrated together.",
          "Stop it with ./apex down, and then migrate and start it: ./apex up");
    }
    try (ClusterLock lock = ClusterLock.take(files)) {
      if (NodeChoice.isEndpoint(choice, files)) {
        restartEndpoint(files, cluster, screen);
        return ExitCodes.OK;
      }
      ClusterView view = ClusterView.of(files, cluster, LOOK_PATIENCE);
      view.requireNoOutdatedNode();
      cluster = cluster.retain(view::expects);
      NewCluster.requireData(files, cluster, dir);
      Rehearsal.requireStart(files, cluster);
      List<Integer> chosen = NodeChoice.parse(choice).resolve(files, cluster);
      Set<Integer> expected = new TreeSet<>(); // who has to serve after each step
      view.serving().forEach(told -> expected.add(told.node()));
      List<List<Integer>> steps = RestartOrder.steps(view, chosen);
      for (int i = 0; i < steps.size(); i++) {
        List<Integer> later =
            steps.subList(i + 1, steps.size()).stream().flatMap(List::stream).toList();
        expected.addAll(steps.get(i));
        ClusterView now = ClusterView.of(files, cluster, LOOK_PATIENCE);
        List<Integer> step = steps.get(i).stream().filter(now::expects).toList();
        requireMajority(step, now);
        restart(files, cluster, step, expected, later, screen);
      }
      if (NodeChoice.parse(choice) instanceof NodeChoice.All) {
        restartEndpoint(files, cluster, screen);
      }
    }
    return ExitCodes.OK;
  }

  private void restartEndpoint(ClusterFiles files, LocalCluster cluster, Screen screen)
      throws IOException {
    long began = System.nanoTime();
    LocalEtcd endpoint = new LocalEtcd(files);
    if (endpoint.saved().isPresent()) {
      new EtcdReconciler(endpoint, endpoint.saved())
          .restart(cluster, Duration.ofSeconds(timeoutSeconds), screen);
      screen.say("the etcd endpoint restarted in " + Amounts.took(System.nanoTime() - began));
    }
  }

  /** Refuses a step that would stop the cluster, if other nodes only have to be started first. */
  private void requireMajority(List<Integer> step, ClusterView view) {
    List<Integer> missing =
        step.size() == 1 ? RestartOrder.missingFor(step.getFirst(), view) : List.of();
    if (!missing.isEmpty()) {
      throw new UserMistake(
          Amounts.numbered("node", missing)
              + (missing.size() == 1 ? " does" : " do")
              + " not serve, so without node "
              + step.getFirst()
              + " keys could not be read or written. It was not restarted.",
          "Use 'all', which first starts the nodes that do not serve: ./apex restart all");
    }
  }

  private void restart(
      ClusterFiles files,
      LocalCluster cluster,
      List<Integer> nodes,
      Set<Integer> expected,
      List<Integer> later,
      Screen screen)
      throws IOException {
    long began = System.nanoTime();
    List<NodeStopper.Stopped> stopped = new NodeStopper(files).stop(nodes, STOP_LIMIT);
    NodeStarter starter = new NodeStarter(files, cluster);
    List<Started> started = new ArrayList<>();
    for (int node : nodes) {
      Ports.requireFree(files, cluster, node);
      started.add(starter.start(node));
    }
    HealthWait.Result result =
        new HealthWait(files, cluster, screen)
            .await(started, Duration.ofSeconds(timeoutSeconds), view -> view.takePart(expected));
    if (!result.reached()) {
      String untouched =
          later.isEmpty() ? "" : "Not restarted: " + Amounts.numbered("node", later) + ".";
      throw new FailedStart(files, dir, (ended, available) -> untouched)
          .explain(started, result, timeoutSeconds);
    }
    if (!later.isEmpty() || result.view().health().isAvailable()) {
      awaitCatchUp(new HealthWait(files, cluster, screen), started, nodes, later);
    }
    for (int node : nodes) {
      screen.say(
          "node "
              + node
              + (isAmong(stopped, node) ? " restarted" : " was down, started")
              + " in "
              + Amounts.took(System.nanoTime() - began));
    }
  }

  private void awaitCatchUp(
      HealthWait wait, List<Started> started, List<Integer> nodes, List<Integer> later)
      throws IOException {
    CatchUp catchUp = new CatchUp(nodes);
    Duration limit = Duration.ofSeconds(timeoutSeconds);
    HealthWait.Result result =
        wait.await(
            started,
            limit,
            view ->
                nodes.stream().noneMatch(view::expects)
                    || !view.quorums().isMajorityOfAll(view.running())
                    || catchUp.isDone(view.serving()));
    if (!result.reached()) {
      throw new UserMistake(
          ExitCodes.FAILED,
          Amounts.numbered("node", nodes)
              + " did not catch up within "
              + timeoutSeconds
              + " s."
              + (later.isEmpty() ? "" : " Not restarted: " + Amounts.numbered("node", later) + "."),
          result
              .hindrance(dir)
              .orElse("Check 'apex status', or try again with a longer --timeout."));
    }
  }

  private static boolean isAmong(List<NodeStopper.Stopped> stopped, int node) {
    return stopped.stream().anyMatch(one -> one.node() == node);
  }
}
