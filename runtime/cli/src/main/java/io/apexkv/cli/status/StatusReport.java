package io.apexkv.cli.status;

import io.apexkv.admin.ClusterClient;
import io.apexkv.console.shell.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Everything that {@code status} learns about a cluster, and the verdict that follows.
 *
 * @param lagging the nodes that did not catch up while they were watched
 */
public record StatusReport(
    ClusterView view,
    KeyspaceSurvey keyspaces,
    RepairStatus repairs,
    List<Integer> lagging,
    CertificateSurvey certificates,
    HistorySurvey histories) {

  /** How long a replica may take to catch up. It covers a pause for a flush or a snapshot. */
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(100);

  /** Asks the nodes. If some are behind, it watches whether they catch up. */
  public static StatusReport collect(ClusterView first) {
    Watched watched = watch(first, ClusterView::refreshed, CATCH_UP_TIMEOUT);
    ClusterView view = watched.view();
    return new StatusReport(
        view,
        view.surveyKeyspacesPatiently(),
        view.surveyRepairs(),
        watched.lagging(),
        new CertificateSurvey(
            view.status(NodeView::isServing, ClusterClient.RESPONSE_TIMEOUT).certificates(),
            Instant.now()),
        HistorySurvey.take(view));
  }

  /** The last sample, and the nodes that had not caught up by then. */
  record Watched(ClusterView view, List<Integer> lagging) {}

  static Watched watch(ClusterView first, UnaryOperator<ClusterView> refresh, Duration timeout) {
    ClusterView view = first;
    CatchUp catchUp = new CatchUp(view.nodes().stream().map(NodeView::node).toList());
    List<Integer> lagging = catchUp.lagging(view.serving());
    Deadline deadline = Deadline.after(timeout);
    while (!lagging.isEmpty() && view.health().isAvailable() && deadline.pause(SAMPLE_INTERVAL)) {
      view = refresh.apply(view);
      lagging = catchUp.lagging(view.serving());
    }
    return new Watched(view, view.health().isAvailable() ? lagging : List.of());
  }

  BlockedKeys blockedKeys() {
    return BlockedKeys.in(repairs);
  }

  public Health health() {
    return view.health()
        .with(keyspaces)
        .degradedIf(!blockedKeys().isEmpty() || !view.outdated().isEmpty())
        .degradedIf(!repairs.isHealthy() || !lagging.isEmpty() || certificates.locksOutClients());
  }
}
