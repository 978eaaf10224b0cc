package io.apexkv.checker.history;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Lines such as {@code {:process 0, :type :ok, :f :get, :key "K", :value "V"}}, also with the tag
 * of a record in front, or {@code [0 :ok :read 5]}, as Knossos has them. What a nemesis did may be
 * anything, even what can't be read.
 */
final class EdnLineParser implements LineParser {
  private static final Pattern MAP = Pattern.compile("(?s)\\s*(?:#[\\w.$/-]+\\s*)?\\{\\s*:.*");

  /** Process and type, as an event that is a vector begins. */
  static final String VECTOR_BEGINNING =
      "\\[[\\s,]*(?::[\\w/-]+|-?\\d+)[\\s,]+:(?:invoke|ok|fail|info)\\b";

  private static final Pattern VECTOR = Pattern.compile("(?s)\\s*" + VECTOR_BEGINNING + ".*");
  private static final Pattern NEMESIS =
      Pattern.compile("(?::process\\s+|^\\s*\\[[\\s,]*):[\\w/-]*nemesis");

  /** In a line that can't be read, it may be an event that was joined to that of a nemesis. */
  private static final Pattern CLIENT =
      Pattern.compile(
          ":process\\s+[-\\d\"]|:type\\s+:(?:ok|fail)\\b|\\d[\\s,]+:(?:invoke|ok|fail)\\b");

  @Override
  public boolean recognises(String line) {
    // Jepsen's results.edn has events inside of its verdict.
    return (line.contains(":process") && !line.contains(":valid?") && MAP.matcher(line).matches())
        || VECTOR.matcher(line).matches();
  }

  @Override
  public Optional<HistoryEvent> parse(String line) throws MalformedLineException {
    try {
      return event(line);
    } catch (MalformedLineException e) {
      if (NEMESIS.matcher(line).find() && !CLIENT.matcher(line).find()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static Optional<HistoryEvent> event(String line) throws MalformedLineException {
    EdnReader reader = new EdnReader(line);
    Edn form = reader.next();
    if (!reader.atEnd()) {
      throw new MalformedLineException("more behind the event", "one event a line");
    }
    if (form instanceof Edn.Vector(var fields) && VECTOR.matcher(line).matches()) {
      return event(fields);
    }
    if (!(form instanceof Edn.Map map)) {
      throw new MalformedLineException("'" + line.strip() + "'", Format.EDN.example());
    }
    Edn error = map.get("error");
    return ClojureEvents.event(
        map.get("process"),
        map.get("type"),
        map.get("f"),
        map.get("key"),
        map.get("value"),
        !(error instanceof Edn.Missing || error instanceof Edn.Nil));
  }

  /** Process, type, function, value, and behind them an error if there was one. */
  private static Optional<HistoryEvent> event(List<Edn> fields) throws MalformedLineException {
    if (fields.size() < 3) {
      throw new MalformedLineException("a vector of " + fields.size(), "[0 :invoke :read nil]");
    }
    Edn missing = new Edn.Missing();
    return ClojureEvents.event(
        fields.get(0),
        fields.get(1),
        fields.get(2),
        missing,
        fields.size() > 3 ? fields.get(3) : missing,
        fields.size() > 4 && !(fields.get(4) instanceof Edn.Nil));
  }
}
