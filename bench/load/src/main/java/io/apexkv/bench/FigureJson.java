package io.apexkv.bench;

import io.apexkv.cli.text.JsonLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** The array {@code figures} in the JSON of a benchmark. */
final class FigureJson {
  private static final String FIGURES = "figures";

  private FigureJson() {}

  /** An object that has nothing else. */
  static String of(List<Figure> figures) {
    return JsonLine.object(json -> write(json, figures));
  }

  static void write(JsonGenerator json, List<Figure> figures) {
    json.writeArrayPropertyStart(FIGURES);
    for (Figure one : figures) {
      json.writeStartObject();
      json.writeStringProperty("name", one.name());
      json.writeNumberProperty("ours", one.ours());
      json.writeStringProperty("against", one.against());
      json.writeNumberProperty("other", one.other());
      json.writeStringProperty("unit", one.unit());
      json.writeBooleanProperty("lowerIsBetter", one.isLowerBetter());
      json.writeNumberProperty("ratio", one.ratio());
      if (one.aim() != Figure.NO_AIM) {
        json.writeNumberProperty("aim", one.aim());
        json.writeBooleanProperty("reached", one.isReached());
      }
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  /** The figures of a report; none if a system was absent from it. */
  static List<Figure> read(String report) {
    List<Figure> figures = new ArrayList<>();
    try (JsonParser json = JsonLine.parser(report)) {
      json.nextToken();
      for (String name = json.nextName(); name != null; name = json.nextName()) {
        json.nextToken();
        if (name.equals("absent")) {
          return List.of();
        }
        while (name.equals(FIGURES) && json.nextToken() == JsonToken.START_OBJECT) {
          figures.add(readOne(json));
        }
        json.skipChildren();
      }
    }
    return figures;
  }

  private static Figure readOne(JsonParser json) {
    Properties fields = new Properties();
    for (String name = json.nextName(); name != null; name = json.nextName()) {
      json.nextToken();
      fields.setProperty(name, json.getString());
    }
    return new Figure(
        fields.getProperty("name", ""),
        number(fields, "ours"),
        fields.getProperty("against", ""),
        number(fields, "other"),
        fields.getProperty("unit", ""),
        number(fields, "aim"),
        Boolean.parseBoolean(fields.getProperty("lowerIsBetter")));
  }

  private static double number(Properties fields, String name) {
    return Double.parseDouble(fields.getProperty(name, "0"));
  }
}
