package io.apexkv.checker.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Identifies the client processes of a history, and assigns numbers to named clients. */
final class ProcessNumbering {
  private static final Pattern NUMBER = Pattern.compile("-?[0-9]+");
  private static final int SHOWN_NAMES = 5;

  private final TreeMap<String, Integer> numbers = new TreeMap<>();
  private final TreeSet<Integer> taken = new TreeSet<>();
  private final List<String> renumbered = new ArrayList<>();
  private int nextFree;

  static boolean isNemesis(String name) {
    return name.toLowerCase(Locale.ROOT).contains("nemesis");
  }

  /**
   * Whether a line comes from a client. A named process is a client, unless it is a nemesis or the
   * line is an info without an operation.
   */
  static boolean isClient(String name, String type, String function) {
    return NUMBER.matcher(name).matches()
        || (!isNemesis(name) && (!type.equals("info") || HistoryEvent.isOperation(function)));
  }

  int numberOf(String name) throws MalformedLineException {
    Integer known = numbers.get(name);
    if (known != null) {
      return known;
    }
    int number = NUMBER.matcher(name).matches() ? parse(name) : nextFree;
    while (!taken.add(number)) {
      number = ++nextFree;
    }
    if (!name.equals(Integer.toString(number))) {
      renumbered.add(number + " is '" + name + "'");
    }
    numbers.put(name, number);
    return number;
  }

  private static int parse(String digits) throws MalformedLineException {
    try {
      return Integer.parseInt(digits);
    } catch (NumberFormatException e) {
      throw new MalformedLineException("process " + digits, "a number below 2^31");
    }
  }

  /** Which number stands for which name; empty if all have their own numbers. */
  Optional<String> note() {
    if (renumbered.isEmpty()) {
      return Optional.empty();
    }
    List<String> shown = renumbered.subList(0, Math.min(SHOWN_NAMES, renumbered.size()));
    String rest = shown.size() < renumbered.size() ? ", and so on." : ".";
    return Optional.of("Process " + String.join(", ", shown) + rest);
  }
}
