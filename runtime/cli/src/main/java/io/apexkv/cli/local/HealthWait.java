package io.apexkv.cli.local;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.NodeView;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.NodeStarter.Started;
import io.apexkv.cli.status.ClusterViews;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Waits until a local cluster is as wanted, and shows the progress. */
final class HealthWait {

  /** Polls back off to a tenth of the time waited, because they take CPU time from the nodes. */
  private static final long MIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(60);

  private static final long MAX_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  /** How long the others may take once a node has died. */
  private static final Duration AFTER_A_DEATH = Duration.ofSeconds(8);

  private final ClusterFiles files;
  private final LocalCluster cluster;
  private final Screen screen;

  HealthWait(ClusterFiles files, LocalCluster cluster, Screen screen) {
    this.files = files;
    this.cluster = cluster;
    this.screen = screen;
  }

  /**
   * What the wait ended with.
   *
   * @param reached whether the cluster is as it should be
   * @param served whether it was seen to serve, if only for a moment
   * @param died a node that was started and has ended, or null
   */
  record Result(ClusterView view, boolean reached, boolean served, @Nullable Started died) {

    /** Asks the nodes whether damage or a disk holds them up, and says so if it does. */
    Optional<String> hindrance(DirOption dir) {
      return view.surveyRepairs(ClusterView::client).timeoutDiagnosis(view, dir.toPaste());
    }
  }

  /**
   * Waits until the cluster is as {@code goal} wants it, or {@code limit} is over. If a node dies
   * on the way, waits a while for the others to serve without it.
   *
   * @param started nodes that were just started
   */
  Result await(List<Started> started, Duration limit, Predicate<ClusterView> goal)
      throws IOException {
    long began = System.nanoTime();
    long end = began + limit.toNanos();
    boolean deathSeen = false;
    boolean served = false;
    try (ProgressLine progress = new ProgressLine(screen)) {
      while (true) {
        Started died = firstDead(started);
        ClusterView view = ClusterViews.local(files, cluster, ClusterView.IMPATIENCE);
        served |= view.health().isAvailable();
        if (died == null ? goal.test(view) : view.health().isAvailable()) {
          return new Result(view, died == null, served, died);
        }
        if (died != null && !deathSeen) {
          deathSeen = true;
          end = Math.min(end, System.nanoTime() + AFTER_A_DEATH.toNanos());
        }
        if (System.nanoTime() - end >= 0 || (died != null && isHopeless(view))) {
          return new Result(view, false, served, died);
        }
        progress.show(describe(view, started));
        LockSupport.parkNanos(
            Math.clamp((System.nanoTime() - began) / 10, MIN_POLL_NANOS, MAX_POLL_NANOS));
      }
    }
  }

  private static @Nullable Started firstDead(List<Started> started) {
    for (Started one : started) {
      if (!one.process().isAlive() && !one.hasLeft()) {
        return one;
      }
    }
    return null;
  }

  /** Whether too few nodes run for a majority. */
  private static boolean isHopeless(ClusterView view) {
    return !view.quorums().isMajorityOfAll(view.running());
  }

  private static String describe(ClusterView view, List<Started> started) {
    Map<String, List<Integer>> alike = new LinkedHashMap<>();
    for (NodeView node : view.nodes()) {
      alike.computeIfAbsent(wordOf(node, started), word -> new ArrayList<>()).add(node.node());
    }
    List<String> nodes = new ArrayList<>();
    alike.forEach((word, numbers) -> nodes.add(Amounts.numbered("node", numbers) + " " + word));
    List<Long> leaderless = view.health().leaderless();
    String groups =
        leaderless.isEmpty() || view.serving().isEmpty()
            ? ""
            : "; " + Amounts.count(leaderless.size(), "group") + " without a leader yet";
    return "waiting: " + String.join(", ", nodes) + groups;
  }

  private static String wordOf(NodeView node, List<Started> started) {
    if (node.condition() != NodeView.Condition.SILENT) {
      return node.condition().word();
    }
    boolean isNew = started.stream().anyMatch(one -> one.node() == node.node());
    return isNew ? "starting" : "slow to answer";
  }
}
