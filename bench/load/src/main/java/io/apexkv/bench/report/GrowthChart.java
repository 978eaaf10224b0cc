package io.apexkv.bench.report;

import io.apexkv.bench.Figure;
import java.awt.Color;
import java.awt.Graphics2D;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The plot of {@code bench growth}: a row for each kind of request, and a panel for each metric.
 */
public final class GrowthChart {

  private static final List<String> MODES = List.of("cold", "hot", "etcd");
  private static final List<String> METRICS = List.of("CPU", "read", "wait");
  private static final List<String> TITLES = List.of("CPU time", "bytes read", "bystander's wait");
  private static final List<String> TICKS = List.of("0.01", "0.1", "target", "10", "100");
  private static final int LEFT = 130;
  private static final int TOP = 76;
  private static final int ROW = 18;
  private static final int DECADE = 50;
  private static final int PANEL = 5 * DECADE;
  private static final int DOT = 8;

  private record Point(String kind, String mode, Figure figure) {}

  private final List<Point> points = new ArrayList<>();

  /** Adds a figure that is named after its metric. */
  public void add(String kind, String mode, Figure figure) {
    if (figure.target() != Figure.NO_TARGET) {
      points.add(new Point(kind, mode, figure));
    }
  }

  public void write(Path file) throws IOException {
    List<String> kinds = points.stream().map(Point::kind).distinct().toList();
    ReportPng.render(
        file,
        LEFT + METRICS.size() * PANEL,
        () -> TOP + ROW * (kinds.size() + 1),
        pen -> draw(pen, kinds));
  }

  private void draw(Graphics2D pen, List<String> kinds) {
    pen.drawString("Each ratio, divided by its target. Left of the black line meets it.", ROW, ROW);
    for (int row = 0; row < kinds.size(); row++) {
      pen.setColor(row % 2 == 0 ? new Color(0xF2F2F2) : Color.WHITE);
      pen.fillRect(0, TOP + row * ROW, LEFT + METRICS.size() * PANEL, ROW);
      pen.setColor(Color.BLACK);
      pen.drawString(kinds.get(row), ROW, TOP + (row + 1) * ROW - DOT / 2);
    }
    for (int panel = 0; panel < METRICS.size(); panel++) {
      drawCentred(pen, TITLES.get(panel), x(panel, 0), TOP - ROW - DOT);
      for (int decade = -2; decade <= 2; decade++) {
        drawCentred(pen, TICKS.get(decade + 2), x(panel, decade), TOP - DOT);
        pen.setColor(decade == 0 ? Color.BLACK : Color.LIGHT_GRAY);
        pen.drawLine(x(panel, decade), TOP, x(panel, decade), TOP + kinds.size() * ROW);
      }
    }
    for (int mode = 0; mode < MODES.size(); mode++) {
      int x = x(2, 1.4 * mode - 2);
      drawDot(pen, mode, x, ROW - DOT / 2);
      pen.drawString(MODES.get(mode), x + DOT, ROW);
    }
    for (Point point : points) {
      int mode = MODES.indexOf(point.mode());
      double decades = Math.log10(point.figure().ratio() / point.figure().target());
      int y = TOP + kinds.indexOf(point.kind()) * ROW + ROW / 2 + 3 * (mode - 1);
      drawDot(pen, mode, x(METRICS.indexOf(point.figure().name()), decades), y);
    }
  }

  private static int x(int panel, double decades) {
    return LEFT + panel * PANEL + (int) (DECADE * (2 + Math.clamp(decades, -2, 2)));
  }

  private static void drawDot(Graphics2D pen, int mode, int x, int y) {
    pen.setColor(ReportCharts.colour(mode));
    pen.fillOval(x - DOT / 2, y - DOT / 2, DOT, DOT);
  }

  private static void drawCentred(Graphics2D pen, String text, int x, int y) {
    pen.setColor(Color.BLACK);
    pen.drawString(text, x - pen.getFontMetrics().stringWidth(text) / 2, y);
  }
}
