package io.apexkv.bench.report;

import io.apexkv.bench.BenchResult;
import io.apexkv.bench.Floors;
import java.awt.Color;
import java.awt.Font;
import java.awt.image.BufferedImage;
import java.text.NumberFormat;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.knowm.xchart.BitmapEncoder;
import org.knowm.xchart.HorizontalBarChart;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.XYSeries;
import org.knowm.xchart.style.AxesChartStyler;
import org.knowm.xchart.style.HorizontalBarStyler;
import org.knowm.xchart.style.Styler;
import org.knowm.xchart.style.lines.SeriesLines;
import org.knowm.xchart.style.markers.SeriesMarkers;

/** The three charts of a row of {@link ReportPng}. */
record ReportCharts(List<BenchResult> results) {

  static final int WIDTH = 500;
  static final Font FONT = new Font(Font.SANS_SERIF, Font.PLAIN, 13);

  private static final double[] PERCENTILES = {50, 75, 90, 95, 99, 99.5, 99.9, 99.95, 99.99};
  private static final int PARTS = 100;
  private static final int[] COLOURS = {
    0x1f77b4, 0xd62728, 0x2ca02c, 0x9467bd, 0xff7f0e, 0x8c564b, 0xe377c2, 0x17becf, 0x7f7f7f,
    0xbcbd22
  };

  /** The colour of the lines of a result. */
  static Color colour(int index) {
    return new Color(COLOURS[index % COLOURS.length]);
  }

  /** Pixels, enough for all bars. */
  int height() {
    return Math.max(300, 120 + 60 * results.size());
  }

  List<BufferedImage> images() {
    return List.of(
        BitmapEncoder.getBufferedImage(throughput()),
        BitmapEncoder.getBufferedImage(latency()),
        BitmapEncoder.getBufferedImage(overTime()));
  }

  /** For each result a bar, and pale ones for its floors. */
  private HorizontalBarChart throughput() {
    HorizontalBarChart chart = new HorizontalBarChart(WIDTH, height());
    chart.setTitle("operations a second");
    HorizontalBarStyler style = chart.getStyler();
    applyCommonStyle(style);
    style.setLabelsVisible(true).setLabelsPosition(1.01).setLabelsFont(FONT.deriveFont(11f));
    style.setLabelsFontColorAutomaticEnabled(false).setAvailableSpaceFill(0.8);
    style.setXAxisMin(0.0).setXAxisMax(1.0);
    style.setXAxisTickMarkSpacingHint(20).setYAxisTickMarkSpacingHint(20);
    style.setXAxisTicksVisible(false).setPlotGridLinesVisible(false);
    style.setXAxisTickLabelsFormattingFunction(x -> x > 0 ? ReportTables.perSecond(x) : " ");
    style.setLegendVisible(true).setLegendPosition(Styler.LegendPosition.OutsideS);
    style.setLegendLayout(Styler.LegendLayout.Horizontal);
    bars(chart, "measured", Color.DARK_GRAY, result -> Optional.of(result.measured().perSecond()));
    bars(
        chart,
        "bare echo",
        new Color(0xDDDDDD),
        result -> floors(result).map(floors -> floors.echo().perSecond()));
    bars(
        chart,
        "bare synced writes",
        new Color(0xAAAAAA),
        result -> floors(result).map(Floors::writes).map(Floors.Writes::putsPerSecond));
    return chart;
  }

  private static Optional<Floors> floors(BenchResult result) {
    return Optional.ofNullable(result.floors());
  }

  /**
   * A bar for each result that has this rate. Labels have numbers, because XChart merges equal
   * ones.
   */
  private void bars(
      HorizontalBarChart chart,
      String name,
      Color colour,
      Function<BenchResult, Optional<Double>> rate) {
    List<String> labels =
        IntStream.range(0, results.size())
            .mapToObj(i -> (i + 1) + ". " + ReportTables.label(results.get(i)))
            .toList();
    List<Double> rates = results.stream().map(result -> rate.apply(result).orElse(0.0)).toList();
    if (rates.stream().anyMatch(each -> each > 0)) {
      chart.addSeries(name, rates, labels).setFillColor(colour);
      double withLabel = 1.25 * Collections.max(rates);
      chart.getStyler().setXAxisMax(Math.max(chart.getStyler().getXAxisMax(), withLabel));
    }
  }

  /** Each nine of a percentile is an equal step to the right: 99.9 is at 1,000. */
  private XYChart latency() {
    XYChart chart = lineChart("latency, corrected for coordinated omission", "percentile");
    NumberFormat number = NumberFormat.getInstance(Locale.ROOT);
    chart.getStyler().setXAxisLogarithmic(true).setYAxisLogarithmic(true);
    chart.getStyler().setXAxisTickLabelsFormattingFunction(x -> number.format(100 - 100 / x));
    chart.getStyler().setYAxisTickLabelsFormattingFunction(y -> number.format(y) + " ms");
    chart.getStyler().setXAxisMin(2.0).setXAxisMax(10_000.0).setYAxisMin(0.01);
    double[] xs = Arrays.stream(PERCENTILES).map(p -> Math.rint(100 / (100 - p))).toArray();
    for (int i = 0; i < results.size(); i++) {
      Histogram nanos = results.get(i).measured().corrected();
      if (nanos.getTotalCount() > 0) {
        line(
            chart,
            i,
            xs,
            Arrays.stream(PERCENTILES)
                .map(p -> Math.max(0.01, nanos.getValueAtPercentile(p) / 1e6))
                .toArray());
      }
    }
    return chart;
  }

  private XYChart overTime() {
    XYChart chart = lineChart("operations a second over time", "seconds");
    chart
        .getStyler()
        .setYAxisMin(0.0)
        .setYAxisTickLabelsFormattingFunction(ReportTables::perSecond);
    for (int i = 0; i < results.size(); i++) {
      double partSeconds = results.get(i).measured().nanos() / 1e9 / PARTS;
      double[] xs = IntStream.range(0, PARTS).mapToDouble(part -> part * partSeconds).toArray();
      line(chart, i, xs, results.get(i).measured().overTime(PARTS));
    }
    return chart;
  }

  private XYChart lineChart(String title, String xAxis) {
    XYChart chart = new XYChart(WIDTH, height());
    chart.setTitle(title);
    chart.setXAxisTitle(xAxis);
    applyCommonStyle(chart.getStyler());
    return chart;
  }

  private static void line(XYChart chart, int index, double[] xs, double[] ys) {
    XYSeries line = chart.addSeries("result " + index, xs, ys);
    line.setMarker(SeriesMarkers.NONE).setLineColor(colour(index)).setLineStyle(SeriesLines.SOLID);
  }

  private static void applyCommonStyle(AxesChartStyler style) {
    style.setAxisTitleFont(FONT).setAxisTickLabelsFont(FONT).setChartTitleFont(FONT);
    style.setChartBackgroundColor(Color.WHITE).setLegendVisible(false).setLocale(Locale.ROOT);
  }
}
