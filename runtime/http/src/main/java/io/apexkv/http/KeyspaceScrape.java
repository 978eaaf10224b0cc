package io.apexkv.http;

import io.apexkv.admin.health.KeyspaceState;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import java.util.function.ToDoubleFunction;

/** The metrics of a node's quorum keyspaces at one moment. */
record KeyspaceScrape(NodeKeyspaces state, MetricFamilies metrics) {

  /** None if the cluster has no quorum keyspace. */
  void collect() {
    if (state.keyspaces().isEmpty()) {
      return;
    }
    KeyspaceReport.Counts counts = state.report().counts();
    byKeyspace("keys", "Keys in this node's copies.", Holding::keys);
    byKeyspace("tombstones", "Deletions that this node remembers.", Holding::tombstones);
    byKeyspace(
        "oldest_tombstone_seconds",
        "No tombstone on this node is older; 0 if it has none.",
        holding -> KeyspaceState.oldestTombstoneMillis(state.report(), holding) / 1e3);
    byKeyspace("hints", "Writes that wait here for copies that were away.", Holding::hints);
    byKeyspace(
        "differing_copies",
        "This node's copies of partitions that may lack writes.",
        Holding::differing);
    clocks();
    metrics.counter("quorum_reads", "Reads that this node has coordinated.", counts.reads());
    metrics.counter("quorum_writes", "Writes that this node has coordinated.", counts.writes());
    metrics.counter(
        "quorum_sloppy", "Reads and writes that used a fallback server.", counts.sloppy());
    metrics.counter("quorum_read_repairs", "Reads that first repaired a copy.", counts.repairs());
    metrics.counter("quorum_failures", "Reads and writes that reached no quorum.", counts.failed());
  }

  private void byKeyspace(String name, String help, ToDoubleFunction<Holding> value) {
    var gauge = metrics.gauge("keyspace_" + name, help);
    for (Keyspace keyspace : state.keyspaces()) {
      Holding holding = state.report().holding(keyspace.id());
      if (holding != null) {
        gauge.add(value.applyAsDouble(holding), "keyspace", keyspace.name());
      }
    }
  }

  private void clocks() {
    var gauge =
        metrics.gauge(
            "peer_clock_ahead_seconds", "How far another server's clock is ahead of this node's.");
    for (KeyspaceReport.Clock clock : state.report().clocks()) {
      gauge.add(clock.aheadMillis() / 1e3, "peer", Integer.toString(clock.server()));
    }
  }
}
