package io.apexkv.cli.local;

import io.apexkv.admin.health.ClusterLag;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.cli.config.RecordOptions;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.NodeStarter;
import io.apexkv.cli.process.NodeStarter.Started;
import io.apexkv.cli.process.NodeStopper;
import io.apexkv.cli.status.ClusterViews;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Screen;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Restarts nodes of a local cluster in their {@link RestartOrder}, and stops at a failure. */
record RollingRestart(
    ClusterFiles files,
    LocalCluster cluster,
    DirOption dir,
    RecordOptions recording,
    int timeoutSeconds,
    Screen screen,
    FailedStart.TakeBack takeBack) {

  private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

  /** A node that is only slow must not be taken for one that nobody relies on. */
  static final Duration LOOK_PATIENCE = Duration.ofSeconds(3);

  void run(ClusterView view, List<Integer> chosen) throws IOException {
    Set<Integer> expected = new TreeSet<>(); // who has to serve after each step
    view.serving().forEach(told -> expected.add(told.node()));
    List<List<Integer>> steps = RestartOrder.steps(view, chosen);
    for (int i = 0; i < steps.size(); i++) {
      List<Integer> later =
          steps.subList(i + 1, steps.size()).stream().flatMap(List::stream).toList();
      expected.addAll(steps.get(i));
      ClusterView now = ClusterViews.local(files, cluster, LOOK_PATIENCE);
      List<Integer> step = steps.get(i).stream().filter(now::expects).toList();
      requireMajority(step, now);
      restart(step, expected, later);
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

  private void restart(List<Integer> nodes, Set<Integer> expected, List<Integer> later)
      throws IOException {
    long began = System.nanoTime();
    List<NodeStopper.Stopped> stopped = new NodeStopper(files).stop(nodes, STOP_LIMIT);
    NodeStarter starter = new NodeStarter(files, cluster, recording);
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
      throw new FailedStart(
              files,
              dir,
              (ended, available) -> (untouched + " " + takeBack.takeBack(ended, available)).strip())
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
    // If a node stopped while another lags on a full disk, no majority could commit.
    ClusterLag lag = new ClusterLag();
    Duration limit = Duration.ofSeconds(timeoutSeconds);
    HealthWait.Result result =
        wait.await(
            started,
            limit,
            view ->
                nodes.stream().noneMatch(view::expects)
                    || !view.quorums().isMajorityOfAll(view.running())
                    || lag.haveCaughtUp(
                        view, later.isEmpty() ? view.withoutFullDisks(nodes) : nodes));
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
