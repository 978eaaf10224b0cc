package io.apexkv.sim.mutants;

import java.util.ArrayList;
import java.util.List;

/**
 * Disjoint ranges of seeds. A mutant is hunted over each range separately, so that one lucky seed
 * does not decide.
 *
 * @param count how many, at least 1
 * @param seeds of each, at least 1: where a hunt gives up
 * @param preferred seeds that a range tries first, if it contains them
 */
public record Ranges(int count, int seeds, List<Long> preferred) {

  private static final int APART = 1000;

  /** Ranges that run their seeds in ascending order. */
  public Ranges(int count, int seeds) {
    this(count, seeds, List.of());
  }

  public Ranges {
    preferred = preferred.stream().distinct().toList();
    if (count < 1 || seeds < 1) {
      throw new IllegalArgumentException(
          "found " + count + " ranges of " + seeds + " seeds, expected 1 or more of each");
    }
  }

  /** The first seed of a range, from 0: 1, 1001, 2001, or farther apart if they are longer. */
  public long first(int range) {
    return 1 + (long) range * Math.max(APART, seeds);
  }

  /** Consecutive seeds; none if the last is below the first. */
  record Span(long first, long last) {}

  /** The order in which a range runs: its preferred seeds, then the gaps between them. */
  List<Span> spans(int range) {
    List<Long> within =
        preferred.stream().filter(seed -> seed >= first(range) && seed <= last(range)).toList();
    List<Span> spans = new ArrayList<>();
    within.forEach(seed -> spans.add(new Span(seed, seed)));
    long from = first(range);
    for (long seed : within.stream().sorted().toList()) {
      spans.add(new Span(from, seed - 1));
      from = seed + 1;
    }
    spans.add(new Span(from, last(range)));
    return spans;
  }

  /** The last seed of a range. */
  public long last(int range) {
    return first(range) + seeds - 1;
  }
}
