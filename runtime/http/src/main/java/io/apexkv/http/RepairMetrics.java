package io.apexkv.http;

import static io.apexkv.http.NodeScrape.PREFIX;
import static io.apexkv.http.NodeScrape.counterOf;
import static io.apexkv.http.NodeScrape.gaugeOf;
import static io.apexkv.http.NodeScrape.level;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.RepairReport.OpenDamage;
import io.apexkv.kernel.RepairReport.Scrubs;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;
import java.util.function.Predicate;

/** A node's Prometheus metrics for corruption, scrubs and lagging peers. */
record RepairMetrics(RepairReport report, ClusterDescription description) {

  List<MetricSnapshot> metrics() {
    Scrubs scrubs = report.scrubs();
    return List.of(
        counterOf("damages_found", "Damages that this node has found.", report.found()),
        counterOf("damages_repaired", "Damages that it has repaired.", report.repaired()),
        byPart("damages_open", "Damages that are not repaired yet.", _ -> true),
        byPart(
            "damages_stuck",
            "Open damages that wait for an operator, or for a peer that is away.",
            OpenDamage::isStuck),
        counterOf("scrubs", "Scrubs that have ended.", scrubs.ended()),
        gaugeOf(
            "scrub_age_seconds",
            "Time since the last scrub ended; without one, since the node started.",
            scrubs.ageMillis() == Scrubs.NEVER
                ? description.upNanos() / 1e9
                : scrubs.ageMillis() / 1e3),
        gaugeOf(
            "disk_hangs",
            "1 if a write of the log has taken a second, and goes on.",
            report.diskHangs() ? 1 : 0),
        lagging());
  }

  private MetricSnapshot byPart(String name, String help, Predicate<OpenDamage> counts) {
    var gauge = GaugeSnapshot.builder().name(PREFIX + name).help(help);
    for (DamagedPart part : DamagedPart.values()) {
      long count =
          report.damages().stream().filter(counts.and(one -> one.place().part() == part)).count();
      gauge.dataPoint(level(Labels.of("part", HttpCall.label(part)), (double) count));
    }
    return gauge.build();
  }

  private MetricSnapshot lagging() {
    var gauge =
        GaugeSnapshot.builder()
            .name(PREFIX + "peer_lagging")
            .help("1 if that server falls behind although this node slows writes down for it.");
    for (ClusterDescription.Member member : description.members()) {
      boolean lags = report.laggingPeers().contains(member.node());
      gauge.dataPoint(level(Labels.of("peer", Integer.toString(member.node())), lags ? 1 : 0));
    }
    return gauge.build();
  }
}
