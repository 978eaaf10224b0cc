package io.apexkv.checker.history;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;

/**
 * Jepsen's log of any age, and its {@code history.txt}: lines such as {@code INFO jepsen.util - 0
 * :invoke :cas [1 2]}, the fields separated by any white space. The logger of events has changed
 * its name, so the shape of a message decides whether it is one. Other messages tell of no client,
 * nor do the lines that continue them.
 */
final class JepsenLogParser implements LineParser {
  private static final String LEVEL = "(?:TRACE|DEBUG|INFO|WARN|ERROR|FATAL)\\s+";
  private static final String TEXT = "(?:\\s+(?<text>.*))?";

  /** The newest first; each has a logger and what it says. */
  private static final List<Pattern> SHAPES =
      List.of(
          // 2026-05-04 10:00:00,001{GMT} INFO [jepsen worker 0] jepsen.print: 0 :invoke :write 5
          // On the console it has no time.
          Pattern.compile(
              "\\s*(?:\\d\\S*\\s+){0,2}" + LEVEL + "\\[[^]]*]\\s+(?<logger>[\\w.$-]+):" + TEXT),
          // INFO [2026-05-04 10:00:00,001] jepsen worker 0 - jepsen.util 0 :invoke :write 5
          Pattern.compile(
              "\\s*"
                  + LEVEL
                  + "\\[[^]]*]\\s.*?\\s-\\s+(?<logger>[a-zA-Z][\\w$-]*\\.[\\w.$-]+)"
                  + TEXT),
          // INFO jepsen.util - 0 :invoke :write 5
          Pattern.compile(
              "\\s*(?:\\d\\S*\\s+\\d\\S*\\s+)?"
                  + LEVEL
                  + "(?:\\[[^]]*]\\s+)?(?<logger>[\\w.$-]+)\\s+-"
                  + TEXT),
          // 0 :invoke :write 5
          Pattern.compile(
              "(?<logger>)\\s*(?<text>[:\"]?[\\w/-]+\"?\\s+:(?:invoke|ok|fail|info)\\s.*)"));

  private static final List<String> EVENT_LOGGERS = List.of("", "jepsen.util", "jepsen.print");

  /** In the message of any logger. */
  private static final Pattern EVENT =
      Pattern.compile("(?::[\\w/-]+|-?\\d+)\\s+:(?:invoke|ok|fail|info)\\s+:");

  /** Where events are expected, this is one, though it may be damaged. */
  private static final Pattern LIKE_AN_EVENT =
      Pattern.compile("^\\s*-?\\d+(?:\\s+:|\\s*$)|^:nemesis|\\s:(?:invoke|ok|fail|info)\\s+:");

  private record Message(String logger, String text) {}

  /** Whether the last message, or the error of the last event, may go on for many lines. */
  private boolean mayGoOn;

  private static Optional<Message> message(String line) {
    if (line.startsWith("{") && line.contains("\"logger_name\"")) {
      return jsonMessage(line);
    }
    return SHAPES.stream()
        .map(shape -> shape.matcher(line))
        .filter(Matcher::matches)
        .findFirst()
        .map(
            it ->
                new Message(it.group("logger"), Objects.requireNonNullElse(it.group("text"), "")));
  }

  /** As Jepsen logs with {@code --logging-json}. */
  private static Optional<Message> jsonMessage(String line) {
    String logger = "";
    String text = "";
    try (JsonParser json = JsonLineParser.JSON.createParser(ObjectReadContext.empty(), line)) {
      json.nextToken();
      for (String name = json.nextName(); name != null; name = json.nextName()) {
        String value = json.nextToken() == JsonToken.VALUE_STRING ? json.getString() : "";
        json.skipChildren();
        logger = name.equals("logger_name") ? value : logger;
        text = name.equals("message") ? value : text;
      }
      return json.nextToken() == null ? Optional.of(new Message(logger, text)) : Optional.empty();
    } catch (JacksonException broken) {
      return Optional.empty();
    }
  }

  @Override
  public boolean recognises(String line) {
    return message(line)
        .map(Message::logger)
        .filter(logger -> logger.isEmpty() || logger.startsWith("jepsen."))
        .isPresent();
  }

  @Override
  public Optional<HistoryEvent> parse(String line) throws MalformedLineException {
    Optional<Message> message = message(line);
    if (message.isEmpty()) {
      if (mayGoOn && !LIKE_AN_EVENT.matcher(line).find() && !line.contains("\"logger_name\"")) {
        return Optional.empty();
      }
      throw new MalformedLineException("'" + line.strip() + "'", Format.JEPSEN_LOG.example());
    }
    String text = message.get().text();
    boolean isEvent =
        EVENT.matcher(text).lookingAt()
            || (EVENT_LOGGERS.contains(message.get().logger())
                && LIKE_AN_EVENT.matcher(text).find());
    mayGoOn = true;
    return isEvent ? event(text) : Optional.empty();
  }

  private Optional<HistoryEvent> event(String text) throws MalformedLineException {
    EdnReader reader = new EdnReader(text);
    Edn process = reader.next();
    if (ProcessNumbering.isNemesis(ClojureEvents.process(process))) {
      return Optional.empty(); // it may say anything
    }
    Edn type = reader.next();
    Edn function = reader.next();
    Edn value = reader.atEnd() ? new Edn.Missing() : reader.next();
    boolean hasError = !reader.atEnd();
    mayGoOn = hasError;
    return ClojureEvents.event(process, type, function, new Edn.Missing(), value, hasError);
  }
}
