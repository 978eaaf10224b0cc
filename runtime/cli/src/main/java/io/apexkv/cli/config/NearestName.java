package io.apexkv.cli.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;

/** Guesses what a misspelled name means. */
final class NearestName {

  private NearestName() {}

  /** The known name that needs the fewest edits; there must be one. */
  static String to(String given, Collection<String> known) {
    return known.stream()
        .min(Comparator.comparingInt(name -> edits(lower(given), lower(name))))
        .orElseThrow();
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  /** Insertions and deletions only, so that a part of a name is near the whole. */
  private static int edits(String source, String target) {
    int[][] common = new int[source.length() + 1][target.length() + 1];
    for (int i = 0; i < source.length(); i++) {
      for (int j = 0; j < target.length(); j++) {
        common[i + 1][j + 1] =
            source.charAt(i) == target.charAt(j)
                ? common[i][j] + 1
                : Math.max(common[i][j + 1], common[i + 1][j]);
      }
    }
    return source.length() + target.length() - 2 * common[source.length()][target.length()];
  }
}
