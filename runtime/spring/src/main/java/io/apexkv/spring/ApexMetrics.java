package io.apexkv.spring;

import io.apexkv.client.ApexClient;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.spring.ApexAutoConfiguration.LocalNode;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

/** Micrometer meters of the cluster, and of the embedded node if there is one. */
final class ApexMetrics implements MeterBinder {
  /** The meters of one scrape share one description. */
  private static final long CACHE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ApexClient client;
  private final @Nullable LocalNode local;
  private Optional<ClusterDescription> cached = Optional.empty();
  private long expiryNanos = System.nanoTime();

  /**
   * @param local the embedded node; null to ask any node
   */
  ApexMetrics(ApexClient client, @Nullable LocalNode local) {
    this.client = client;
    this.local = local;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("apexkv.up", () -> describe().isPresent() ? 1 : 0).register(registry);
    gauge("apexkv.members", node -> LocalNode.countMembers(local, node)).register(registry);
    gauge("apexkv.partitions.leaderless", NodeHealth::leaderlessPartitions).register(registry);
    if (local != null) {
      gauge(
              "apexkv.node.leaderships",
              node -> node.groups().stream().filter(group -> group.leader() == node.node()).count())
          .register(registry);
      gauge("apexkv.node.wal.size", ClusterDescription::logBytes)
          .baseUnit("bytes")
          .register(registry);
      counter("apexkv.node.reads", node -> node.metrics().gets()).register(registry);
      counter("apexkv.node.writes", node -> node.metrics().puts()).register(registry);
    }
  }

  private Gauge.Builder<?> gauge(String name, ToLongFunction<ClusterDescription> value) {
    return Gauge.builder(
        name, () -> describe().map(node -> (double) value.applyAsLong(node)).orElse(Double.NaN));
  }

  /** A counter keeps its last value while the node does not answer. */
  private FunctionCounter.Builder<?> counter(
      String name, ToLongFunction<ClusterDescription> value) {
    AtomicLong last = new AtomicLong();
    return FunctionCounter.builder(
        name,
        this,
        metrics -> {
          metrics.describe().map(value::applyAsLong).ifPresent(last::set);
          return last.doubleValue();
        });
  }

  private synchronized Optional<ClusterDescription> describe() {
    if (System.nanoTime() - expiryNanos >= 0) {
      cached =
          NodeHealth.ask(client, local == null ? null : local.address())
              .handle((node, error) -> Optional.ofNullable(node))
              .join()
              .map(
                  node ->
                      local == null
                          ? NodeHealth.preferHealthy(
                              node, address -> NodeHealth.ask(client, address))
                          : node);
      expiryNanos = System.nanoTime() + CACHE_NANOS;
    }
    return cached;
  }
}
