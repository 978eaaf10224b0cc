package io.apexkv.bench;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Installation;
import io.apexkv.console.shell.TextInput;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * The ratios that a smoke run is compared with: for each load its speed divided by its floor, when
 * the file was made. A speed alone would depend on the machine; the ratio depends mostly on our
 * code.
 *
 * @param shares by name; higher is better
 */
public record FloorRatios(Map<String, Double> shares) {

  private static final int MAX_CHARS = 1 << 20;

  /** A share may fall to this part of what it was. */
  static final double LEAST = 0.5;

  static final Path FILE = Path.of("bench", "floor-ratios.properties");

  private static final String OF_ECHO = ".of-echo";
  private static final String OF_WRITES = ".of-writes";

  public FloorRatios {
    shares = Collections.unmodifiableMap(new TreeMap<>(shares));
  }

  /** The file of this repository. */
  public static Path usualFile() {
    return Installation.workspace().resolve(FILE);
  }

  /** The ratios of results: PUTs by synced writes, GETs by the echo. */
  public static FloorRatios of(List<BenchResult> results) {
    Map<String, Double> shares = new TreeMap<>();
    for (BenchResult result : results) {
      String name = result.measured().name();
      if (result.ofWrites() > 0) {
        shares.put(name + OF_WRITES, result.ofWrites());
      } else if (result.floors() != null) {
        shares.put(name + OF_ECHO, result.ofEcho());
      }
    }
    return new FloorRatios(shares);
  }

  /**
   * Reads the file.
   *
   * @throws UserMistake if it is missing, or has what is no share
   */
  public static FloorRatios read(Path file) throws IOException {
    Properties properties = new Properties();
    try (Reader reader = new StringReader(TextInput.read(file, MAX_CHARS))) {
      properties.load(reader);
    } catch (NoSuchFileException missing) {
      throw new UserMistake(
          "there is no " + file + " to compare the ratios with.",
          "Make it on a quiet machine: ./apex bench --calibrate");
    }
    Map<String, Double> shares = new TreeMap<>();
    for (String name : properties.stringPropertyNames()) {
      double share = share(properties.getProperty(name));
      if (!(share > 0 && share < Double.POSITIVE_INFINITY)) {
        throw new UserMistake(
            file
                + " has '"
                + name
                + "="
                + properties.getProperty(name)
                + "', expected a number above 0.",
            "Delete it, and make a new one on a quiet machine: ./apex bench --calibrate");
      }
      shares.put(name, share);
    }
    return new FloorRatios(shares);
  }

  private static double share(String text) {
    try {
      return Double.parseDouble(text);
    } catch (NumberFormatException none) {
      return Double.NaN;
    }
  }

  /** These, and the ratio of each figure: turned over where lower is better. */
  public FloorRatios and(List<Figure> figures) {
    Map<String, Double> all = new TreeMap<>(shares);
    for (Figure figure : figures) {
      String name = figure.name().toLowerCase(Locale.ROOT).replace(",", "").replace(' ', '-');
      all.put(name, figure.isLowerBetter() ? 1 / figure.ratio() : figure.ratio());
    }
    return new FloorRatios(all);
  }

  /** Without the ratios that are new since an old file. */
  public FloorRatios knownTo(FloorRatios old) {
    Map<String, Double> known = new TreeMap<>(shares);
    known.keySet().retainAll(old.shares.keySet());
    return new FloorRatios(known);
  }

  /** Writes the file. */
  public void write(Path file, Machine machine) throws IOException {
    StringBuilder text = new StringBuilder();
    text.append("# Made by './apex bench --calibrate', read by './apex bench --smoke':\n");
    text.append("# each load against its floor, or a feature against its absence. Measured on\n");
    text.append("# ").append(machine.words()).append('\n');
    for (Map.Entry<String, Double> share : shares.entrySet()) {
      text.append(String.format(Locale.ROOT, "%s=%.4f%n", share.getKey(), share.getValue()));
    }
    Files.createDirectories(file.toAbsolutePath().getParent());
    Files.writeString(file, text);
  }

  /** What has fallen below half of what it was, as sentences; empty if nothing has. */
  public List<String> fallen(FloorRatios measured) {
    List<String> fallen = new ArrayList<>();
    for (Map.Entry<String, Double> share : shares.entrySet()) {
      Double now = measured.shares.get(share.getKey());
      if (now == null) {
        fallen.add(share.getKey() + " was not measured");
      } else if (now < LEAST * share.getValue()) {
        fallen.add(
            String.format(
                Locale.ROOT,
                "%s is %.4f, less than half of the old %.4f",
                share.getKey(),
                now,
                share.getValue()));
      }
    }
    for (String name : measured.shares.keySet()) {
      if (!shares.containsKey(name)) {
        fallen.add(name + " was measured, but there is no old value to compare it with");
      }
    }
    return fallen;
  }

  /** What is lower than it was, as sentences; empty if nothing is. */
  public List<String> lowered(FloorRatios measured) {
    List<String> lowered = new ArrayList<>();
    for (Map.Entry<String, Double> share : shares.entrySet()) {
      Double now = measured.shares.get(share.getKey());
      if (now != null && now < share.getValue()) {
        lowered.add(
            String.format(
                Locale.ROOT,
                "%s is lower than before: %.4f instead of %.4f",
                share.getKey(),
                now,
                share.getValue()));
      }
    }
    return lowered;
  }

  /** For each name the better of two runs: other programs can only make a run slower. */
  public FloorRatios better(FloorRatios other) {
    Map<String, Double> best = new TreeMap<>(shares);
    other.shares.forEach((name, share) -> best.merge(name, share, Math::max));
    return new FloorRatios(best);
  }
}
