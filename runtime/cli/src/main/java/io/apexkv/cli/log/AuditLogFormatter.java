package io.apexkv.cli.log;

import io.apexkv.server.access.AuditEvent;
import java.io.StringWriter;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Formats audit events as JSON lines. Each admin command gets a line. Other events are deduplicated
 * and rate-limited per period, so that a flood cannot rotate admin commands out of the log.
 */
final class AuditLogFormatter {
  static final int MAX_REFUSALS = 100;
  static final int MAX_OTHERS = 1000;

  /** Escapes non-ASCII characters, so that client input cannot control a terminal. */
  private static final JsonFactory JSON = JsonFactory.builder().highestNonEscapedChar('~').build();

  private final int node;

  // How often each event has repeated in this period since it was logged.
  private final Map<AuditEvent, Long> refusals = new LinkedHashMap<>();
  private final Map<AuditEvent, Long> others = new LinkedHashMap<>();

  private long dropped;

  AuditLogFormatter(int node) {
    this.node = node;
  }

  /** The line for an event; empty if it is only counted. */
  String of(Instant time, AuditEvent event) {
    if (event.kind() == AuditEvent.Kind.ADMIN) {
      return line(time, event, 0);
    }
    boolean isRefusal = event.kind() == AuditEvent.Kind.REFUSAL;
    Map<AuditEvent, Long> seen = isRefusal ? refusals : others;
    if (seen.computeIfPresent(event, (_, repeats) -> repeats + 1) != null) {
      return "";
    }
    if (seen.size() >= (isRefusal ? MAX_REFUSALS : MAX_OTHERS)) {
      dropped++;
      return "";
    }
    seen.put(event, 0L);
    return line(time, event, 0);
  }

  /** Counts events as dropped. */
  void drop(long events) {
    dropped += events;
  }

  /** The events of this period that have no line yet. */
  long counted() {
    return dropped
        + Stream.concat(refusals.values().stream(), others.values().stream())
            .mapToLong(Long::longValue)
            .sum();
  }

  /** Ends the period, with lines for what was only counted. */
  String endPeriod(Instant time) {
    StringBuilder lines = new StringBuilder();
    for (Map<AuditEvent, Long> seen : List.of(others, refusals)) {
      seen.forEach((event, repeats) -> lines.append(repeats > 0 ? line(time, event, repeats) : ""));
      seen.clear();
    }
    if (dropped > 0) {
      lines.append(line(time, "dropped", json -> json.writeNumberProperty("count", dropped)));
      dropped = 0;
    }
    return lines.toString();
  }

  private String line(Instant time, AuditEvent event, long repeats) {
    return line(
        time,
        label(event.kind()),
        json -> {
          writeText(json, "door", label(event.entryPoint()));
          writeText(json, "address", event.caller().address().getHostAddress());
          writeText(json, "name", event.caller().name());
          writeText(json, "what", event.what());
          writeText(json, "outcome", event.outcome());
          if (repeats > 0) {
            json.writeNumberProperty("repeats", repeats);
          }
        });
  }

  private String line(Instant time, String event, Consumer<JsonGenerator> fields) {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
      json.writeStartObject();
      json.writeStringProperty("time", time.toString());
      json.writeNumberProperty("node", node);
      json.writeStringProperty("event", event);
      fields.accept(json);
      json.writeEndObject();
    }
    return text + "\n";
  }

  private static void writeText(JsonGenerator json, String name, String text) {
    if (!text.isEmpty()) {
      json.writeStringProperty(name, text);
    }
  }

  private static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
