package io.apexkv.cli.exchange;

import io.apexkv.console.text.Facts;
import io.apexkv.console.text.JsonLine;
import io.apexkv.console.text.ValueText;
import io.apexkv.kernel.map.KeyspaceSettings;
import java.time.Instant;
import java.util.HexFormat;

/**
 * The lines of an export. Most have a key. The others are <em>marks</em>, which have the field
 * {@link #MARK}: the beginning, the settings of a keyspace, and the end. {@link JsonSource} reads
 * both. Users keep these files, so every later version must read them.
 */
final class ExportFormat {

  static final int VERSION = 1;
  static final String MARK = "apexkv";

  private ExportFormat() {}

  static String begin() {
    return new Facts().add(MARK, "begin").add("format", VERSION).json();
  }

  static String keyspace(KeyspaceSettings settings) {
    return new Facts()
        .add(MARK, "keyspace")
        .add("name", settings.name())
        .add("copies", settings.copies())
        .add("read", settings.read())
        .add("write", settings.write())
        .add("sloppy", settings.isSloppy())
        .add("graceMillis", settings.graceMillis())
        .json();
  }

  static String key(PlainKey key) {
    Instant expiry = key.expiry();
    return escapeControls(
        JsonLine.object(
            json -> {
              ValueText.write("key", key.key(), json);
              ValueText.write("value", key.value(), json);
              json.writeStringProperty("expiry", expiry == null ? null : expiry.toString());
              json.writeStringProperty("keyspace", key.keyspace());
            }));
  }

  static String end(long keys) {
    return new Facts().add(MARK, "end").add("keys", keys).json();
  }

  /**
   * Escapes the characters that JSON allows in a string, but that steer a terminal or end a line
   * for some readers.
   */
  static String escapeControls(String json) {
    StringBuilder escaped = new StringBuilder(json.length());
    int from = 0;
    for (int i = 0; i < json.length(); i++) {
      char c = json.charAt(i);
      if (Character.isISOControl(c) || c == 0x2028 || c == 0x2029) {
        escaped.append(json, from, i).append("\\u").append(HexFormat.of().toHexDigits(c));
        from = i + 1;
      }
    }
    return from == 0 ? json : escaped.append(json, from, json.length()).toString();
  }
}
