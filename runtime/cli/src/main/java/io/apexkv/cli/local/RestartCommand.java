package io.apexkv.cli.local;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.cli.config.RecordOptions;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.ClusterLock;
import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.LocalEtcd;
import io.apexkv.cli.process.LocalMigration;
import io.apexkv.cli.process.NewCluster;
import io.apexkv.cli.process.Rehearsal;
import io.apexkv.cli.status.ClusterViews;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Screen;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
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
      ClusterView view = ClusterViews.local(files, cluster, RollingRestart.LOOK_PATIENCE);
      view.requireNoOutdatedNode();
      cluster = cluster.retain(view::expects);
      NewCluster.requireData(files, cluster, dir);
      Rehearsal.requireStart(files, cluster);
      List<Integer> chosen = NodeChoice.parse(choice).resolve(files, cluster);
      new RollingRestart(
              files, cluster, dir, new RecordOptions(), timeoutSeconds, screen, (_, _) -> "")
          .run(view, chosen);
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
}
