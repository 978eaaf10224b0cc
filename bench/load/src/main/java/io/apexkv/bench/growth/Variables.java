package io.apexkv.bench.growth;

import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Expands the text of a {@link Script}. {@code <100|TEXT>} repeats a text, with spaces between. The
 * numbers in keys have ten digits, so that keys sort by number.
 *
 * @param size {@code $n}, which is {@code $N} as a key's number; {@code $n/5} is a fifth
 * @param keys {@code $k}, the keys of the store
 * @param others the values of all letters that {@link #value} does not know
 */
record Variables(int size, int keys, Map<String, String> others) {

  private static final Pattern VARIABLE = Pattern.compile("\\$([A-Za-z])(?:/(\\d+))?");
  private static final Pattern REPEAT = Pattern.compile("<([^|<>]+)\\|([^>]+)>");
  private static final String VALUE = "v".repeat(256);
  private static final long FIRST = 1_000_000_000;
  private static final long PRIME = 7919;
  private static final int PAGE_KEYS = 100;

  int count(String text) {
    return Integer.parseInt(expand(text, 0));
  }

  String expand(String text, int request) {
    int random = ThreadLocalRandom.current().nextInt(keys);
    Matcher repeat = REPEAT.matcher(text);
    if (!repeat.find()) {
      return replace(text, request, random);
    }
    int times = count(repeat.group(1));
    return IntStream.range(0, times)
        .mapToObj(i -> replace(repeat.group(2), (long) request * times + i, random + i * PRIME))
        .collect(
            Collectors.joining(
                " ",
                expand(text.substring(0, repeat.start()), request),
                expand(text.substring(repeat.end()), request)));
  }

  private String replace(String text, long index, long random) {
    StringBuilder out = new StringBuilder();
    int end = 0;
    for (Matcher found = VARIABLE.matcher(text); found.find(); end = found.end()) {
      out.append(text, end, found.start()).append(value(found, index, random));
    }
    return out.append(text, end, text.length()).toString();
  }

  private Object value(MatchResult variable, long index, long random) {
    int divisor = variable.group(2) == null ? 1 : Integer.parseInt(variable.group(2));
    long randomKey = FIRST + 1 + random % (keys - PAGE_KEYS - 1); // key 0 is the bystander's
    return switch (variable.group(1)) {
      case "n" -> Math.ceilDiv(size, divisor);
      case "N" -> FIRST + Math.ceilDiv(size, divisor);
      case "k" -> keys / divisor;
      case "i" -> FIRST + index; // counts the requests and repetitions of a step
      case "x" -> Long.toHexString(FIRST + index);
      case "s" -> FIRST + index * PRIME % keys; // all keys, shuffled
      case "r" -> randomKey; // distinct within a repetition
      case "R" -> randomKey + PAGE_KEYS;
      case "u" -> System.nanoTime(); // unique
      case "t" -> Instant.now().getEpochSecond() + 3600;
      case "v" -> VALUE;
      case "w" -> randomKey + VALUE.substring(10); // values that differ
      case "b" -> "b".repeat(size);
      default -> Objects.requireNonNull(others.get(variable.group(1)), variable.group());
    };
  }
}
