package io.apexkv.http;

import io.apexkv.server.meter.DurationCounts;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;

/** {@code /metrics}, in the text format of Prometheus. */
final class MetricsPage {

  /** A client can invent methods, but each value of a label takes memory. */
  private static final Set<String> METHODS = Set.of("GET", "HEAD", "PUT", "DELETE");

  private final Histogram keyRequests =
      Histogram.builder()
          .name("apexkv_http_request_duration_seconds")
          .help("Time to answer HTTP requests for keys, with all retries.")
          .labelNames("method", "status")
          .classicOnly()
          .classicUpperBounds(DurationCounts.boundsSeconds())
          .withoutExemplars()
          .build();

  private final BrieflyKept<byte[]> text;

  MetricsPage(ServedNode node, ClusterSurvey survey, KeyspacesEndpoint keyspaces) {
    MultiCollector collector = () -> NodeScrape.of(node, survey.own(), keyspaces::own);
    OnFirstUse<PrometheusRegistry> registry = new OnFirstUse<>(() -> registry(collector));
    text = new BrieflyKept<>(() -> scrape(registry.get()));
  }

  private PrometheusRegistry registry(MultiCollector collector) {
    PrometheusRegistry registry = new PrometheusRegistry();
    registry.register(collector);
    registry.register(keyRequests);
    JvmMemoryMetrics.builder().register(registry);
    JvmGarbageCollectorMetrics.builder().register(registry);
    ProcessMetrics.builder().register(registry);
    return registry;
  }

  void keyAnswered(String method, int status, long tookNanos) {
    keyRequests
        .labelValues(METHODS.contains(method) ? method : "other", Integer.toString(status))
        .observe(tookNanos / 1e9);
  }

  void answer(HttpCall call) throws IOException {
    call.send(200, PrometheusTextFormatWriter.CONTENT_TYPE, text.get());
  }

  private static byte[] scrape(PrometheusRegistry registry) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      PrometheusTextFormatWriter.create().write(out, registry.scrape());
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return out.toByteArray();
  }
}
