package io.apexkv.sim.cli;

import io.apexkv.sim.campaign.CoverageHistory;
import io.apexkv.sim.campaign.CoverageHistory.Sample;
import java.util.List;
import java.util.Locale;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;

/** The section of a campaign's page that plots coverage over time, and lists it by package. */
final class CoveragePlot {
  // The plot area, in the units of the SVG's view box.
  private static final int LEFT = 52;
  private static final int TOP = 10;
  private static final int WIDTH = 380;
  private static final int HEIGHT = 180;
  private static final int TICKS = 4;

  private static final long SECOND_NANOS = 1_000_000_000L;
  private static final long MINUTE_NANOS = 60 * SECOND_NANOS;

  private CoveragePlot() {}

  static void write(Html html, CoverageHistory coverage) {
    if (coverage.isEmpty()) {
      return;
    }
    List<Sample> samples = coverage.samples();
    long total = coverage.branches().total();
    html.open("section", "id", "coverage").element("h2", "Coverage over time").open("div");
    plot(
        html,
        "Branches of the kernel",
        samples,
        Sample::branches,
        total,
        value -> Math.round(100.0 * value / total) + " %");
    plot(
        html,
        "Abstract states",
        samples,
        Sample::states,
        (samples.getLast().states() / 200 + 1) * 200,
        Html::number);
    html.close().open("details").element("summary", "Branches by package").open("table");
    html.open("thead").open("tr");
    List.of("package", "covered", "total", "share").forEach(title -> html.element("th", title));
    html.close().close().open("tbody");
    coverage
        .packages()
        .forEach(
            (name, branches) ->
                html.open("tr")
                    .element("th", name)
                    .element("td", Html.number(branches.covered()))
                    .element("td", Html.number(branches.total()))
                    .element("td", branches.percent())
                    .close());
    html.close().close().close().close();
  }

  private static void plot(
      Html html,
      String title,
      List<Sample> samples,
      ToLongFunction<Sample> series,
      long max,
      LongFunction<String> label) {
    long elapsedNanos = Math.max(1, samples.getLast().elapsedNanos());
    boolean isLong = elapsedNanos > 10 * MINUTE_NANOS;
    long unitNanos = isLong ? MINUTE_NANOS : SECOND_NANOS;
    long tickUnits = Math.ceilDiv(elapsedNanos, TICKS * unitNanos);
    long endNanos = TICKS * tickUnits * unitNanos;
    String caption = title + ": " + Html.number(series.applyAsLong(samples.getLast()));
    html.open("figure").element("figcaption", caption);
    html.open("svg", "viewBox", "0 0 464 214", "role", "img", "aria-label", caption);
    for (int tick = 0; tick <= TICKS; tick++) {
      int y = TOP + HEIGHT - HEIGHT * tick / TICKS;
      html.element("path", "", "d", "M" + LEFT + " " + y + "h" + WIDTH);
      text(html, label.apply(max * tick / TICKS), LEFT - 6, y + 4, "end");
      text(
          html,
          (tick * tickUnits) + (isLong ? " min" : " s"),
          LEFT + WIDTH * tick / TICKS,
          TOP + HEIGHT + 17,
          "middle");
    }
    StringBuilder points = new StringBuilder(LEFT + "," + (TOP + HEIGHT));
    for (Sample sample : samples) {
      double x = LEFT + (double) WIDTH * sample.elapsedNanos() / endNanos;
      double y = TOP + HEIGHT - (double) HEIGHT * series.applyAsLong(sample) / max;
      points.append(String.format(Locale.ROOT, " %.1f,%.1f", x, y));
    }
    html.element("polyline", "", "points", points.toString()).close().close();
  }

  private static void text(Html html, String text, int x, int y, String anchor) {
    html.element(
        "text", text, "x", Integer.toString(x), "y", Integer.toString(y), "text-anchor", anchor);
  }
}
