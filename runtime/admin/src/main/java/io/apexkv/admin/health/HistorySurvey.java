package io.apexkv.admin.health;

import io.apexkv.admin.NodeConnector;
import io.apexkv.client.ApexClient;
import io.apexkv.client.history.HistoryStatus;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.server.meter.HistoryTraffic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The history keyspaces of a cluster, and the requests that its nodes have served for them. */
public record HistorySurvey(List<HistoryState> keyspaces, List<HistoryTraffic> traffic) {

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Asks with the credentials of this process. Finds no keyspace while group 1 has no leader. */
  static List<HistoryState> ask(ClusterView view) {
    NodeView leader = view.node(view.leaderOf(RevisionKeys.GROUP));
    if (leader == null) {
      return List.of();
    }
    try (ApexClient client =
        NodeConnector.client(List.of(leader.address())).timeout(TIMEOUT).build()) {
      return HistoryState.askAll(client).orElse(List.of());
    }
  }

  public List<String> remarks() {
    return keyspaces.stream()
        .map(state -> "history keyspace " + state.keyspace().name() + ": " + summary(state))
        .toList();
  }

  /** How to free a full disk, for each keyspace that has history to discard. */
  public List<String> compactionAdvice(String clusterArgs) {
    List<String> advice = new ArrayList<>();
    for (HistoryState state : keyspaces) {
      state
          .status()
          .filter(status -> status.floor() < status.revision())
          .ifPresent(
              status ->
                  advice.add(
                      "only a compaction frees history: %s cli%s --keyspace %s COMPACT %d"
                          .formatted(
                              ShellLine.apex(),
                              clusterArgs,
                              state.keyspace().name(),
                              status.revision())));
    }
    return advice;
  }

  private String summary(HistoryState state) {
    if (state.keyspace().isLoading()) {
      return "an import is loading it";
    }
    HistoryTraffic sum = HistoryTraffic.sum(state.keyspace().id(), traffic);
    return state.status().map(HistorySurvey::size).orElse("size unknown")
        + String.format(
            Locale.ROOT,
            "; %.1f reads/s, %.1f writes/s",
            sum.readsPerSecond(),
            sum.writesPerSecond());
  }

  private static String size(HistoryStatus status) {
    return Amounts.count(status.keys(), "key")
        + ", "
        + Amounts.bytes(status.bytes())
        + ", revision "
        + status.revision()
        + (status.floor() == 0 ? "" : ", compacted at " + status.floor());
  }

  public List<Facts> facts() {
    List<Facts> all = new ArrayList<>();
    for (HistoryState state : keyspaces) {
      Facts facts = new Facts();
      state.fields(traffic).forEach(facts::add);
      all.add(facts);
    }
    return all;
  }
}
