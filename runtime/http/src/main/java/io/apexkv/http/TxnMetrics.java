package io.apexkv.http;

import io.apexkv.kernel.TxnReport;

/** A node's Prometheus metrics for cross-partition transactions. They name no keys. */
record TxnMetrics(TxnReport report, MetricFamilies metrics) {

  void collect() {
    metrics.counter(
        "cross_partition_commits",
        "Cross-partition transactions that this node coordinated and committed.",
        report.committed());
    metrics.counter(
        "cross_partition_conflicts",
        "Attempts of cross-partition transactions that met a locked key.",
        report.conflicts());
    var gauge =
        metrics.gauge(
            "blocked_keys",
            "Keys that stay locked by a transaction, in the partitions that this node leads.");
    for (TxnReport.Blocked row : report.blocked()) {
      gauge.add(
          row.keys(),
          "group",
          Long.toString(row.group()),
          "coordinator",
          Long.toString(row.coordinator()));
    }
    if (report.blocked().isEmpty()) {
      gauge.add(0); // so that a sum is 0, and not absent
    }
  }
}
