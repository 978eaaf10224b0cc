package io.apexkv.bench.report;

import io.apexkv.bench.BenchResult;
import io.apexkv.bench.Figure;
import io.apexkv.bench.Machine;
import io.apexkv.bench.load.Measurement;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.sim.cli.OutputFile;
import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.RenderingHints;
import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import javax.imageio.ImageIO;

/** The pictures of benchmarks. Writing fails with a {@link UserMistake} if there are no fonts. */
final class ReportPng {

  private static final int MARGIN = 30;
  private static final int WIDTH = 3 * ReportCharts.WIDTH + 2 * MARGIN;
  private static final int LINE = 18;
  private static final int SWATCH = 10;

  private static final int BARS_WIDTH = 900;
  private static final int BARS_MARGIN = 16;
  private static final int SYSTEMS_AT = 245;
  private static final int BARS_AT = 350;
  private static final int LONGEST_BAR = 440;

  private ReportPng() {}

  /**
   * Draws rows of three charts: throughput beside its floors, latency by percentile, and throughput
   * over time. A comparison has a row for each load, any other benchmark a single row.
   */
  static void write(Path file, Machine machine, List<BenchResult> results) throws IOException {
    List<List<BenchResult>> rows = rows(results);
    IntSupplier height = () -> MARGIN + LINE + rows.stream().mapToInt(ReportPng::height).sum();
    render(file, WIDTH, height, pen -> drawRows(pen, machine, rows));
  }

  /** Draws the rates of a comparison: for each load, one bar per system. */
  static void write(Path file, List<Figure> figures) throws IOException {
    if (GrowthTable.fits(figures)) {
      GrowthChart.write(file, figures);
      return;
    }
    List<Figure> rates = figures.stream().filter(figure -> !figure.isLowerBetter()).toList();
    Collection<List<Figure>> loads = FigureTable.byName(rates).values();
    int height = 2 * BARS_MARGIN + LINE * (rates.size() + 2 * loads.size() - 1);
    render(file, BARS_WIDTH, () -> height, pen -> drawBars(pen, loads));
  }

  /** The height is computed late, because measuring a chart already loads AWT, which may fail. */
  static void render(Path file, int width, IntSupplier height, Consumer<Graphics2D> drawing)
      throws IOException {
    System.setProperty("java.awt.headless", "true");
    try {
      BufferedImage image = new BufferedImage(width, height.getAsInt(), BufferedImage.TYPE_INT_RGB);
      Graphics2D pen = image.createGraphics();
      pen.setRenderingHint(RenderingHints.KEY_ANTIALIASING, RenderingHints.VALUE_ANTIALIAS_ON);
      pen.setColor(Color.WHITE);
      pen.fillRect(0, 0, image.getWidth(), image.getHeight());
      pen.setFont(ReportCharts.FONT);
      pen.setColor(Color.BLACK);
      drawing.accept(pen);
      pen.dispose();
      save(image, file);
    } catch (LinkageError | IllegalStateException noFonts) {
      throw new UserMistake(
          "Java can't write text into a picture on this machine (" + noFonts.getMessage() + ").",
          "Install fontconfig and a font, or leave --png out.");
    }
  }

  /** In one go and into the file that is there: ImageIO itself would delete that first. */
  private static void save(BufferedImage image, Path file) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    if (!ImageIO.write(image, "png", bytes)) {
      throw new IllegalStateException("it knows no PNG");
    }
    try {
      Files.write(file, bytes.toByteArray());
    } catch (IOException refused) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "the picture " + file + " can't be written: " + OutputFile.reason(refused) + ".",
          "Give another file with --png.");
    }
  }

  private static void drawBars(Graphics2D pen, Collection<List<Figure>> loads) {
    pen.translate(0, BARS_MARGIN);
    for (List<Figure> load : loads) {
      Figure ours = load.getFirst();
      double most = load.stream().mapToDouble(Figure::other).reduce(ours.ours(), Math::max);
      pen.drawString(ours.name(), BARS_MARGIN, LINE - 4);
      drawBar(pen, "ApexKV", ours.ours(), most, ReportCharts.colour(0));
      load.forEach(other -> drawBar(pen, other.against(), other.other(), most, Color.LIGHT_GRAY));
      pen.translate(0, LINE);
    }
  }

  private static void drawBar(
      Graphics2D pen, String system, double rate, double most, Color colour) {
    int length = Math.max(1, (int) (LONGEST_BAR * rate / most));
    pen.setColor(colour);
    pen.fillRect(BARS_AT, 2, length, LINE - 4);
    pen.setColor(Color.BLACK);
    pen.drawString(system, SYSTEMS_AT, LINE - 4);
    pen.drawString(Figure.amount(rate) + "/s", BARS_AT + length + 6, LINE - 4);
    pen.translate(0, LINE);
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

  private static void drawRows(Graphics2D pen, Machine machine, List<List<BenchResult>> rows) {
    pen.drawString(machine.words(), MARGIN, MARGIN);
    pen.translate(MARGIN, MARGIN + LINE);
    for (List<BenchResult> row : rows) {
      drawRow(pen, row);
      pen.translate(0, height(row));
    }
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
