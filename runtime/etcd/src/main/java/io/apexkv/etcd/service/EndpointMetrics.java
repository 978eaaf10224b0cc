package io.apexkv.etcd.service;

import com.google.common.base.CaseFormat;
import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryStatus;
import io.apexkv.etcd.member.LocalMember;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.meter.DiskTimes;
import io.apexkv.server.meter.DurationCounts;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/** The endpoint's Prometheus metrics, under the names that etcd's alerts and dashboards use. */
final class EndpointMetrics {

  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final Counter started =
      Counter.builder()
          .name("grpc_server_started_total")
          .help("Started calls.")
          .labelNames("grpc_type", "grpc_service", "grpc_method")
          .withoutExemplars()
          .register(registry);
  private final Counter handled =
      Counter.builder()
          .name("grpc_server_handled_total")
          .help("Completed calls, by status.")
          .labelNames("grpc_type", "grpc_service", "grpc_method", "grpc_code")
          .withoutExemplars()
          .register(registry);
  private final Histogram seconds =
      Histogram.builder()
          .name("grpc_server_handling_seconds")
          .help("The duration of calls.")
          .labelNames("grpc_type", "grpc_service", "grpc_method")
          .classicOnly()
          .withoutExemplars()
          .register(registry);

  private final ServiceContext served;

  /** The keyspace at the current scrape; null if it could not be read. */
  private @Nullable HistoryStatus status;

  EndpointMetrics(ServiceContext served) {
    this.served = served;
    ProcessMetrics.builder().register(registry);
    GaugeWithCallback.builder()
        .name("etcd_server_version")
        .help("The etcd version that the endpoint reports.")
        .labelNames("server_version")
        .callback(out -> out.call(1, EtcdServices.VERSION))
        .register(registry);
    counter("etcd_server_leader_changes_seen_total", "Leader changes seen.", served::leaderChanges);
    counter(
        "etcd_server_proposals_failed_total",
        "Writes that the cluster has refused, or not answered in time.",
        served::failedWrites);
    gauge(
        "etcd_server_has_leader",
        "1 if the endpoint reaches a leader.",
        () -> served.hasLeader() ? 1 : 0);
    gauge(
        "etcd_server_proposals_pending",
        "Writes that the endpoint has sent, and the cluster has not answered yet.",
        served::pendingWrites);
    LocalMember local = served.local;
    counter(
        "etcd_server_proposals_committed_total",
        "The commit index of this member, or else of the leader.",
        () -> local == null ? served.leaderStatus().index() : local.raft().commit());
    counter(
        "etcd_server_proposals_applied_total",
        "The applied index of this member, or else of the leader.",
        () -> local == null ? served.leaderStatus().appliedIndex() : local.raft().applied());
    if (local != null) {
      gauge("etcd_server_is_leader", "1 if this member leads.", () -> local.isLeader() ? 1 : 0);
      Collector wal = () -> walDurations(local.settings().meters().disk());
      registry.register(wal);
    }
    gauge(
        "apexkv_etcd_call_memory_bytes",
        "The used part of --call-memory.",
        served.memory::usedBytes);
    gauge(
        "apexkv_etcd_unsent_bytes",
        "Responses of streams that wait for slow clients.",
        served.sendBuffers::usedBytes);
    gauge("apexkv_etcd_waiting_calls", "Calls that wait for memory.", served.memory::waitingCalls);
    keyspaceGauge(
        "etcd_mvcc_db_total_size_in_bytes", "The size of all kept versions.", HistoryStatus::bytes);
    keyspaceGauge(
        "etcd_mvcc_db_total_size_in_use_in_bytes",
        "The size of all kept versions.",
        HistoryStatus::bytes);
    keyspaceGauge(
        "etcd_debugging_mvcc_current_revision", "The current revision.", HistoryStatus::revision);
    keyspaceGauge(
        "etcd_debugging_mvcc_compact_revision", "The compact revision.", HistoryStatus::floor);
  }

  /** Writes count too, because a synchronous write needs no separate sync. */
  private static HistogramSnapshot walDurations(DiskTimes disk) {
    DurationCounts writes = disk.of(FileId.Kind.WAL, DiskTimes.Access.WRITE);
    DurationCounts syncs = disk.of(FileId.Kind.WAL, DiskTimes.Access.SYNC);
    long[] counts = writes.counts();
    long[] syncCounts = syncs.counts();
    Arrays.setAll(counts, bucket -> counts[bucket] + syncCounts[bucket]);
    return HistogramSnapshot.builder()
        .name("etcd_disk_wal_fsync_duration_seconds")
        .help("The duration of the WAL's writes and syncs.")
        .dataPoint(
            HistogramSnapshot.HistogramDataPointSnapshot.builder()
                .classicHistogramBuckets(
                    ClassicHistogramBuckets.of(DurationCounts.boundsSeconds(), counts))
                .sum(writes.sumSeconds() + syncs.sumSeconds())
                .build())
        .build();
  }

  /** Returns an action that starts measuring a call of this method. */
  Consumer<EtcdCall<?>> meter(MethodDescriptor<?, ?> method) {
    String type = method.getType().name().toLowerCase(Locale.ROOT).replace("streaming", "stream");
    String service = Objects.requireNonNull(method.getServiceName());
    String name = Objects.requireNonNull(method.getBareMethodName());
    var starts = started.labelValues(type, service, name);
    var successes = handled.labelValues(type, service, name, "OK");
    var durations = seconds.labelValues(type, service, name);
    return call -> {
      long startNanos = served.scheduler.nanoTime();
      starts.inc();
      call.onEnd(
          end -> {
            durations.observe((served.scheduler.nanoTime() - startNanos) / 1e9);
            (end.isOk()
                    ? successes
                    : handled.labelValues(type, service, name, goName(end.getCode())))
                .inc();
          });
    };
  }

  private static String goName(Status.Code code) {
    return code == Status.Code.CANCELLED
        ? "Canceled"
        : CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, code.name());
  }

  /** Also works without a leader, with the last known permissions. */
  void scrape(Empty request, EtcdCall<StringValue> call) {
    served.wake();
    call.authorizer().requireMonitor();
    if (served.hasLeader()) {
      served
          .ownKeyspace()
          .status(HistoryCallback.of(found -> answer(call, found), _ -> answer(call, null)));
    } else {
      answer(call, null);
    }
  }

  private void answer(EtcdCall<StringValue> call, @Nullable HistoryStatus found) {
    status = found;
    call.answer(
        StringValue.of(PrometheusTextFormatWriter.create().toDebugString(registry.scrape())));
  }

  private void counter(String name, String help, LongSupplier value) {
    CounterWithCallback.builder()
        .name(name)
        .help(help)
        .callback(out -> out.call((double) value.getAsLong()))
        .register(registry);
  }

  private void gauge(String name, String help, LongSupplier value) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .callback(out -> out.call((double) value.getAsLong()))
        .register(registry);
  }

  private void keyspaceGauge(String name, String help, ToLongFunction<HistoryStatus> value) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .callback(
            out -> {
              if (status != null) {
                out.call((double) value.applyAsLong(status));
              }
            })
        .register(registry);
  }
}
