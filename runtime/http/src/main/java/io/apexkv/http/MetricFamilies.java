package io.apexkv.http;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.List;

/** Collects the counters and gauges of one Prometheus scrape. Names get the prefix "apexkv_". */
final class MetricFamilies {

  static final String PREFIX = "apexkv_";

  /** A metric to which samples can still be added. */
  interface Family {
    /** Adds a sample. Label names and values alternate. */
    void add(Number value, String... labels);
  }

  private final List<MetricSnapshot.Builder<?>> families = new ArrayList<>();

  Family gauge(String name, String help) {
    var gauge = add(GaugeSnapshot.builder(), name, help);
    return (value, labels) ->
        gauge.dataPoint(new GaugeDataPointSnapshot(value.doubleValue(), Labels.of(labels), null));
  }

  void gauge(String name, String help, Number value) {
    gauge(name, help).add(value);
  }

  Family counter(String name, String help) {
    var counter = add(CounterSnapshot.builder(), name, help);
    return (value, labels) ->
        counter.dataPoint(
            new CounterDataPointSnapshot(value.doubleValue(), Labels.of(labels), null, 0));
  }

  void counter(String name, String help, long value) {
    counter(name, help).add(value);
  }

  /** Adds a metric of any type. */
  <B extends MetricSnapshot.Builder<B>> B add(B family, String name, String help) {
    families.add(family.name(PREFIX + name).help(help));
    return family;
  }

  MetricSnapshots build() {
    return new MetricSnapshots(
        families.stream().<MetricSnapshot>map(MetricSnapshot.Builder::build).toList());
  }
}
