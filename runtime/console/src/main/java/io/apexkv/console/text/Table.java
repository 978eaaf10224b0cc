package io.apexkv.console.text;

import io.apexkv.console.shell.Printable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Rows of cells in aligned columns: a headline, two spaces between columns, nothing at the ends of
 * lines. A column whose cells are all empty is left out, its headline too. If the lines would be
 * longer than the terminal, the last columns are left out, so the most important columns come
 * first.
 */
public final class Table {

  private static final String GAP = "  ";
  private static final String CUT = "..";
  private static final int LEAST_CUT = 12;

  private final List<Column> columns = new ArrayList<>();
  private final List<List<Cell>> rows = new ArrayList<>();

  private record Column(String name, boolean right) {}

  /** Number of columns that are always shown; the last of them is cut if they do not fit. */
  private int needed;

  /** A text and how it looks. */
  public record Cell(String text, Style style) {

    /** A cell like its surroundings. */
    public static Cell of(String text) {
      return new Cell(text, Style.PLAIN);
    }

    /** A number. */
    public static Cell of(long number) {
      return of(Long.toString(number));
    }
  }

  /** Adds a column whose cells begin at its left edge. */
  public Table left(String name) {
    columns.add(new Column(name, false));
    return this;
  }

  /** Adds columns whose cells end at their right edge, as numbers do. */
  public Table right(String... names) {
    Arrays.stream(names).forEach(name -> columns.add(new Column(name, true)));
    return this;
  }

  /**
   * The columns so far are needed. If they are too wide, cells of the last one are cut in the
   * middle.
   */
  public Table needed() {
    needed = columns.size();
    return this;
  }

  /** Adds a row; it has a cell for every column. */
  public void row(List<Cell> cells) {
    if (cells.size() != columns.size()) {
      throw new IllegalArgumentException(
          cells.size() + " cells for " + columns.size() + " columns");
    }
    rows.add(cells.stream().map(one -> new Cell(Printable.of(one.text()), one.style())).toList());
  }

  /** Adds a row. A value that is not a {@link Cell} becomes unstyled text. */
  public void row(Object... values) {
    row(
        Arrays.stream(values)
            .map(value -> value instanceof Cell cell ? cell : Cell.of(value.toString()))
            .toList());
  }

  /** Rows so far. */
  public int rowCount() {
    return rows.size();
  }

  /** The lines, headline first, with all columns. */
  public List<String> lines(boolean colour) {
    return lines(colour, widths());
  }

  /**
   * The lines, headline first, with as many columns as fit.
   *
   * @param most columns of a terminal
   */
  public List<String> lines(boolean colour, int most) {
    int[] widths = widths();
    for (int last = widths.length - 1; last >= needed && total(widths) > most; last--) {
      widths[last] = 0;
    }
    if (needed > 0) {
      int excess = Math.max(0, total(widths) - most);
      int cut = needed - 1;
      widths[cut] = Math.max(Math.min(LEAST_CUT, widths[cut]), widths[cut] - excess);
    }
    return lines(colour, widths);
  }

  private static int total(int[] widths) {
    int total = -GAP.length();
    for (int width : widths) {
      total += width == 0 ? 0 : width + GAP.length();
    }
    return total;
  }

  /** What each column takes; 0 if all its cells are empty. */
  private int[] widths() {
    int[] widths = new int[columns.size()];
    for (int column = 0; column < widths.length; column++) {
      for (List<Cell> row : rows) {
        widths[column] = Math.max(widths[column], width(row.get(column).text()));
      }
      if (widths[column] > 0) {
        widths[column] = Math.max(widths[column], width(columns.get(column).name()));
      }
    }
    return widths;
  }

  private List<String> lines(boolean colour, int[] widths) {
    List<String> lines = new ArrayList<>();
    lines.add(
        line(columns.stream().map(c -> new Cell(c.name(), Style.DIM)).toList(), widths, colour));
    for (List<Cell> row : rows) {
      lines.add(line(row, widths, colour));
    }
    return lines;
  }

  private String line(List<Cell> cells, int[] widths, boolean colour) {
    StringBuilder line = new StringBuilder();
    String waiting = ""; // blanks that are written only if something follows
    for (int column = 0; column < widths.length; column++) {
      if (widths[column] == 0) {
        continue;
      }
      Cell cell = cut(cells.get(column), widths[column]);
      String blanks = " ".repeat(widths[column] - width(cell.text()));
      String before = columns.get(column).right() ? blanks : "";
      String after = columns.get(column).right() ? "" : blanks;
      if (cell.text().isEmpty()) {
        waiting += blanks + GAP;
        continue;
      }
      line.append(waiting).append(before).append(cell.style().paint(cell.text(), colour));
      waiting = after + GAP;
    }
    return line.toString();
  }

  /** The beginning and the end say most, of an address above all. */
  private static Cell cut(Cell cell, int most) {
    String text = cell.text();
    if (width(text) <= most) {
      return cell;
    }
    int end = (most - CUT.length()) / 2;
    int begin = most - CUT.length() - end;
    String rest = text.substring(0, begin) + CUT + text.substring(text.length() - end);
    return new Cell(rest, cell.style());
  }

  private static int width(String text) {
    return text.codePointCount(0, text.length());
  }
}
