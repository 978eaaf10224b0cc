package io.apexkv.bench.report;

import io.apexkv.bench.Figure;
import io.apexkv.console.text.Table;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/** The figures of {@code bench growth}, which are named {@code OPERATION MODE, METRIC}. */
record GrowthTable(List<Row> rows) {

  static final String ANY = "";
  static final String PEER = "(small|large) CPU";
  static final String GROWTH = "CPU";
  static final String WAIT = "wait";

  private static final String SIZE = ", size";
  private static final int MARKDOWN_BLOCKS = 3;

  /** A request has a fixed wait if it takes this long, and ten times its CPU time. */
  private static final double FIXED_WAIT_MILLIS = 50;

  /** The figures of one operation. */
  record Row(String name, List<Figure> figures) {

    DoubleStream values(String mode, String metric, ToDoubleFunction<Figure> field) {
      return figures.stream()
          .filter(figure -> figure.name().matches(".*" + mode + ", " + metric))
          .mapToDouble(field);
    }

    /** NaN if it was not measured. */
    double worst(String mode, String metric) {
      return values(mode, metric, Figure::ratio).max().orElse(Double.NaN);
    }

    /** At the usual size, in the first mode that matches. */
    double usual(String mode, String metric) {
      return values(mode, metric, Figure::other).findFirst().orElse(Double.NaN);
    }

    String size() {
      long size = (long) usual(ANY, "size");
      return (size % 1000 == 0 ? size / 1000 + "k " : size + " ") + figures.getFirst().unit();
    }
  }

  static boolean fits(List<Figure> figures) {
    return !figures.isEmpty() && figures.getFirst().name().endsWith(SIZE);
  }

  static GrowthTable of(Collection<Figure> figures) {
    Map<String, List<Figure>> byName =
        figures.stream()
            .collect(
                Collectors.groupingBy(
                    one -> one.name().split(" ", 2)[0], LinkedHashMap::new, Collectors.toList()));
    List<Row> rows = new ArrayList<>();
    byName.forEach((name, own) -> rows.add(new Row(name, own)));
    rows.sort(Comparator.comparingInt(row -> group(row.name())));
    return new GrowthTable(rows);
  }

  /** Keeps the operations of an interface together, although they run in several sections. */
  private static int group(String name) {
    String first = name.split("-", 2)[0];
    List<String> order = List.of("etcd", "redis", "http", "java", "python", "js", "go", "rust");
    return order.contains(first) ? order.indexOf(first) : order.size();
  }

  String factor() {
    return "" + Math.round(rows.getFirst().worst(ANY, "size"));
  }

  /** For a terminal of 80 columns. */
  List<String> lines(boolean colour) {
    String grown = "X" + factor();
    Table table = new Table().left("OPERATION").left("SIZE");
    table.right("CPU", "PEER", grown, "DISK", "PEER", grown, "STALL");
    for (Row row : rows) {
      List<Object> cells = new ArrayList<>(List.of(row.name(), row.size()));
      for (String mode : List.of("hot", "cold")) {
        cells.add(time(row.usual(mode, GROWTH)));
        cells.addAll(List.of(ratio(row.worst(mode, PEER)), ratio(row.worst(mode, GROWTH))));
      }
      cells.add(ratio(row.worst(ANY, WAIT)));
      table.row(cells.toArray());
    }
    List<String> lines = new ArrayList<>(table.lines(colour));
    lines.add("");
    lines.add("CPU, DISK: CPU time per request at that size, in memory and on disk.");
    lines.add("PEER: against etcd or Redis, at the worse size. " + grown + ": at the large size.");
    lines.add("STALL: a bystander's longest wait, against its usual one.");
    lines.add("");
    summary().forEach((what, value) -> lines.add(what + ": " + ratio(value)));
    for (Row row : rows) {
      double millis = row.usual(ANY, "wall");
      if (millis >= Math.max(FIXED_WAIT_MILLIS, 10 * row.usual(ANY, GROWTH))) {
        lines.add(row.name() + " mostly waits: " + time(millis) + " of wall time");
      }
    }
    return lines;
  }

  /** The summary, and then the operations with their worst ratios, in blocks side by side. */
  List<String> markdown() {
    List<String> cells = new ArrayList<>();
    summary()
        .forEach(
            (what, value) ->
                cells.add(
                    (what.contains("growth") ? " **%s** | | | **%s** |" : " **%s** | | **%s** | |")
                        .formatted(what, ratio(value))));
    for (Row row : rows) {
      String peer = ratio(row.worst(ANY, PEER));
      String cpu = time(row.usual(ANY, GROWTH));
      cells.add(
          " %s | %s | %s | %s |".formatted(row.name(), cpu, peer, ratio(row.worst(ANY, GROWTH))));
    }
    List<String> lines = new ArrayList<>();
    lines.add("|" + (" operation | CPU | peer | ×" + factor() + " |").repeat(MARKDOWN_BLOCKS));
    lines.add("|" + "---|---:|---:|---:|".repeat(MARKDOWN_BLOCKS));
    int height = Math.ceilDiv(cells.size(), MARKDOWN_BLOCKS);
    for (int line = 0; line < height; line++) {
      StringBuilder text = new StringBuilder("|");
      for (int i = line; i < height * MARKDOWN_BLOCKS; i += height) {
        text.append(i < cells.size() ? cells.get(i) : " | | | |");
      }
      lines.add(text.toString());
    }
    return lines;
  }

  private Map<String, Double> summary() {
    Map<String, Double> summary = new LinkedHashMap<>();
    addWorst(summary, "worst etcd operation", "etcd-", PEER);
    rows.stream()
        .filter(row -> row.name().startsWith("etcd-"))
        .flatMapToDouble(
            row -> row.values(ANY, PEER, one -> Math.log(one.ratio())).average().stream())
        .average()
        .ifPresent(mean -> summary.put("geometric mean of etcd operations", Math.exp(mean)));
    addWorst(summary, "worst Redis command", "redis-", PEER);
    addWorst(summary, "worst growth", ANY, GROWTH);
    return summary;
  }

  private void addWorst(Map<String, Double> summary, String what, String prefix, String metric) {
    rows.stream()
        .filter(row -> row.name().startsWith(prefix) && !Double.isNaN(row.worst(ANY, metric)))
        .max(Comparator.comparingDouble(row -> row.worst(ANY, metric)))
        .ifPresent(row -> summary.put(what + ", " + row.name(), row.worst(ANY, metric)));
  }

  static String ratio(double ratio) {
    String format = ratio < 0.995 ? "%.2f" : ratio < 9.95 ? "%.1f" : "%.0f";
    return Double.isNaN(ratio) ? "" : String.format(Locale.ROOT, format, ratio);
  }

  /** In at most five characters. */
  private static String time(double millis) {
    double value = millis < 0.9995 ? millis * 1000 : millis < 999.5 ? millis : millis / 1000;
    String unit = millis < 0.9995 ? "us" : millis < 999.5 ? "ms" : "s";
    String format = value < 9.95 ? "%.1f%s" : "%.0f%s";
    return Double.isNaN(millis) ? "" : String.format(Locale.ROOT, format, value, unit);
  }
}
