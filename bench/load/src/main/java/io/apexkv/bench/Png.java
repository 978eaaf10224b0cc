package io.apexkv.bench;

import io.apexkv.cli.command.ExitCodes;
import io.apexkv.cli.command.UserMistake;
import io.apexkv.sim.cli.OutputFile;
import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.RenderingHints;
import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import javax.imageio.ImageIO;

/** What the pictures of benchmarks share. */
final class Png {
  private Png() {}

  /**
   * Draws and writes a picture.
   *
   * @throws UserMistake if this machine has no fonts to write with
   */
  static void write(Path file, Supplier<BufferedImage> drawing) throws IOException {
    System.setProperty("java.awt.headless", "true");
    try {
      save(drawing.get(), file);
    } catch (LinkageError | IllegalStateException noFonts) {
      throw new UserMistake(
          "Java can't write text into a picture on this machine (" + noFonts.getMessage() + ").",
          "Install fontconfig and a font, or leave --png out.");
    }
  }

  /** Makes an image white, and returns a black pen for it. */
  static Graphics2D whiten(BufferedImage image) {
    Graphics2D pen = image.createGraphics();
    pen.setRenderingHint(RenderingHints.KEY_ANTIALIASING, RenderingHints.VALUE_ANTIALIAS_ON);
    pen.setColor(Color.WHITE);
    pen.fillRect(0, 0, image.getWidth(), image.getHeight());
    pen.setFont(ReportCharts.FONT);
    pen.setColor(Color.BLACK);
    return pen;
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
}
