package io.apexkv.cli.repl;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects options of other stores in a write, such as {@code PUT k v --ttl 10}. A value is the rest
 * of its command, so the write would store them as text.
 */
final class StoredOptions {
  /** Word processors turn two hyphens into a dash. */
  private static final Pattern OPTION =
      Pattern.compile("(?s)(?:--?|[\u2013\u2014])([A-Za-z][\\w-]*)(?:=.*)?");

  /** The options of Redis' SET, at the end of a value. */
  private static final Pattern REDIS_OPTION =
      Pattern.compile(
          " (?i:(ex|px|exat|pxat|ttl|lease)[ =]-?\\d\\S*|nx|xx|keepttl|ifd?(eq|ne) \\S+)(?i: get)?$"
              + "| (EX|PX|EXAT|PXAT|GET)$");

  private StoredOptions() {}

  /**
   * @param before the words before the value, from the verb on
   * @param value the words that form the value
   */
  static Set<Ambiguity> find(List<String> before, List<String> value) {
    Set<Ambiguity> doubts = EnumSet.noneOf(Ambiguity.class);
    value.forEach(word -> addIfOption(word, doubts));
    if (value.size() == 1) { // such as a flag that is stored on purpose
      doubts.remove(Ambiguity.OPTION);
      return doubts;
    }
    if (before.size() > 1) { // PUT --ttl 10 k v
      addIfOption(before.get(1), doubts);
    }
    Matcher redis =
        REDIS_OPTION.matcher(
            String.join(" ", value.subList(Math.max(0, value.size() - 4), value.size())));
    if (redis.find()) {
      doubts.add(doubtOf(redis.group().strip().split("[ =]", 2)[0]));
    }
    return doubts;
  }

  private static void addIfOption(String word, Set<Ambiguity> doubts) {
    Matcher option = OPTION.matcher(word);
    if (option.matches()) {
      doubts.add(doubtOf(option.group(1)));
    }
  }

  private static Ambiguity doubtOf(String option) {
    return switch (option.toLowerCase(Locale.ROOT)) {
      case "ttl", "ex", "px", "exat", "pxat", "expire", "expires", "expiry" -> Ambiguity.TTL_OPTION;
      case "lease" -> Ambiguity.LEASE_OPTION;
      case "absent",
          "if-absent",
          "if-not-exists",
          "nx",
          "xx",
          "cas",
          "ifeq",
          "ifne",
          "ifdeq",
          "ifdne" ->
          Ambiguity.CONDITION_OPTION;
      default -> Ambiguity.OPTION;
    };
  }
}
