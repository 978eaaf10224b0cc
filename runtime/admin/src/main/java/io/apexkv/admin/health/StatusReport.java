package io.apexkv.admin.health;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.ClusterAffiliation;
import io.apexkv.admin.ClusterClient;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.console.shell.Deadline;
import io.apexkv.kernel.DamagedPart;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * All reports of a cluster, and the verdict that {@code status} and the dashboard show.
 *
 * @param lagging the nodes that did not catch up while they were watched
 */
public record StatusReport(
    ClusterView view,
    KeyspaceSurvey keyspaces,
    RepairStatus repairs,
    List<Integer> lagging,
    CertificateSurvey certificates,
    HistorySurvey histories,
    boolean mayBeFoundedAgain) {

  /** How long a replica may take to catch up. It covers a pause for a flush or a snapshot. */
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(3);

  /** How long the quorum keyspaces of an otherwise healthy cluster may take to load. */
  private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration LOAD_INTERVAL = Duration.ofMillis(100);

  /** Asks with the credentials of this process, and waits briefly for nodes that are behind. */
  public static StatusReport collect(ClusterView first) {
    ClusterLag.Watched watched =
        new ClusterLag()
            .watch(first, view -> view.refreshed(ClusterView::client), CATCH_UP_TIMEOUT);
    ClusterView view = watched.view();
    Function<String, AdminClient> clients =
        address -> AdminClient.of(address, ClusterClient.RESPONSE_TIMEOUT);
    Deadline deadline = Deadline.after(LOAD_TIMEOUT);
    KeyspaceSurvey keyspaces = view.surveyKeyspaces(clients);
    while (keyspaces.level() != Health.Level.HEALTHY
        && view.health().isHealthy()
        && deadline.pause(LOAD_INTERVAL)) {
      keyspaces = view.surveyKeyspaces(clients);
    }
    return gather(watched, keyspaces, HistorySurvey.ask(view), clients);
  }

  /** Adds the other reports of the nodes that have answered. */
  public static StatusReport gather(
      ClusterLag.Watched watched,
      KeyspaceSurvey keyspaces,
      List<HistoryState> histories,
      Function<String, AdminClient> clients) {
    ClusterView view = watched.view();
    return new StatusReport(
        view,
        keyspaces,
        view.surveyRepairs(clients),
        watched.lagging(),
        new CertificateSurvey(
            view.status(NodeView::isServing, clients).certificates(), Instant.now()),
        new HistorySurvey(
            histories, histories.isEmpty() ? List.of() : view.status(clients).historyTraffic()),
        Founders.mayFoundAgain(view, clients));
  }

  public BlockedKeys blockedKeys() {
    return BlockedKeys.in(repairs);
  }

  public Health health() {
    return view.health()
        .with(keyspaces)
        .degradedIf(!blockedKeys().isEmpty() || !view.outdated().isEmpty() || mayBeFoundedAgain)
        .degradedIf(!unreported().isEmpty())
        .degradedIf(!repairs.isHealthy() || !lagging.isEmpty() || certificates.locksOutClients());
  }

  /** The nodes that serve, but have not reported on their damage as others have. */
  private List<Integer> unreported() {
    return view.serving().stream()
        .map(ClusterDescription::node)
        .filter(node -> !repairs.reports().isEmpty() && !repairs.reports().containsKey(node))
        .toList();
  }

  /** What clients notice of a degraded cluster. */
  public String effectOnClients() {
    if (certificates.locksOutClients()) {
      return "an expired certificate locks TLS clients out";
    }
    if (!repairs.lostRanges().isEmpty()) {
      return "some keys have no intact copy";
    }
    if (!blockedKeys().isEmpty()) {
      return "unfinished transactions block some keys";
    }
    // A damaged table may have no known key range.
    List<Integer> withBadTable =
        repairs.nodesWith(damage -> damage.isStuck() && damage.place().part() == DamagedPart.TABLE);
    return withBadTable.isEmpty()
        ? "every key can still be read and written"
        : "keys in a damaged table may be unreadable";
  }

  /**
   * What is wrong with the nodes, and what to do. It names no blocked key, because its reader may
   * lack the permissions with which the report was gathered.
   *
   * @param clusterArgs the command-line arguments that select this cluster
   */
  public List<String> problems(String clusterArgs, boolean colour) {
    List<String> problems = new ArrayList<>();
    if (!view.outdated().isEmpty()) {
      problems.add(
          ClusterView.outdatedMessage("node", view.outdated())
              + ": to upgrade, stop them all, and start them with this version");
    }
    if (mayBeFoundedAgain) {
      problems.add(
          "the cluster has grown, and its initial members could found a second one: restart one of"
              + " them with --cluster "
              + ClusterAffiliation.idOf(view.descriptions().findFirst().orElseThrow()));
    }
    problems.addAll(certificates.warnings());
    view.serving().stream()
        .filter(told -> lagging.contains(told.node()))
        .forEach(told -> problems.add(lag(told)));
    repairs.outageMessage(view, clusterArgs, colour).ifPresent(problems::add);
    problems.addAll(repairs.problems("node"));
    unreported()
        .forEach(
            node ->
                problems.add("node " + node + " has not reported on its disk in time: ask again"));
    return problems;
  }

  private String lag(ClusterDescription told) {
    long entries = view.behind(told);
    String gap =
        String.format(
            Locale.ROOT, " is %,d %s behind", entries, entries == 1 ? "entry" : "entries");
    return "node "
        + told.node()
        + (entries == 0 ? " has not caught up" : gap)
        + ": wait for it before you stop another node";
  }
}
