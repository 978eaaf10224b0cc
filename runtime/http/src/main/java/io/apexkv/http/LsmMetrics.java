package io.apexkv.http;

import io.apexkv.kernel.LsmStats;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;

/** A node's Prometheus metrics for SSTables, memtable flushes, compactions and the block cache. */
record LsmMetrics(LsmStats report) {

  List<MetricSnapshot> metrics() {
    return List.of(
        gauge("tables", "Tables with keys that have left memory.", report.tables()),
        gauge("table_bytes", "Size of the files of all tables.", report.bytes()),
        gauge("table_runs", "Runs of the partition that has the most.", report.maxRuns()),
        NodeScrape.counterOf("spilled_bytes", "What spills have written.", report.flushedBytes()),
        NodeScrape.counterOf("merged_bytes", "What merges have written.", report.compactedBytes()),
        gauge("cache_bytes", "Memory of the cache for tables.", report.cacheBytes()),
        gauge(
            "overflow_bytes",
            "Memory beyond --memory, for data that neither fits nor can be spilled.",
            report.overflowBytes()),
        NodeScrape.counterOf("cache_hits", "Blocks that the cache had.", report.cacheHits()),
        NodeScrape.counterOf(
            "cache_misses", "Blocks that were read from the disk instead.", report.blockReads()));
  }

  private static MetricSnapshot gauge(String name, String help, long value) {
    return NodeScrape.gaugeOf(name, help, (double) value);
  }
}
