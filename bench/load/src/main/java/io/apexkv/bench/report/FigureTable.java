package io.apexkv.bench.report;

import io.apexkv.bench.ApexBaseline;
import io.apexkv.bench.Figure;
import io.apexkv.bench.Preset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats benchmark results as a Markdown table. */
public final class FigureTable {
  private FigureTable() {}

  /** The table's lines: one column per system if several were compared, else one row per figure. */
  static List<String> of(List<Figure> figures) {
    if (GrowthTable.fits(figures)) {
      return GrowthTable.of(figures).markdown();
    }
    Map<String, List<Figure>> rows = byName(figures);
    if (rows.size() == figures.size()) {
      List<String> lines =
          new ArrayList<>(List.of("| what | ApexKV | against | ratio |", "|---|---:|---|---:|"));
      for (Figure one : figures) {
        lines.add(row(one, List.of(one.against() + ": " + amount(one.other(), one), ratio(one))));
      }
      return lines;
    }
    List<String> systems = figures.stream().map(Figure::against).distinct().toList();
    List<String> lines = new ArrayList<>();
    lines.add("| what | ApexKV | against " + String.join(" | against ", systems) + " |");
    lines.add("|---|---:|" + "---:|".repeat(systems.size()));
    for (List<Figure> row : rows.values()) {
      lines.add(row(row.getFirst(), row.stream().map(FigureTable::ratio).toList()));
    }
    return lines;
  }

  /**
   * Prepares a comparison for a page: loads get readable names, and a single ApexKV node becomes
   * rows of its own instead of a column.
   */
  public static List<Figure> readable(List<Figure> figures) {
    List<Figure> rows = new ArrayList<>();
    List<Figure> oneNodeRows = new ArrayList<>();
    for (List<Figure> row : byName(figures).values()) {
      String name = readableName(row.getFirst().name());
      var isOneNode =
          row.stream()
              .collect(
                  Collectors.partitioningBy(one -> one.against().equals(ApexBaseline.ONE_NODE)));
      for (Figure peer : isOneNode.getOrDefault(false, List.of())) {
        rows.add(peer.with(name, peer.ours()));
        for (Figure single : isOneNode.getOrDefault(true, List.of())) {
          oneNodeRows.add(peer.with("one node: " + name, single.other()));
        }
      }
    }
    rows.addAll(oneNodeRows);
    return rows;
  }

  private static String readableName(String name) {
    for (Preset load : Preset.usual()) {
      if (name.equals(load.word()) || name.startsWith(load.word() + ", ")) {
        return name.replace(load.word(), load.during(0, 0).description());
      }
    }
    return name;
  }

  static Map<String, List<Figure>> byName(List<Figure> figures) {
    return figures.stream()
        .collect(Collectors.groupingBy(Figure::name, LinkedHashMap::new, Collectors.toList()));
  }

  private static String row(Figure figure, List<String> cells) {
    return "| "
        + figure.name()
        + " | "
        + amount(figure.ours(), figure)
        + " | "
        + String.join(" | ", cells)
        + " |";
  }

  private static String amount(double value, Figure figure) {
    return Figure.amount(value) + (figure.unit().startsWith("/") ? "" : " ") + figure.unit();
  }

  private static String ratio(Figure figure) {
    return String.format(
        Locale.ROOT,
        figure.ratio() < 0.1 ? "%.3f" : figure.ratio() < 10 ? "%.2f" : "%.0f",
        figure.ratio());
  }
}
