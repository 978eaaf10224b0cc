package io.apexkv.http;

import io.apexkv.client.history.HistoryStatus;
import io.apexkv.server.meter.HistoryTraffic;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;
import java.util.function.ToLongFunction;

/** The metrics of the history keyspaces: their cluster-wide state, and this node's requests. */
record HistoryScrape(List<HistoryState> keyspaces, List<HistoryTraffic> traffic) {

  private static final String PREFIX = NodeScrape.PREFIX + "history_";

  List<MetricSnapshot> metrics() {
    return List.of(
        gauge("keys", "Keys at the current revision.", HistoryStatus::keys),
        gauge(
            "bytes",
            "Size of the keys and values of all retained revisions.",
            HistoryStatus::bytes),
        gauge("revision", "The current revision.", HistoryStatus::revision),
        gauge("compact_revision", "The revision of the last compaction.", HistoryStatus::floor),
        counter("reads", "Reads served to this node's clients.", HistoryTraffic::reads),
        counter("writes", "Writes served to this node's clients.", HistoryTraffic::writes));
  }

  private MetricSnapshot gauge(String name, String help, ToLongFunction<HistoryStatus> value) {
    var gauge = GaugeSnapshot.builder().name(PREFIX + name).help(help);
    for (HistoryState state : keyspaces) {
      state
          .status()
          .map(status -> NodeScrape.level(labels(state), (double) value.applyAsLong(status)))
          .ifPresent(gauge::dataPoint);
    }
    return gauge.build();
  }

  private MetricSnapshot counter(String name, String help, ToLongFunction<HistoryTraffic> value) {
    var counter = CounterSnapshot.builder().name(PREFIX + name).help(help);
    for (HistoryState state : keyspaces) {
      long count = value.applyAsLong(HistoryTraffic.sum(state.keyspace().id(), traffic));
      counter.dataPoint(NodeScrape.count(labels(state), count));
    }
    return counter.build();
  }

  private static Labels labels(HistoryState state) {
    return Labels.of("keyspace", state.keyspace().name());
  }
}
