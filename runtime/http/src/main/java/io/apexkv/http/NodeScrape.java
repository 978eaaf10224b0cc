package io.apexkv.http;

import static io.apexkv.http.HttpCall.label;

import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.health.Shortage;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Trace;
import io.apexkv.server.access.AuthState;
import io.apexkv.server.meter.AnswerKind;
import io.apexkv.server.meter.DiskTimes;
import io.apexkv.server.meter.DurationCounts;
import io.apexkv.server.meter.NodeMeters;
import io.apexkv.server.meter.RequestKind;
import io.apexkv.server.meter.RequestTimes;
import io.apexkv.server.meter.SnapshotTimes;
import io.apexkv.server.meter.StageTimes;
import io.apexkv.server.tls.CertificateExpiry;
import io.apexkv.server.tls.ServerTls;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.io.File;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** The metrics of a node at one moment: from its meters, and from its description. */
final class NodeScrape {

  private final MetricFamilies metrics = new MetricFamilies();

  private NodeScrape() {}

  /**
   * If the node gave no description, those metrics are left out.
   *
   * @param keyspaces is asked last, so that its connection is not counted
   */
  static MetricSnapshots of(ServedNode node, ClusterSurvey survey, KeyspacesEndpoint keyspaces) {
    Optional<ClusterDescription> description = survey.own();
    NodeScrape scrape = new NodeScrape();
    scrape.requests(node.meters().requests());
    scrape.disk(node.meters().disk());
    scrape.stages(node.meters().stages());
    scrape.snapshots(node.meters().snapshots());
    scrape.events(node.meters());
    scrape.resources(node);
    scrape.tls(node.settings().tls());
    scrape.certificates(node.certificates());
    scrape.logins(node.logins());
    List<Integer> members = description.map(node::memberIds).orElse(List.of());
    description.ifPresent(told -> scrape.state(told, members.size()));
    description.map(ClusterDescription::groups).ifPresent(scrape::groups);
    if (description.isPresent()) {
      keyspaces.own().ifPresent(state -> new KeyspaceScrape(state, scrape.metrics).collect());
      node.admin(node.localAddress())
          .tryCall(NodeConnection::repairs)
          .ifPresent(
              report -> {
                new StorageMetrics(report, scrape.metrics).collect(description.get(), members);
                new TxnMetrics(report.transactions(), scrape.metrics).collect();
              });
    }
    new HistoryScrape(survey.histories(), node.meters().historyTraffic(), scrape.metrics).collect();
    return scrape.metrics.build();
  }

  /**
   * Counters start at 0, so that rate() sees the first error. Empty histograms would be too many
   * lines.
   */
  private void requests(RequestTimes requests) {
    var counts = metrics.counter("requests", "Answered requests of this node's clients.");
    var times =
        metrics.add(
            HistogramSnapshot.builder(),
            "request_duration_seconds",
            "Time from reading a request to making its answer.");
    for (RequestKind command : RequestKind.values()) {
      for (AnswerKind outcome : AnswerKind.values()) {
        Labels labels = Labels.of("command", label(command), "outcome", label(outcome));
        counts.add(
            requests.of(command, outcome).count(),
            "command",
            label(command),
            "outcome",
            label(outcome));
        if (command != RequestKind.HISTORY_WATCH) {
          addIfUsed(times, labels, requests.of(command, outcome));
        }
      }
    }
    metrics.counter(
        "requests_untimed",
        "Answers that the other request metrics miss, because too many were pending.",
        requests.untimed());
  }

  private void tls(ServerTls tls) {
    metrics.gauge(
        "tls_expiry_timestamp_seconds",
        "When the node's certificate expires; infinite without one.",
        tls.expiry().map(at -> (double) at.getEpochSecond()).orElse(Double.POSITIVE_INFINITY));
    metrics.counter(
        "tls_plain_clients",
        "Connections and HTTP requests that were let in without TLS, or a needed certificate.",
        tls.plainClients());
  }

  private void certificates(List<CertificateExpiry> certificates) {
    Map<List<String>, Long> earliest = new HashMap<>();
    for (CertificateExpiry each : certificates) {
      List<String> labels =
          List.of(
              "kind",
              each.kind().label(),
              "subject",
              each.subject(),
              "etcd_endpoint",
              each.endpoint());
      earliest.merge(labels, each.notAfter().getEpochSecond(), Math::min);
    }
    var gauge =
        metrics.gauge(
            "certificate_expiry_timestamp_seconds",
            "When a certificate on which clients depend expires.");
    earliest.forEach((labels, seconds) -> gauge.add(seconds, labels.toArray(String[]::new)));
  }

  private void logins(AuthState logins) {
    var counts =
        metrics.counter(
            "logins",
            "Clients that came in as the default user or as another one, and wrong logins.");
    for (AuthState.LoginResult way : AuthState.LoginResult.values()) {
      counts.add(logins.count(way), "way", label(way));
    }
  }

  private void disk(DiskTimes disk) {
    var times =
        metrics.add(
            HistogramSnapshot.builder(),
            "disk_duration_seconds",
            "Time of disk operations, with their wait in the queue.");
    for (FileId.Kind file : FileId.Kind.values()) {
      for (DiskTimes.Access access : DiskTimes.Access.values()) {
        addIfUsed(
            times,
            Labels.of("file", file.label(), "operation", label(access)),
            disk.of(file, access));
      }
    }
  }

  private void stages(StageTimes stages) {
    var times =
        metrics.add(
            HistogramSnapshot.builder(),
            "stage_duration_seconds",
            "Time of a batch in each stage of the event loop, the WAL and replication.");
    for (StageTimes.Stage stage : StageTimes.Stage.values()) {
      addIfUsed(times, Labels.of("stage", label(stage)), stages.of(stage));
    }
  }

  /** No histogram: a large snapshot takes longer than the last bucket of the others. */
  private void snapshots(SnapshotTimes snapshots) {
    var times =
        metrics.add(
            SummarySnapshot.builder(),
            "snapshot_duration_seconds",
            "Time from the first write of a snapshot until it is durable.");
    for (SnapshotTimes.Origin origin : SnapshotTimes.Origin.values()) {
      times.dataPoint(
          SummaryDataPointSnapshot.builder()
              .labels(Labels.of("origin", label(origin)))
              .count(snapshots.of(origin).count())
              .sum(snapshots.of(origin).sumSeconds())
              .build());
    }
  }

  private void events(NodeMeters meters) {
    var events =
        metrics.counter(
            "events", "Events that the kernel reported, by their name in the node's log.");
    for (Trace event : Trace.values()) {
      events.add(meters.events(event), "event", label(event));
    }
    metrics.counter(
        "elections_started",
        "Elections in which this node was a candidate.",
        meters.events(Trace.CANDIDATE));
    metrics.counter("elections_won", "Elections that this node won.", meters.events(Trace.LEADER));
    metrics.counter(
        "redis_split_commands",
        "Redis commands that were not atomic, but ran key by key or partition by partition.",
        meters.redisSplits());
  }

  private void resources(ServedNode node) {
    metrics.gauge(
        "client_connections",
        "Open connections of clients on the node's own port.",
        node.meters().clients());
    metrics.gauge(
        "memory_taken_bytes",
        "The part of --memory that the node has taken.",
        node.meters().memoryBytes());
    metrics.gauge("memory_budget_bytes", "The value of --memory.", node.settings().memoryBytes());
    File directory = node.settings().dataDirectory().toFile();
    metrics.gauge("disk_size_bytes", "Size of the data's file system.", directory.getTotalSpace());
    metrics.gauge(
        "disk_free_bytes", "What the node may still write there.", directory.getUsableSpace());
  }

  private void state(ClusterDescription told, int servers) {
    metrics.gauge(
        "serving",
        "1 if the node neither recovers nor stops.",
        told.state() == ClusterDescription.State.SERVING ? 1 : 0);
    metrics.gauge("servers", "Servers in this node's map of the cluster.", servers);
    metrics.gauge("log_bytes", "Size of the log on disk.", told.logBytes());
    metrics.gauge("snapshot_bytes", "Size of the snapshots on disk.", told.snapshotBytes());
    metrics.gauge(
        "log_budget_bytes",
        "The log's budget: --log-budget, or less on a small disk.",
        told.logBudgetBytes());
    metrics.gauge(
        "disk_full",
        "1 if the disk has no free space for the log or for the next snapshot.",
        Shortage.isDiskFull(told) ? 1 : 0);
  }

  private void groups(List<GroupStatus> groups) {
    var roles = metrics.gauge("group_role", "1 for the role that this node has in the group.");
    for (GroupStatus group : groups) {
      for (Role role : EnumSet.complementOf(EnumSet.of(Role.OTHER))) {
        roles.add(group.role() == role ? 1 : 0, "group", "" + group.group(), "role", label(role));
      }
    }
    byGroup(groups, "term", "Raft's term.", GroupStatus::term);
    byGroup(
        groups,
        "commit_index",
        "The last entry that this node knows to be committed.",
        GroupStatus::commit);
    byGroup(
        groups,
        "applied_index",
        "The last entry that this node has applied.",
        GroupStatus::applied);
    byGroup(
        groups,
        "memory_full",
        "1 if the replica leads and refuses values.",
        group -> group.refusing() ? 1 : 0);
  }

  private void byGroup(
      List<GroupStatus> groups, String name, String help, ToLongFunction<GroupStatus> value) {
    var gauge = metrics.gauge("group_" + name, help);
    groups.forEach(group -> gauge.add(value.applyAsLong(group), "group", "" + group.group()));
  }

  private static void addIfUsed(
      HistogramSnapshot.Builder histogram, Labels labels, DurationCounts times) {
    if (times.count() > 0) {
      var buckets = ClassicHistogramBuckets.of(DurationCounts.boundsSeconds(), times.counts());
      histogram.dataPoint(
          HistogramDataPointSnapshot.builder()
              .labels(labels)
              .classicHistogramBuckets(buckets)
              .sum(times.sumSeconds())
              .build());
    }
  }
}
