package io.apexkv.http;

import io.apexkv.admin.health.HistoryState;
import io.apexkv.client.history.HistoryStatus;
import io.apexkv.server.meter.HistoryTraffic;
import java.util.List;
import java.util.function.ToLongFunction;

/** The metrics of the history keyspaces: their cluster-wide state, and this node's requests. */
record HistoryScrape(
    List<HistoryState> keyspaces, List<HistoryTraffic> traffic, MetricFamilies metrics) {

  void collect() {
    gauge("keys", "Keys at the current revision.", HistoryStatus::keys);
    gauge("bytes", "Size of the keys and values of all retained revisions.", HistoryStatus::bytes);
    gauge("revision", "The current revision.", HistoryStatus::revision);
    gauge("compact_revision", "The revision of the last compaction.", HistoryStatus::floor);
    counter("reads", "Reads served to this node's clients.", HistoryTraffic::reads);
    counter("writes", "Writes served to this node's clients.", HistoryTraffic::writes);
  }

  private void gauge(String name, String help, ToLongFunction<HistoryStatus> value) {
    var gauge = metrics.gauge("history_" + name, help);
    for (HistoryState state : keyspaces) {
      String keyspace = state.keyspace().name();
      state
          .status()
          .ifPresent(status -> gauge.add(value.applyAsLong(status), "keyspace", keyspace));
    }
  }

  private void counter(String name, String help, ToLongFunction<HistoryTraffic> value) {
    var counter = metrics.counter("history_" + name, help);
    for (HistoryState state : keyspaces) {
      long count = value.applyAsLong(HistoryTraffic.sum(state.keyspace().id(), traffic));
      counter.add(count, "keyspace", state.keyspace().name());
    }
  }
}
