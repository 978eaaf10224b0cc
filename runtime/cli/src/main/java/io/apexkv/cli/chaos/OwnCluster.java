package io.apexkv.cli.chaos;

import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.text.Amounts;
import io.apexkv.cli.text.ProgressLine;
import io.apexkv.cli.text.Screen;
import io.apexkv.cli.trial.TrialCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Predicate;

/** The life of a cluster that a run starts itself. No node outlives the run, also after Ctrl-C. */
final class OwnCluster {

  /** How long nodes may take to follow one leader. */
  static final Duration HEALTH_LIMIT = Duration.ofMinutes(1);

  /** What a run does with its healthy cluster. */
  interface Trial<R> {
    R run(TrialCluster cluster) throws IOException, InterruptedException;
  }

  /** One that shows its progress. */
  interface ShownTrial<R> {
    R run(TrialCluster cluster, ProgressLine progress) throws IOException, InterruptedException;
  }

  private final RunDirectory directory;
  private final TrialCluster cluster;

  /** Makes the data directories. */
  OwnCluster(RunDirectory directory, int nodes, int groups) throws IOException {
    this.directory = directory;
    cluster = TrialCluster.make(directory.cluster(), nodes, groups, ChaosPlan.NODE_OPTIONS);
  }

  /**
   * Starts the nodes, runs a trial, and kills them.
   *
   * @param onInterrupt what to do to the terminal if the user ends it
   * @param wipes whether the nodes' data and logs are deleted after this result
   */
  <R> R run(Runnable onInterrupt, Trial<R> trial, Predicate<R> wipes)
      throws IOException, InterruptedException {
    Thread hook = new Thread(() -> interrupted(onInterrupt), "on-interrupt");
    Runtime.getRuntime().addShutdownHook(hook);
    R result;
    try (cluster) {
      if (!cluster.heal(HEALTH_LIMIT)) {
        throw cluster.failedStart();
      }
      result = trial.run(cluster);
    } finally {
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException ending) {
        // The hook is running: the process ends with it.
      }
    }
    if (wipes.test(result)) {
      cluster.wipe();
    }
    return result;
  }

  /** The same with a line of progress, which the trial is given. */
  <R> R runShown(Screen screen, ShownTrial<R> trial, Predicate<R> wipes)
      throws IOException, InterruptedException {
    try (ProgressLine progress = new ProgressLine(screen)) {
      progress.show("starting " + Amounts.count(cluster.nodes(), "node"));
      return run(progress::close, healthy -> trial.run(healthy, progress), wipes);
    }
  }

  private void interrupted(Runnable last) {
    last.run();
    try {
      cluster.close();
      System.err.println(
          "interrupted; the nodes were killed. Their logs: "
              + ClusterFiles.shown(cluster.root())
              + ". The history so far: "
              + ClusterFiles.shown(directory.history()));
    } catch (IOException failed) {
      System.err.println("interrupted; " + failed.getMessage());
    }
  }
}
