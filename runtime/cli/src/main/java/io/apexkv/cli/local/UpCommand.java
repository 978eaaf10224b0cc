package io.apexkv.cli.local;

import io.apexkv.admin.health.ClusterLag;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.cli.config.DowntimeOption;
import io.apexkv.cli.config.NodeOptions;
import io.apexkv.cli.config.RecordOptions;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.ClusterLock;
import io.apexkv.cli.process.ClusterPlan;
import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.LocalEtcd;
import io.apexkv.cli.process.LocalHttp;
import io.apexkv.cli.process.LocalMigration;
import io.apexkv.cli.process.LocalTls;
import io.apexkv.cli.process.NewCluster;
import io.apexkv.cli.process.NodeProcess;
import io.apexkv.cli.process.NodeStarter;
import io.apexkv.cli.process.NodeStarter.Started;
import io.apexkv.cli.process.NodeStopper;
import io.apexkv.cli.process.PortList;
import io.apexkv.cli.process.Rehearsal;
import io.apexkv.cli.process.Signal;
import io.apexkv.cli.status.ClusterViews;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.console.shell.FileProblem;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClusterLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code apex up}: starts a local cluster, and makes it first if there is none. */
@Command(
    name = "up",
    description = {
      "Starts a local cluster and waits until it is healthy.",
      "The first time it creates the nodes' data directories. Later it keeps the data"
          + " and starts the nodes that do not run. The nodes keep running when you close the"
          + " terminal.",
      "To stop them: ./apex down",
      "A cluster with disk format 1 is migrated first; see docs/guides/upgrading.md.",
      "",
      "Node options, such as --memory, are saved for every later start, in the file 'cluster' in"
          + " DIR. To change one, give it again: running nodes then restart in turn. --nodes and"
          + " --groups can't change.",
      "",
      "--add joins a new node to the cluster. Replicas are rebalanced in the"
          + " background; 'apex ring' shows the progress. To remove a node: ./apex server"
          + " leave ID"
    },
    sortOptions = false,
    exitCodeList = {
      "0:Every node serves and every group has a leader.",
      "1:The cluster did not become healthy. The message says which nodes run.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {
      "  ./apex up",
      "  ./apex up --secure",
      "  ./apex up --etcd",
      "  ./apex up --nodes 5 --groups 4",
      "  ./apex up --ports 7101,7102,7103",
      "  ./apex up --add --zone b",
      "  ./apex up --memory 2g --log-level debug"
    })
public final class UpCommand extends ApexCommand {

  private static final int MOST_SECONDS = 86_400;
  private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Nodes of a new cluster, 1 to 9. Default: the number of ports, or 3.")
  private @Nullable Integer nodes;

  @Option(
      names = "--ports",
      paramLabel = "PORT,...",
      converter = PortList.Converter.class,
      description =
          "One port for each node. Default: 7001, 7002 and so on. You can change them while no node"
              + " runs.")
  private @Nullable PortList ports;

  @Option(
      names = "--groups",
      paramLabel = "N",
      description = "Raft groups of a new cluster, 1 to 1024. Default: 1.")
  private @Nullable Integer groups;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Durations.InSeconds.class,
      defaultValue = "60",
      description = "How long to wait until the cluster is healthy. Default: ${DEFAULT-VALUE}.")
  private int timeoutSeconds;

  @Mixin private TransactionsOption transactions;
  @Mixin private AddOptions add;

  @Mixin private LocalEtcdOptions etcdOptions;
  @Mixin private DirOption dir;

  @SuppressWarnings("UnusedVariable") // declares the options; NodeOptions.given reads them
  @Mixin
  private NodeOptions nodeOptions;

  @Mixin private DowntimeOption skipDowntime;
  @Mixin private RecordOptions recording;

  @Override
  public Integer call() throws IOException {
    long began = System.nanoTime();
    OptionRange.require("--timeout", timeoutSeconds, 1, MOST_SECONDS);
    Screen screen = Screen.of(spec);
    ClusterPlan plan = new ClusterPlan(nodes, ports, groups, NodeOptions.given(spec));
    recording.requireDirectory();
    add.requirePossible(spec);
    new LocalMigration(dir).runIfNeeded(screen);
    ClusterFiles files = dir.files();
    if (!files.hasCluster()) {
      ClusterLock.requireDirectory(files);
      etcdStart(files).validate(plan.make());
      requirePossible(files, plan, plan.make()); // so that what is refused leaves nothing behind
    }
    try (ClusterLock lock = ClusterLock.take(files)) {
      LocalCluster before = files.hasCluster() ? readAndAsk(files) : null;
      LocalCluster cluster =
          before == null ? plan.make() : plan.applyTo(before, isRunning(files, before));
      requirePossible(files, plan, cluster);
      EtcdReconciler etcd = etcdStart(files);
      etcd.validate(cluster);
      save(files, before, cluster, screen);
      if (!cluster.isSecure()) {
        LocalTls.dialAsMember(cluster.address(cluster.ids().getFirst()));
      }
      if (before != null && before.offeredLevel() < ClusterLevel.OLDEST) {
        screen.paragraph(
            "The saved --hold-level %d is too low for this version. The cluster rises to level %d, and can't be rolled back to a version before 0.3.0."
                .formatted(before.offeredLevel(), cluster.offeredLevel()));
      }
      if (before != null && !before.equals(cluster) && !isRunning(files, cluster)) {
        etcd.stop(); // the nodes' ports or TLS may have changed
      }
      List<Started> started = startMissing(files, cluster, screen);
      ClusterView view = await(files, cluster, started, new SavedSettings(files, before, cluster));
      if (before == null && cluster.nodes() > 2 && view.groups() == 1 && view.leaderOf(1) == 1) {
        // Examples use the port of node 1. They shall still work after `kill leader`.
        new LeaderMoves(List.of(1L), 2, Duration.ofSeconds(timeoutSeconds)).run(view.answering());
        view = await(files, cluster, started, (result, available) -> "");
      }
      // Without a token, an earlier `up --secure` was interrupted.
      boolean isNewlySecure =
          before == null
              || !before.isSecure()
              || (plan.nodeOptions().containsKey("secure") && !Files.exists(files.adminToken()));
      AdminBootstrap.addIfMissing(files, cluster, isNewlySecure, view.answering());
      cluster = cluster.retain(view::expects);
      stopThoseOut(files);
      NewCluster.requireData(files, cluster, dir); // only now: replacing a node needs the others
      List<Integer> outdated = lackingOptions(files, cluster, plan, started);
      if (before != null && !outdated.isEmpty()) {
        new RollingRestart(
                files,
                cluster,
                dir,
                recording,
                timeoutSeconds,
                screen,
                restarting(files, before, cluster))
            .run(ClusterViews.local(files, cluster, RollingRestart.LOOK_PATIENCE), outdated);
        view = await(files, cluster, List.of(), (result, available) -> "");
      }
      for (int i = 0; i < add.count(); i++) {
        cluster = add.join(files, cluster, view);
        int node = cluster.ids().getLast();
        screen.say("node " + node + " has joined, at " + cluster.address(node));
        started.add(new NodeStarter(files, cluster, recording).start(node));
        view = await(files, cluster, List.of(started.getLast()), (result, available) -> "");
      }
      transactions.apply(view.answering(), Duration.ofSeconds(timeoutSeconds));
      int startedNodes = (int) started.stream().map(Started::node).filter(view::expects).count();
      etcd.run(cluster, Duration.ofSeconds(timeoutSeconds), screen);
      new Welcome(files, dir, screen)
          .print(cluster, view, startedNodes + outdated.size(), System.nanoTime() - began);
      return ExitCodes.OK;
    }
  }

  /** Starts a node that can't run with the new options again with its old ones. */
  private FailedStart.TakeBack restarting(
      ClusterFiles files, LocalCluster before, LocalCluster tried) {
    return (result, available) -> {
      String restored = new SavedSettings(files, before, tried).takeBack(result, available);
      NodeStarter starter = new NodeStarter(files, before, new RecordOptions());
      List<Started> started = new ArrayList<>();
      for (int node : tried.ids()) {
        if (files.hasData(node) && files.pid(node).living() == null) {
          started.add(starter.start(node));
        }
      }
      var _ = await(files, tried, started, (_, _) -> restored);
      return (restored
              + " All nodes run again. Those that were restarted before keep the new options until"
              + " 'apex restart all'.")
          .strip();
    };
  }

  /** The nodes that already ran, and without a given option. The saved settings may be newer. */
  private List<Integer> lackingOptions(
      ClusterFiles files, LocalCluster cluster, ClusterPlan plan, List<Started> started)
      throws IOException {
    List<Integer> nodes = new ArrayList<>();
    for (int node : cluster.ids()) {
      List<String> given = new ArrayList<>(NodeOptions.arguments(plan.nodeOptions()));
      given.addAll(recording.arguments(node));
      NodeProcess process = files.pid(node).living();
      if (process != null && !process.arguments().containsAll(given)) {
        nodes.add(node);
      }
    }
    nodes.removeAll(started.stream().map(Started::node).toList());
    return nodes;
  }

  private EtcdReconciler etcdStart(ClusterFiles files) throws IOException {
    LocalEtcd endpoint = new LocalEtcd(files);
    return new EtcdReconciler(endpoint, etcdOptions.applyTo(endpoint.saved()));
  }

  /** The saved cluster, without the nodes that have left by what the running ones say. */
  private static LocalCluster readAndAsk(ClusterFiles files) throws IOException {
    LocalCluster saved = LocalCluster.read(files);
    // If only the ports are taken, this may be a copy of a running cluster, which the view refuses.
    if (!isRunning(files, saved) && saved.ids().stream().map(saved::port).allMatch(Ports::isFree)) {
      return saved;
    }
    ClusterView view = ClusterViews.local(files, saved);
    view.requireNoOutdatedNode();
    return saved.retain(view::expects);
  }

  /** Waits until all nodes take part that have their data, and the level has risen. */
  private ClusterView await(
      ClusterFiles files,
      LocalCluster cluster,
      List<Started> started,
      FailedStart.TakeBack takeBack)
      throws IOException {
    List<Integer> nodes = cluster.ids().stream().filter(files::hasData).toList();
    boolean isComplete = nodes.size() == cluster.nodes();
    long began = System.nanoTime();
    HealthWait.Result result =
        new HealthWait(files, cluster, Screen.of(spec))
            .await(
                started,
                Duration.ofSeconds(timeoutSeconds),
                view -> view.takePart(nodes) && (!isComplete || view.health().isAvailable()));
    if (!result.reached()) {
      throw new FailedStart(files, dir, takeBack).explain(started, result, timeoutSeconds);
    }
    if (!result.view().health().isAvailable()) {
      return result.view();
    }
    // A node that still lags at the timeout serves, so the start has not failed. Welcome reports
    // it.
    List<Integer> awaited =
        started.stream().map(Started::node).filter(result.view()::expects).toList();
    ClusterLag lag = new ClusterLag();
    Duration left = Duration.ofSeconds(timeoutSeconds).minusNanos(System.nanoTime() - began);
    // A server that was not started here may hold the level, or run an older program.
    boolean startedAll = started.size() == result.view().nodes().size();
    Predicate<ClusterView> isReady =
        view ->
            lag.haveCaughtUp(view, view.withoutFullDisks(awaited))
                && !(startedAll && view.isBelow(cluster.offeredLevel()));
    if (!isReady.test(result.view())) {
      result = new HealthWait(files, cluster, Screen.of(spec)).await(started, left, isReady);
    }
    if (result.died() != null || !result.view().health().isAvailable()) {
      throw new FailedStart(files, dir, (ended, available) -> "")
          .explain(started, result, timeoutSeconds);
    }
    return result.view();
  }

  /** A node that left while it was down may never hear of it, because nobody dials it any more. */
  private static void stopThoseOut(ClusterFiles files) throws IOException {
    new NodeStopper(files)
        .stop(files.nodeDirectories().stream().filter(files::isOut).toList(), STOP_LIMIT);
  }

  /**
   * Looks at everything that can be known before a start.
   *
   * @throws UserMistake if a node could not start
   */
  private void requirePossible(ClusterFiles files, ClusterPlan plan, LocalCluster cluster)
      throws IOException {
    Rehearsal.requireStart(files, cluster);
    new LocalHttp(cluster).requirePossible();
    if (plan.nodeOptions().containsKey("memory")) {
      Rehearsal.requireMemory(cluster);
    }
    for (int node : cluster.ids()) {
      if (files.pid(node).living() == null) {
        Ports.requireFree(files, cluster, node);
      }
    }
  }

  /** Writes the cluster down, with its data directories if it is new. */
  private static void save(
      ClusterFiles files, @Nullable LocalCluster before, LocalCluster cluster, Screen screen)
      throws IOException {
    if (before == null) {
      NewCluster.format(files, cluster);
      screen.say(
          "Making a cluster of " + cluster.nodes() + " in " + ClusterFiles.shown(files.root()));
      return;
    }
    if (cluster.equals(before)) {
      return;
    }
    try {
      cluster.write(files);
    } catch (IOException refused) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "the new settings can't be saved in '"
              + ClusterFiles.shown(files.cluster())
              + "' ("
              + FileProblem.of(refused)
              + "), so nothing was started.",
          "Free space on that disk, or start the nodes with the old settings: ./apex up");
    }
  }

  private static boolean isRunning(ClusterFiles files, LocalCluster cluster) throws IOException {
    for (int node : cluster.ids()) {
      if (files.pid(node).living() != null) {
        return true;
      }
    }
    return false;
  }

  private List<Started> startMissing(ClusterFiles files, LocalCluster cluster, Screen screen)
      throws IOException {
    // It is not saved, or no later start would count its downtime.
    LocalCluster once =
        cluster
            .withNodeOptions(skipDowntime.asNodeOptions())
            .withNodeOptions(transactions.asNodeOptions());
    NodeStarter starter = new NodeStarter(files, once, recording);
    List<Started> started = new ArrayList<>();
    for (int node : cluster.ids()) {
      NodeProcess process = files.pid(node).living();
      if (process == null && files.hasData(node)) {
        started.add(starter.start(node));
      } else if (process != null && process.state() == NodeProcess.State.PAUSED) {
        process.signal(Signal.CONT);
        screen.say("node " + node + " was paused and is resumed");
      }
    }
    return started;
  }
}
