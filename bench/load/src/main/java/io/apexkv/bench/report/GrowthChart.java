package io.apexkv.bench.report;

import io.apexkv.bench.Figure;
import io.apexkv.bench.report.GrowthTable.Row;
import java.awt.Color;
import java.awt.Graphics2D;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The plot of {@code bench growth}: a row for each operation, and a panel for each ratio. */
public final class GrowthChart {

  private static final List<String> MODES = List.of("hot", "cold");
  private static final List<String> LEGEND = List.of("in memory", "on disk");
  private static final List<String> METRICS =
      List.of(GrowthTable.PEER, GrowthTable.GROWTH, GrowthTable.WAIT);
  private static final List<String> TITLES =
      List.of("CPU against the peer", "CPU at the large size", "bystander's wait");
  private static final List<String> TICKS = List.of("0.1", "1", "10");
  private static final int MAX_ROWS = 110;
  private static final int LEFT = 150;
  private static final int TOP = 80;
  private static final int ROW = 16;
  private static final int DECADE = 42;
  private static final int PANEL = 4 * DECADE;
  private static final int BLOCK = LEFT + 3 * PANEL + ROW;
  private static final int DOT = 7;

  private GrowthChart() {}

  public static void write(Path file, List<Figure> figures) throws IOException {
    List<Row> rows = GrowthTable.of(figures).rows();
    int blocks = Math.max(1, Math.ceilDiv(rows.size(), MAX_ROWS));
    int height = Math.ceilDiv(rows.size(), blocks);
    ReportPng.render(
        file,
        blocks * BLOCK,
        () -> TOP + ROW * (height + 1),
        pen -> {
          pen.drawString("Ratios on a log scale. Further left is better.", ROW, ROW + DOT);
          for (int mode = 0; mode < MODES.size(); mode++) {
            drawDot(pen, mode, x(1 + mode, 0), ROW + 2);
            pen.drawString(LEGEND.get(mode), x(1 + mode, 0) + DOT, ROW + DOT);
          }
          for (int first = 0; first < rows.size(); first += height) {
            draw(pen, rows.subList(first, Math.min(rows.size(), first + height)));
            pen.translate(BLOCK, 0);
          }
        });
  }

  private static void draw(Graphics2D pen, List<Row> rows) {
    for (int row = 0; row < rows.size(); row++) {
      pen.setColor(row % 2 == 0 ? new Color(0xF2F2F2) : Color.WHITE);
      pen.fillRect(DOT, TOP + row * ROW, BLOCK - ROW - DOT, ROW);
      pen.setColor(Color.BLACK);
      pen.drawString(rows.get(row).name(), ROW, TOP + (row + 1) * ROW - DOT / 2);
    }
    for (int panel = 0; panel < METRICS.size(); panel++) {
      drawCentred(pen, TITLES.get(panel), x(panel, 0), TOP - ROW - DOT);
      for (int decade = -1; decade <= 1; decade++) {
        drawCentred(pen, TICKS.get(decade + 1), x(panel, decade), TOP - DOT);
        pen.setColor(decade == 0 ? Color.BLACK : Color.LIGHT_GRAY);
        pen.drawLine(x(panel, decade), TOP, x(panel, decade), TOP + rows.size() * ROW);
      }
      for (int row = 0; row < rows.size(); row++) {
        for (int mode = 0; mode < MODES.size(); mode++) {
          double decades = Math.log10(rows.get(row).worst(MODES.get(mode), METRICS.get(panel)));
          if (!Double.isNaN(decades)) {
            drawDot(pen, mode, x(panel, decades), TOP + row * ROW + ROW / 2 + 4 * mode - 2);
          }
        }
      }
    }
  }

  private static int x(int panel, double decades) {
    return LEFT + panel * PANEL + (int) (DECADE * (2 + Math.clamp(decades, -1.8, 1.8)));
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
