package io.apexkv.bench;

import io.apexkv.cli.text.JsonLine;
import io.apexkv.cli.text.Table;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * One result of a {@link FigureCommand}: the medians of two measurements that took turns.
 *
 * @param against what the other one is
 * @param unit of both
 * @param aim the least ratio, or the highest one if lower is better
 */
record Figure(
    String name,
    double ours,
    String against,
    double other,
    String unit,
    double aim,
    boolean isLowerBetter) {

  /** Measures something once. */
  @FunctionalInterface
  interface Turn {
    double take() throws IOException;
  }

  /** Two medians. */
  record Pair(double ours, double other) {

    static Pair inTurns(int rounds, Turn ours, Turn other) throws IOException {
      double[] first = new double[rounds];
      double[] second = new double[rounds];
      for (int round = 0; round < rounds; round++) {
        first[round] = ours.take();
        second[round] = other.take();
      }
      return new Pair(median(first), median(second));
    }

    static double median(double[] values) {
      Arrays.sort(values);
      return (values[(values.length - 1) / 2] + values[values.length / 2]) / 2;
    }

    Figure atLeast(double aim, String name, String against, String unit) {
      return new Figure(name, ours, against, other, unit, aim, false);
    }

    Figure atMost(double aim, String name, String against, String unit) {
      return new Figure(name, ours, against, other, unit, aim, true);
    }
  }

  double ratio() {
    return ours / other;
  }

  boolean isReached() {
    return isLowerBetter ? ratio() <= aim : ratio() >= aim;
  }

  static List<String> table(List<Figure> figures, boolean colour) {
    Table table = new Table().left("WHAT").right("OURS").left("AGAINST").right("RATIO").left("AIM");
    for (Figure one : figures) {
      table.row(
          List.of(
              Table.Cell.of(one.name),
              Table.Cell.of(amount(one.ours) + " " + one.unit),
              Table.Cell.of(amount(one.other) + " " + one.against),
              Table.Cell.of(String.format(Locale.ROOT, "%.2f", one.ratio())),
              Table.Cell.of(
                  (one.isLowerBetter ? "<= " : ">= ")
                      + one.aim
                      + (one.isReached() ? "" : " missed"))));
    }
    return table.lines(colour);
  }

  private static String amount(double value) {
    return String.format(Locale.ROOT, value < 100 ? "%.1f" : "%,.0f", value);
  }

  static String json(List<Figure> figures) {
    return JsonLine.object(
        json -> {
          json.writeArrayPropertyStart("figures");
          for (Figure one : figures) {
            json.writeStartObject();
            json.writeStringProperty("name", one.name);
            json.writeNumberProperty("ours", one.ours);
            json.writeStringProperty("against", one.against);
            json.writeNumberProperty("other", one.other);
            json.writeStringProperty("unit", one.unit);
            json.writeNumberProperty("ratio", one.ratio());
            json.writeNumberProperty("aim", one.aim);
            json.writeBooleanProperty("reached", one.isReached());
            json.writeEndObject();
          }
          json.writeEndArray();
        });
  }
}
