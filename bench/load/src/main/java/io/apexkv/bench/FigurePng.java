package io.apexkv.bench;

import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;

/** The rates of a comparison as a picture: for each load a bar for each system. */
final class FigurePng {
  private static final int WIDTH = 760;
  private static final int MARGIN = 16;
  private static final int LINE = 18;
  private static final int SYSTEMS_AT = 130;
  private static final int BARS_AT = 210;
  private static final int LONGEST_BAR = 440;

  private FigurePng() {}

  static void write(Path file, List<Figure> figures) throws IOException {
    List<Figure> rates = figures.stream().filter(figure -> !figure.isLowerBetter()).toList();
    Png.write(file, () -> draw(FigureTable.byName(rates).values()));
  }

  private static BufferedImage draw(Collection<List<Figure>> loads) {
    int lines = loads.stream().mapToInt(load -> load.size() + 2).sum();
    BufferedImage image =
        new BufferedImage(WIDTH, 2 * MARGIN + LINE * (lines - 1), BufferedImage.TYPE_INT_RGB);
    Graphics2D pen = Png.whiten(image);
    pen.translate(0, MARGIN);
    for (List<Figure> load : loads) {
      Figure ours = load.getFirst();
      double most = load.stream().mapToDouble(Figure::other).reduce(ours.ours(), Math::max);
      pen.drawString(ours.name(), MARGIN, LINE - 4);
      drawBar(pen, "ApexKV", ours.ours(), most, ReportCharts.colour(0));
      load.forEach(other -> drawBar(pen, other.against(), other.other(), most, Color.LIGHT_GRAY));
      pen.translate(0, LINE);
    }
    pen.dispose();
    return image;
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
}
