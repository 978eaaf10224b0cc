package io.apexkv.cli.exchange;

import io.apexkv.admin.health.KeyspaceState;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.JsonLine;
import io.apexkv.console.text.ValueText;
import io.apexkv.kernel.map.KeyspaceSettings;
import java.time.Instant;
import java.util.HexFormat;

/**
 * The JSON Lines format of an export. Most lines hold a key. The others are control records with
 * the field {@link #MARK}: begin, keyspace settings, and end. {@link JsonSource} reads both kinds.
 * Users keep these files, so every later version must read them.
 */
final class ExportFormat {

  static final int VERSION = 1;
  static final String MARK = "apexkv";

  private ExportFormat() {}

  static String begin() {
    return new Facts().add(MARK, "begin").add("format", VERSION).json();
  }

  static String keyspace(KeyspaceSettings settings) {
    return KeyspaceState.addSettings(new Facts().add(MARK, "keyspace"), settings).json();
  }

  static String key(PortableEntry key) {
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

  /** Escapes the terminal control characters and line separators that JSON allows in a string. */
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
