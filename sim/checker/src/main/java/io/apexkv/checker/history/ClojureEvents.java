package io.apexkv.checker.history;

import io.apexkv.checker.history.HistoryEvent.Payload;
import io.apexkv.checker.history.HistoryEvent.Phase;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** What Jepsen's words mean, shared by the two formats that use them. */
final class ClojureEvents {
  private static final Pattern INTEGER = Pattern.compile("-?[0-9]+N?");

  private ClojureEvents() {}

  /**
   * An event in Jepsen's words; empty if it is not a client's.
   *
   * <p>Tests of many independent registers have no field for the key: they write {@code [key
   * value]} in the place of the value.
   */
  static Optional<HistoryEvent> event(
      Edn who, Edn type, Edn function, Edn keyField, Edn valueField, boolean hasError)
      throws MalformedLineException {
    String process = process(who);
    if (!ProcessNumbering.isClient(process, wordOf(type), wordOf(function))) {
      return Optional.empty();
    }
    Phase kind = Phase.of(keyword(type, ":invoke, :ok, :fail or :info"));
    String word = keyword(function, ":read, :write, :cas, :get, :put or :append");
    Action action = HistoryEvent.action(word);
    Edn key = keyField;
    Edn value = valueField;
    if (key instanceof Edn.Missing
        && value instanceof Edn.Vector(var items)
        && isKeyed(word, items)) {
      key = items.get(0);
      value = items.get(1);
    }
    Observation observation =
        action == Action.CAS && kind == Phase.OK ? Observation.YES : Observation.UNSAID;
    boolean isBare = kind == Phase.FAIL && !hasError;
    return Optional.of(
        new HistoryEvent(
            process, kind, word, action, key(key), payload(value), observation, isBare));
  }

  private static String wordOf(Edn form) {
    return form instanceof Edn.Keyword(String word) ? word : "";
  }

  /** A cas has two values anyway, and then they stand in a vector of their own. */
  private static boolean isKeyed(String function, List<Edn> items) {
    return items.size() == 2 && (!function.equals("cas") || items.get(1) instanceof Edn.Vector);
  }

  private static ByteString key(Edn form) throws MalformedLineException {
    return switch (form) {
      case Edn.Missing() -> ByteString.EMPTY;
      case Edn.Keyword(String word) -> ByteString.of(":" + word);
      default -> bytes(form);
    };
  }

  /** The number or name of a process. */
  static String process(Edn form) throws MalformedLineException {
    return switch (form) {
      case Edn.Atom(String text) -> text;
      case Edn.Text(String text) -> text;
      case Edn.Keyword(String word) -> ":" + word;
      default -> throw new MalformedLineException(show(form), "the number of a process");
    };
  }

  /** The bytes of a key or value: of a string, or of the digits of a number. */
  static ByteString bytes(Edn form) throws MalformedLineException {
    if (form instanceof Edn.Atom(String text) && INTEGER.matcher(text).matches()) {
      return ByteString.of(text.replace("N", "")); // 1N is a BigInt, and equal to 1
    }
    if (form instanceof Edn.Text(String text)) {
      try {
        return ByteString.of(text);
      } catch (IllegalArgumentException e) {
        throw new MalformedLineException(e.getMessage() + "", "whole characters");
      }
    }
    throw new MalformedLineException(show(form), "an integer or a string");
  }

  private static Payload payload(Edn form) throws MalformedLineException {
    return switch (form) {
      case Edn.Missing() -> new Payload.Missing();
      case Edn.Nil() -> new Payload.Absent();
      case Edn.Keyword(String word) -> new Payload.Unknown(word);
      case Edn.Vector vector when vector.items().size() == 2 ->
          new Payload.Pair(single(vector.items().get(0)), single(vector.items().get(1)));
      default -> new Payload.Value(bytes(form));
    };
  }

  private static Payload single(Edn form) throws MalformedLineException {
    return form instanceof Edn.Nil ? new Payload.Absent() : new Payload.Value(bytes(form));
  }

  private static String keyword(Edn form, String expected) throws MalformedLineException {
    if (form instanceof Edn.Keyword(String word)) {
      return word;
    }
    throw new MalformedLineException(show(form), expected);
  }

  private static String show(Edn form) {
    return switch (form) {
      case Edn.Missing() -> "nothing";
      case Edn.Nil() -> "nil";
      case Edn.Keyword(String word) -> "':" + word + "'";
      case Edn.Text(String text) -> '"' + text + '"';
      case Edn.Atom(String text) -> "'" + text + "'";
      case Edn.Vector(var items) -> "a vector of " + items.size();
      case Edn.Map map -> "a map";
      case Edn.Other other -> "a list or set";
    };
  }
}
