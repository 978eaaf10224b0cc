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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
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

  /** With a thousand groups, each has about a megabyte. */
  private static final int MOST_TEXTS = 8;

  private final BrieflyKept<Text> text;

  /** Who is still reading which text, the oldest text first. Guarded by this. */
  private final SequencedMap<Text, Set<HttpConnection>> readers = new LinkedHashMap<>();

  /** One scrape. It is equal only to itself. */
  private static final class Text {
    final byte[] bytes;

    Text(byte[] bytes) {
      this.bytes = bytes;
    }
  }

  MetricsPage(ServedNode node, ClusterSurvey survey, KeyspacesEndpoint keyspaces) {
    MultiCollector collector = () -> NodeScrape.of(node, survey, keyspaces);
    OnFirstUse<PrometheusRegistry> registry = new OnFirstUse<>(() -> registry(collector));
    text = new BrieflyKept<>(() -> new Text(scrape(registry.get())));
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

  /** Nobody waits for a place here. Instead, the slowest readers lose their connections. */
  void answer(HttpCall call) throws IOException {
    Text newest = text.get();
    addReader(newest, call.connection());
    try {
      call.send(200, PrometheusTextFormatWriter.CONTENT_TYPE, newest.bytes);
    } finally {
      removeReader(newest, call.connection());
    }
  }

  private synchronized void addReader(Text read, HttpConnection reader) {
    readers.computeIfAbsent(read, _ -> new HashSet<>()).add(reader);
    if (readers.size() > MOST_TEXTS) {
      readers.pollFirstEntry().getValue().forEach(HttpConnection::abort);
    }
  }

  private synchronized void removeReader(Text read, HttpConnection reader) {
    Set<HttpConnection> others = readers.get(read);
    if (others != null && others.remove(reader) && others.isEmpty()) {
      readers.remove(read);
    }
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
