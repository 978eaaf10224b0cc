package io.apexkv.http;

import static io.apexkv.http.NodeScrape.PREFIX;
import static io.apexkv.http.NodeScrape.counterOf;
import static io.apexkv.http.NodeScrape.level;

import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The metrics of a node's quorum keyspaces at one moment. */
record KeyspaceScrape(NodeKeyspaces state) {

  /** None if the cluster has no quorum keyspace. */
  List<MetricSnapshot> metrics() {
    if (state.keyspaces().isEmpty()) {
      return List.of();
    }
    KeyspaceReport.Counts counts = state.report().counts();
    return List.of(
        byKeyspace("keys", "Keys in this node's copies.", Holding::keys),
        byKeyspace("tombstones", "Deletions that this node remembers.", Holding::tombstones),
        byKeyspace(
            "oldest_tombstone_seconds",
            "No tombstone on this node is older; 0 if it has none.",
            holding -> state.oldestTombstoneMillis(holding) / 1e3),
        byKeyspace("hints", "Writes that wait here for copies that were away.", Holding::hints),
        byKeyspace(
            "differing_copies",
            "This node's copies of partitions that may lack writes.",
            Holding::differing),
        clocks(),
        counterOf("quorum_reads", "Reads that this node has coordinated.", counts.reads()),
        counterOf("quorum_writes", "Writes that this node has coordinated.", counts.writes()),
        counterOf("quorum_sloppy", "Reads and writes that counted a stand-in.", counts.sloppy()),
        counterOf("quorum_read_repairs", "Reads that first repaired a copy.", counts.repairs()),
        counterOf("quorum_failures", "Reads and writes that reached no quorum.", counts.failed()));
  }

  private MetricSnapshot byKeyspace(String name, String help, ToDoubleFunction<Holding> value) {
    var gauge = GaugeSnapshot.builder().name(PREFIX + "keyspace_" + name).help(help);
    for (Keyspace keyspace : state.keyspaces()) {
      Holding holding = state.report().holding(keyspace.id());
      if (holding != null) {
        gauge.dataPoint(
            level(Labels.of("keyspace", keyspace.name()), value.applyAsDouble(holding)));
      }
    }
    return gauge.build();
  }

  private MetricSnapshot clocks() {
    var gauge =
        GaugeSnapshot.builder()
            .name(PREFIX + "peer_clock_ahead_seconds")
            .help("How far another server's clock is ahead of this node's.");
    for (KeyspaceReport.Clock clock : state.report().clocks()) {
      Labels peer = Labels.of("peer", Integer.toString(clock.server()));
      gauge.dataPoint(level(peer, clock.aheadMillis() / 1e3));
    }
    return gauge.build();
  }
}
