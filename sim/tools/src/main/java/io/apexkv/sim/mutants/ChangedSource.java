package io.apexkv.sim.mutants;

import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Java file with changed code.
 *
 * @param path relative to the checkout
 * @param className the binary name of its top-level class
 * @param text its current lines
 * @param changed the numbers of the changed lines, from 1. A deletion counts for the line above it
 */
public record ChangedSource(
    String path, String className, List<String> text, Set<Integer> changed) {

  private static final Pattern CONSTANT = Pattern.compile("static final .*?(\\w+) =");

  /**
   * The executable lines that stand for the change. The compiler numbers only some lines of a
   * statement, and none of a signature or a constant.
   */
  Set<Integer> affected(NavigableSet<Integer> executable) {
    Set<Integer> affected = new TreeSet<>();
    for (int line : changed) {
      Matcher constant = CONSTANT.matcher(text.get(line - 1));
      if (constant.find()) {
        Pattern use = Pattern.compile("\\b" + constant.group(1) + "\\b");
        for (int other = 1; other <= text.size(); other++) {
          if (other != line && use.matcher(text.get(other - 1)).find()) {
            addNearest(other, executable, affected);
          }
        }
      } else {
        addNearest(text.get(line - 1).isBlank() ? line + 1 : line, executable, affected);
      }
    }
    return affected;
  }

  /** Adds the nearest executable line of the same paragraph, if any; preferably an earlier one. */
  private void addNearest(int line, NavigableSet<Integer> executable, Set<Integer> affected) {
    Integer above = executable.floor(line);
    Integer below = executable.ceiling(line);
    if (above != null && isOneParagraph(above, line)) {
      affected.add(above);
    } else if (below != null && isOneParagraph(line, below)) {
      affected.add(below);
    }
  }

  private boolean isOneParagraph(int first, int last) {
    return last <= text.size() && text.subList(first - 1, last).stream().noneMatch(String::isBlank);
  }
}
