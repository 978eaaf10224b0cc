package io.apexkv.console.text;

import io.apexkv.console.text.Table.Cell;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.core.JsonGenerator;

/**
 * What there is to say about one thing: names and values, in an order that makes sense to read.
 * People and programs get the same.
 *
 * <p>Names are those of JSON, in camel case. Values are numbers, booleans, texts, bytes, other
 * facts, or lists of these.
 */
public final class Facts {

  /** More numbers than this, or more rows, are only in the JSON. */
  private static final int MOST_VALUES = 8;

  private static final int MOST_ROWS = 20;

  private final Map<String, Object> values = new LinkedHashMap<>();

  /** Adds a value. */
  public Facts add(String name, Object value) {
    values.put(name, value);
    return this;
  }

  /** Adds all values of other facts. */
  public Facts addAll(Facts more) {
    values.putAll(more.values);
    return this;
  }

  /** Adds a nested object with the entries of a map. */
  public Facts addMap(String name, Map<String, ?> entries) {
    object(name).values.putAll(entries);
    return this;
  }

  /** Adds an empty nested object, and returns that object. */
  public Facts object(String name) {
    Facts nested = new Facts();
    add(name, nested);
    return nested;
  }

  /** As one line of JSON. */
  public String json() {
    return JsonLine.object(this::write);
  }

  /** As properties of an object that is open. */
  public void write(JsonGenerator json) {
    values.forEach((name, value) -> write(name, value, json));
  }

  private static void write(String name, Object value, JsonGenerator json) {
    switch (value) {
      case byte[] bytes -> ValueText.write(name, bytes, json);
      case Boolean truth -> json.writeBooleanProperty(name, truth);
      case Double fraction -> json.writeNumberProperty(name, fraction.doubleValue());
      case Number number -> json.writeNumberProperty(name, number.longValue());
      case List<?> list -> {
        json.writeArrayPropertyStart(name);
        list.forEach(element -> writeElement(element, json));
        json.writeEndArray();
      }
      case Facts nested -> writeElement(nested, json.writeName(name));
      default -> json.writeStringProperty(name, value.toString());
    }
  }

  private static void writeElement(Object element, JsonGenerator json) {
    if (element instanceof Facts facts) {
      json.writeStartObject();
      facts.write(json);
      json.writeEndObject();
    } else if (element instanceof Number number) {
      json.writeNumber(number.longValue());
    } else {
      json.writeString(element.toString());
    }
  }

  /** As one line for people. */
  public String line() {
    return line(", ");
  }

  private String line(String between) {
    return values.entrySet().stream()
        .map(one -> words(one.getKey()) + " " + text(one.getValue()))
        .collect(Collectors.joining(between));
  }

  /** For people: a line for each value, and a table for each list of facts. */
  public List<String> lines(boolean colour, int columns) {
    int width = values.keySet().stream().mapToInt(name -> words(name).length()).max().orElse(0);
    List<String> lines = new ArrayList<>();
    List<String> tables = new ArrayList<>();
    values.forEach(
        (name, value) -> {
          if (value instanceof List<?> list && list.stream().anyMatch(Facts.class::isInstance)) {
            tables.add("");
            tables.addAll(table(list, colour, columns));
          } else {
            String words = words(name);
            String label = Style.DIM.paint(words, colour) + " ".repeat(width - words.length() + 2);
            lines.addAll(Paragraph.lines(label + text(value), columns));
          }
        });
    lines.addAll(tables);
    return lines;
  }

  /** All rows have the same names. */
  private static List<String> table(List<?> list, boolean colour, int columns) {
    Table table = new Table();
    List<Facts> rows = list.stream().map(Facts.class::cast).toList();
    rows.getFirst()
        .values
        .forEach(
            (name, value) -> {
              String headline = words(name).toUpperCase(Locale.ROOT);
              if (value instanceof Number) {
                table.right(headline);
              } else {
                table.left(headline);
              }
            });
    for (Facts row : rows.subList(0, Math.min(rows.size(), MOST_ROWS))) {
      table.row(row.values.values().stream().map(value -> Cell.of(text(value))).toList());
    }
    List<String> lines = new ArrayList<>(table.lines(colour, columns));
    if (rows.size() > MOST_ROWS) {
      lines.add("and " + (rows.size() - MOST_ROWS) + " more: --json");
    }
    return lines;
  }

  private static String text(Object value) {
    return switch (value) {
      case byte[] bytes -> ValueText.shown(bytes, true);
      case Boolean truth -> truth ? "yes" : "no";
      case Facts facts -> facts.line(" ");
      case List<?> list -> {
        String shown =
            list.stream().limit(MOST_VALUES).map(Facts::text).collect(Collectors.joining(", "));
        int more = list.size() - MOST_VALUES;
        yield list.isEmpty() ? "none" : more <= 0 ? shown : shown + " and " + more + " more";
      }
      default -> value.toString();
    };
  }

  /** {@code bootCounter} is "boot counter". */
  private static String words(String name) {
    return name.replaceAll("([A-Z])", " $1").toLowerCase(Locale.ROOT);
  }
}
