package io.apexkv.sim.feature.scans;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.feature.scans.ScanPages.Question;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Draws the writes and the questions of a {@link ScanClient}. Its keys are in one group. They grow
 * in number until most of the possible ones exist, then shrink, and so on. Keys and values have one
 * character for each byte.
 */
final class ScanKeys {

  /** All keys begin so, and no key of another client does. */
  static final String PREFIX = "s{0}";

  /** Every write sets this key to its number. */
  static final String COUNTER = PREFIX + "#";

  /** Beginnings of keys: one is a prefix of another, one is long, and one ends with 0xFF. */
  private static final String[] STEMS = {"a", "a\0", "b".repeat(64), "c\u00ff", "\u00ff\u00ff"};

  private static final int MOST_CHANGES = 32;

  private final Prng prng;
  private final int possibleKeys;
  private final NavigableSet<String> present = new TreeSet<>();
  private boolean isGrowing = true;
  private int writes;

  ScanKeys(Prng prng, int possibleKeys) {
    this.prng = prng;
    this.possibleKeys = possibleKeys;
  }

  /** How many keys exist after the last write, without the counter. */
  int size() {
    return present.size();
  }

  /** How many writes were drawn. */
  int writes() {
    return writes;
  }

  /** The possible key with a number from 0. */
  static String key(int number) {
    return PREFIX + STEMS[number % STEMS.length] + number / STEMS.length;
  }

  /** The next write: new values by key, and null for keys that it deletes. */
  Map<String, @Nullable String> nextWrite() {
    isGrowing = size() < (isGrowing ? possibleKeys * 3 / 4 : possibleKeys / 5);
    Map<String, @Nullable String> changes = new TreeMap<>();
    changes.put(COUNTER, Integer.toString(++writes));
    int first = below(possibleKeys);
    for (int left = below(Math.min(MOST_CHANGES, possibleKeys / 4)); left >= 0; left--) {
      String key = key((first + left * 7) % possibleKeys);
      if (prng.chance(isGrowing ? 15 : 1, 16)) {
        changes.put(key, writes + ".".repeat(below(20)));
        present.add(key);
      } else {
        changes.put(key, null);
        present.remove(key);
      }
    }
    return changes;
  }

  /** A question by prefix, by range or by both, which no key of another client answers. */
  Question nextQuestion() {
    boolean hasPrefix = prng.chance(2, 3);
    String prefix = hasPrefix ? (prng.chance(1, 2) ? PREFIX : bound()) : "";
    String from = prng.chance(1, 2) ? bound() : hasPrefix ? "" : PREFIX;
    String to = prng.chance(1, 3) ? bound() : hasPrefix ? "" : "s{1";
    int limit = prng.chance(1, 2) ? 1 + below(8) : Integer.MAX_VALUE;
    return new Question(prefix, from, to, prng.chance(1, 2), prng.chance(2, 3), limit);
  }

  /** A possible key, or a beginning of one. */
  private String bound() {
    String key = key(below(possibleKeys));
    return key.substring(0, Math.max(PREFIX.length(), key.length() - below(4)));
  }

  private int below(int bound) {
    return (int) prng.below(bound);
  }
}
