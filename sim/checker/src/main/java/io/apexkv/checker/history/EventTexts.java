package io.apexkv.checker.history;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A history file, split into one text per event. Only white space, comments, and the brackets and
 * commas of an enclosing vector are dropped.
 *
 * @param texts by position, from 1; empty where no event begins
 * @param unit what a position counts: "line", or "event" if the whole history is one vector
 */
record EventTexts(List<String> texts, String unit) {
  private static final String MAP = "(?:#[\\w.$/-]+\\s*)?\\{";
  private static final Pattern VECTOR =
      Pattern.compile(
          "\\s*[\\[(]\\s*(?:" + MAP + "\\s*[:\"]|" + EdnLineParser.VECTOR_BEGINNING + ")");
  private static final Pattern BEGINS_MAP = Pattern.compile(MAP);

  /** Tracks bracket depth and string quoting in EDN and JSON. */
  private static final class Nesting {
    int depth;
    boolean isQuoted;
    boolean isEscaped;

    /** Returns whether the character is syntax: not in a string, and not behind a backslash. */
    boolean add(char c) {
      boolean isSyntax = !isQuoted && !isEscaped;
      isQuoted ^= c == '"' && !isEscaped;
      isEscaped = c == '\\' && !isEscaped;
      if (isSyntax) {
        depth += "[({".indexOf(c) >= 0 ? 1 : "])}".indexOf(c) >= 0 ? -1 : 0;
      }
      return isSyntax;
    }

    /** Appends a line without its comment, which would swallow the lines joined after it. */
    void append(String line, StringBuilder text) {
      for (int at = 0; at < line.length() && !(add(line.charAt(at)) && line.charAt(at) == ';'); ) {
        text.append(line.charAt(at++));
      }
      add('\n');
      text.append(isQuoted ? '\n' : ' ');
    }
  }

  static EventTexts of(List<String> lines) {
    String first =
        lines.stream()
            .filter(line -> !HistoryReader.isNothing(line))
            .findFirst()
            .orElse("")
            .strip();
    if (first.startsWith("[") || first.startsWith("(")) {
      StringBuilder text = new StringBuilder();
      Nesting nesting = new Nesting();
      lines.forEach(line -> nesting.append(line, text));
      if (VECTOR.matcher(text).lookingAt()) {
        return new EventTexts(elements(text.toString()), "event");
      }
    }
    return new EventTexts(BEGINS_MAP.matcher(first).lookingAt() ? maps(lines) : lines, "line");
  }

  /** Joins maps that span several lines, as pretty-printers and Clojure exceptions write them. */
  private static List<String> maps(List<String> lines) {
    List<String> texts = new ArrayList<>(lines);
    for (int first = 0, next = 1; next < lines.size(); first = next++) {
      if (isContinuation(lines.get(next))) {
        StringBuilder text = new StringBuilder();
        Nesting nesting = new Nesting();
        nesting.append(lines.get(first), text);
        while (nesting.depth > 0 && next < lines.size() && isContinuation(lines.get(next))) {
          nesting.append(lines.get(next), text);
          texts.set(next++, "");
        }
        texts.set(first, text.toString().strip());
      }
    }
    return texts;
  }

  private static boolean isContinuation(String line) {
    return !BEGINS_MAP.matcher(line).lookingAt();
  }

  private static List<String> elements(String text) {
    List<String> events = new ArrayList<>();
    Nesting nesting = new Nesting();
    int start = 0;
    for (int at = 0; at < text.length(); at++) {
      int before = nesting.depth;
      nesting.add(text.charAt(at));
      if (before == 2 && nesting.depth == 1) {
        addIfAny(text.substring(start, at + 1), events);
        start = at + 1;
      } else if (before + nesting.depth == 1) { // the vector's own bracket
        addIfAny(text.substring(start, at), events);
        start = at + 1;
      }
    }
    addIfAny(text.substring(start), events); // a truncated event, or text after the vector
    return events;
  }

  private static void addIfAny(String text, List<String> events) {
    String event = text.replaceFirst("^[\\s,]+", "");
    if (!event.isEmpty()) {
      events.add(event);
    }
  }
}
