package io.apexkv.cli.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.console.shell.TextInput;
import io.apexkv.console.text.JsonLine;
import io.apexkv.console.text.ValueText;
import io.apexkv.kernel.base.Nullable;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** The fields of one imported JSON object. Reading consumes a field; leftovers are unknown. */
final class JsonLineFields {

  /** Says what is wrong with a line, and what was expected. */
  static final class InvalidLine extends Exception {
    InvalidLine(String problem) {
      super(problem, null, false, false);
    }
  }

  private record FieldValue(JsonToken token, String text) {}

  private final Map<String, FieldValue> fields = new LinkedHashMap<>();

  JsonLineFields(String object) throws InvalidLine {
    if (!TextInput.isValid(object)) {
      throw new InvalidLine(
          "it has bytes that are not valid text; save the file as UTF-8, or use \"valueBase64\"");
    }
    try (JsonParser parser = JsonLine.parser(object)) {
      parser.nextToken();
      for (String name = parser.nextName(); name != null; name = parser.nextName()) {
        JsonToken token = parser.nextToken();
        if (fields.put(name, new FieldValue(token, parser.getString())) != null) {
          throw new InvalidLine("it has the field " + shown(name) + " twice");
        }
        parser.skipChildren();
      }
    } catch (JacksonException invalid) {
      throw new InvalidLine("it is not valid JSON: " + invalid.getOriginalMessage());
    }
  }

  static String shown(String text) {
    return ValueText.excerpt(text.getBytes(UTF_8));
  }

  /** The names of the unread fields. */
  Set<String> remaining() {
    return fields.keySet();
  }

  boolean hasAny(String... names) {
    return Arrays.stream(names).anyMatch(fields::containsKey);
  }

  /** A field's text without taking it; empty if the field is absent or null. */
  String peek(String name) {
    FieldValue field = fields.get(name);
    return field == null || field.token() == JsonToken.VALUE_NULL ? "" : field.text();
  }

  /** Renames a field, unless the new name is taken. */
  void rename(String from, String to) {
    if (hasAny(from) && !hasAny(to)) {
      fields.put(to, fields.remove(from));
    }
  }

  void drop(String... names) {
    Arrays.stream(names).forEach(fields::remove);
  }

  /** Drops those of these fields that carry no information. */
  void dropIfDefault(String... names) {
    Arrays.stream(names)
        .filter(name -> Set.of("", "0", "default").contains(peek(name)))
        .forEach(fields::remove);
  }

  /** A string; a number, true or false as it is written; null if the field is absent or null. */
  @Nullable
  String text(String name) throws InvalidLine {
    FieldValue field = fields.remove(name);
    if (field == null || field.token() == JsonToken.VALUE_NULL) {
      return null;
    }
    if (field.token().isStructStart()) {
      throw new InvalidLine(
          "\"" + name + "\" is an object or array, expected a string; jq's tojson makes one");
    }
    if (!TextInput.isValid(field.text())) {
      throw new InvalidLine(
          "\"" + name + "\" has half of a surrogate pair; for any bytes, use Base64");
    }
    return field.text();
  }

  /** The bytes of this field, or of the one whose name ends with Base64. */
  byte[] bytes(String name) throws InvalidLine {
    String text = text(name);
    String encoded = text(name + "Base64");
    if (text != null && encoded != null) {
      throw new InvalidLine("it has both \"%s\" and \"%sBase64\"; keep one".formatted(name, name));
    }
    if (text != null) {
      return text.getBytes(UTF_8);
    }
    if (encoded == null) {
      String others = fields.isEmpty() ? "" : "; it has " + shown(String.join(", ", remaining()));
      throw new InvalidLine("\"" + name + "\" is missing or null" + others);
    }
    try {
      return Base64.getDecoder().decode(encoded.replace("\n", "").replace("\r", ""));
    } catch (IllegalArgumentException invalid) {
      throw new InvalidLine("\"" + name + "Base64\" is not Base64: " + invalid.getMessage());
    }
  }

  /** Parses a timestamp. Rejects numbers: their unit and their origin would be ambiguous. */
  @Nullable
  Instant time(String name) throws InvalidLine {
    String text = text(name);
    try {
      return text == null ? null : OffsetDateTime.parse(asIso(text)).toInstant();
    } catch (DateTimeParseException invalid) {
      throw new InvalidLine(
          "\"%s\" is %s, expected a time with its zone, like \"2030-01-31T12:00:00Z\""
              .formatted(name, shown(String.valueOf(text))));
    }
  }

  /** Databases write a blank before the time, and strftime writes an offset without a colon. */
  private static String asIso(String time) {
    String iso = time.replace(' ', 'T');
    return iso.endsWith("Z") ? iso : iso.replaceFirst("([+-]\\d\\d)(\\d\\d)$", "$1:$2");
  }

  long number(String name, long max) throws InvalidLine {
    String text = text(name);
    if (text == null || !text.matches("\\d{1,18}") || Long.parseLong(text) > max) {
      throw new InvalidLine("\"" + name + "\" must be a whole number from 0 to " + max);
    }
    return Long.parseLong(text);
  }

  boolean bool(String name) throws InvalidLine {
    String text = text(name);
    if (!"true".equals(text) && !"false".equals(text)) {
      throw new InvalidLine("\"" + name + "\" must be true or false");
    }
    return Boolean.parseBoolean(text);
  }
}
