package io.apexkv.bench;

import io.apexkv.bench.load.Measurement;
import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Results as a picture: rows of three panels, throughput beside its floors, latency by percentile,
 * and throughput over time. A comparison has a row for each load, anything else a single one.
 */
final class ReportPng {

  private static final int MARGIN = 30;
  private static final int WIDTH = 3 * ReportCharts.WIDTH + 2 * MARGIN;
  private static final int LINE = 18;
  private static final int SWATCH = 10;

  private ReportPng() {}

  /**
   * Draws and writes a picture.
   *
   * @throws io.apexkv.cli.command.UserMistake if this machine has no fonts to write with
   */
  static void write(Path file, Machine machine, List<BenchResult> results) throws IOException {
    Png.write(file, () -> draw(machine, rows(results)));
  }

  /** Results that belong into one row: where several systems had the same load, those of a load. */
  private static List<List<BenchResult>> rows(List<BenchResult> results) {
    if (results.stream().map(BenchResult::system).distinct().count() < 2) {
      return List.of(results);
    }
    Map<String, List<BenchResult>> rows = new LinkedHashMap<>();
    for (BenchResult result : results) {
      rows.computeIfAbsent(result.measured().name(), load -> new ArrayList<>()).add(result);
    }
    return List.copyOf(rows.values());
  }

  private static BufferedImage draw(Machine machine, List<List<BenchResult>> groups) {
    int height = MARGIN + LINE + groups.stream().mapToInt(ReportPng::height).sum();
    BufferedImage image = new BufferedImage(WIDTH, height, BufferedImage.TYPE_INT_RGB);
    Graphics2D pen = Png.whiten(image);
    pen.drawString(machine.words(), MARGIN, MARGIN);
    pen.translate(MARGIN, MARGIN + LINE);
    for (List<BenchResult> row : groups) {
      drawRow(pen, row);
      pen.translate(0, height(row));
    }
    pen.dispose();
    return image;
  }

  private static int height(List<BenchResult> row) {
    return LINE * row.size() + new ReportCharts(row).height() + MARGIN;
  }

  /** A line for each result, with its colour, and the charts below. */
  private static void drawRow(Graphics2D pen, List<BenchResult> row) {
    for (int i = 0; i < row.size(); i++) {
      pen.setColor(ReportCharts.colour(i));
      pen.fillRect(0, LINE * i - SWATCH, SWATCH, SWATCH);
      pen.setColor(Color.BLACK);
      pen.drawString(caption(row.get(i)), 2 * SWATCH, LINE * i);
    }
    int x = 0;
    for (BufferedImage chart : new ReportCharts(row).images()) {
      pen.drawImage(chart, x, LINE * row.size(), null);
      x += chart.getWidth();
    }
  }

  private static String caption(BenchResult result) {
    Measurement measured = result.measured();
    return String.format(
        Locale.ROOT,
        "%s: %d x %d under way, %d %% GET, %d-byte values; %,d operations in %.0f s, %d errors",
        ReportTables.label(result),
        measured.load().connections(),
        measured.load().depth(),
        measured.load().readPercent(),
        measured.load().valueBytes(),
        measured.operations(),
        measured.nanos() / 1e9,
        measured.errors());
  }
}
