package io.apexkv.tools.chaos;

import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.tools.trial.TrialCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** Starts and stops the cluster of a chaos run. No node outlives the run, even after Ctrl-C. */
final class ManagedCluster {

  /** How long nodes may take to follow one leader. */
  static final Duration HEALTH_TIMEOUT = Duration.ofMinutes(1);

  /** Creates the nemesis once the cluster is healthy. */
  interface NemesisFactory {
    Nemesis create(TrialCluster cluster) throws IOException, InterruptedException;
  }

  private ManagedCluster() {}

  /**
   * Starts the nodes, executes and closes the run, and kills the nodes.
   *
   * @param keep whether to keep the nodes' data and logs even if the run passes
   * @param onInterrupt restores the terminal after Ctrl-C
   */
  static ChaosReport test(
      ChaosRun run,
      int groups,
      Map<String, String> nodeOptions,
      boolean keep,
      Runnable onInterrupt,
      NemesisFactory nemesis)
      throws IOException, InterruptedException {
    RunDirectory directory = run.directory;
    TrialCluster cluster =
        TrialCluster.make(directory.cluster(), run.plan.nodes(), groups, nodeOptions);
    Thread hook = new Thread(() -> interrupted(cluster, directory, onInterrupt), "on-interrupt");
    Runtime.getRuntime().addShutdownHook(hook);
    ChaosReport report;
    try (cluster;
        run) {
      if (!cluster.heal(HEALTH_TIMEOUT)) {
        throw cluster.failedStart();
      }
      report = run.execute(nemesis.create(cluster));
      report.ranOnOwnCluster(cluster.fallen());
    } finally {
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException ending) {
        // The hook is running: the process ends with it.
      }
    }
    if (report.passed() && !keep) {
      cluster.wipe();
    }
    return report;
  }

  private static void interrupted(TrialCluster cluster, RunDirectory directory, Runnable last) {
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
