package io.apexkv.http;

import io.apexkv.admin.RangeText;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.LsmStats;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.RepairReport.OpenDamage;
import io.apexkv.kernel.RepairReport.Scrubs;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A node's Prometheus metrics for the LSM tree, corruption, scrubs and lagging peers. */
record StorageMetrics(RepairReport report, MetricFamilies metrics) {
  /** Bounds the number of time series. */
  private static final int MAX_NAMED_RANGES = 8;

  void collect(ClusterDescription description, List<Integer> members) {
    Scrubs scrubs = report.scrubs();
    metrics.counter("damages_found", "Damages that this node has found.", report.found());
    metrics.counter("damages_repaired", "Damages that it has repaired.", report.repaired());
    byPart("damages_open", "Damages that are not repaired yet.", _ -> true);
    byPart(
        "damages_stuck",
        "Open damages that wait for an operator, or for a peer that is away.",
        OpenDamage::isStuck);
    metrics.counter("scrubs", "Scrubs that have ended.", scrubs.ended());
    metrics.gauge(
        "scrub_age_seconds",
        "Time since the last scrub ended; without one, since the node started.",
        scrubs.ageMillis() == Scrubs.NEVER
            ? description.upNanos() / 1e9
            : scrubs.ageMillis() / 1e3);
    metrics.gauge(
        "disk_hangs",
        "1 if a write of the log has been in flight for a second.",
        report.diskHangs() ? 1 : 0);
    ranges();
    lagging(members);
    tables(report.tables());
  }

  private void tables(LsmStats lsm) {
    metrics.gauge("tables", "SSTables, which hold the keys that have left memory.", lsm.tables());
    metrics.gauge("table_bytes", "Size of all SSTable files.", lsm.bytes());
    metrics.gauge("table_runs", "Sorted runs of the partition that has the most.", lsm.maxRuns());
    metrics.counter("spilled_bytes", "Bytes written by memtable flushes.", lsm.flushedBytes());
    metrics.counter("merged_bytes", "Bytes written by compactions.", lsm.compactedBytes());
    metrics.gauge("cache_bytes", "Memory of the block cache.", lsm.cacheBytes());
    metrics.gauge(
        "overflow_bytes",
        "Memory beyond --memory, for data that neither fits nor can be flushed.",
        lsm.overflowBytes());
    if (lsm.writableBytes() != LsmStats.UNKNOWN) {
      metrics.gauge(
          "disk_writable_bytes",
          "Disk space left for writes, after all reserves. At 0, values are refused.",
          lsm.writableBytes());
      var usage = metrics.gauge("disk_usage_bytes", "Where the disk space is.");
      report.disk().forEachPart((part, bytes) -> usage.add(bytes, "part", part));
    }
    metrics.counter("cache_hits", "Blocks found in the block cache.", lsm.cacheHits());
    metrics.counter("cache_misses", "Blocks read from disk instead.", lsm.blockReads());
  }

  private void ranges() {
    var gauge =
        metrics.gauge(
            "damaged_ranges", "Corrupt key ranges: under repair, or without an intact copy.");
    Map<Boolean, List<CorruptRange>> byLoss =
        report.ranges().stream().collect(Collectors.partitioningBy(CorruptRange::isLost));
    byLoss.forEach(
        (isLost, ranges) -> {
          String state = isLost ? "lost" : "repairing";
          List<String> names = ranges.stream().map(RangeText::of).distinct().toList();
          names.stream()
              .limit(MAX_NAMED_RANGES)
              .forEach(keys -> gauge.add(1, "state", state, "keys", keys));
          gauge.add(
              Math.max(0, names.size() - MAX_NAMED_RANGES),
              "state",
              state,
              "keys",
              "further ranges");
        });
  }

  private void byPart(String name, String help, Predicate<OpenDamage> counts) {
    var gauge = metrics.gauge(name, help);
    for (DamagedPart part : DamagedPart.values()) {
      long count =
          report.damages().stream().filter(counts.and(one -> one.place().part() == part)).count();
      gauge.add(count, "part", HttpCall.label(part));
    }
  }

  private void lagging(List<Integer> members) {
    var gauge =
        metrics.gauge(
            "peer_lagging",
            "1 if that server falls behind although this node slows writes down for it.");
    for (int member : members) {
      boolean lags = report.laggingPeers().contains(member);
      gauge.add(lags ? 1 : 0, "peer", Integer.toString(member));
    }
  }
}
