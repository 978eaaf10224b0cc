package io.apexkv.client.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class IntervalTreeTest {
  private static final int ENDLESS = Integer.MAX_VALUE;

  private record Interval(int start, int end, long id) {}

  private int comparisons;
  private final IntervalTree<Integer, Interval> tree =
      new IntervalTree<>(
          (one, other) -> {
            comparisons++;
            return Integer.compare(one, other);
          });

  private Interval add(int start, int end, long id) {
    Interval interval = new Interval(start, end, id);
    tree.add(start, end == ENDLESS ? null : end, id, interval);
    return interval;
  }

  private List<Interval> at(int point) {
    List<Interval> found = new ArrayList<>();
    tree.forEachAt(point, found::add);
    return found;
  }

  @Test
  void findsWhatAListFinds() {
    Random random = new Random(1);
    List<Interval> all = new ArrayList<>();
    for (int id = 0; id < 5_000; id++) {
      if (random.nextInt(400) < all.size()) {
        Interval removed = all.remove(random.nextInt(all.size()));
        tree.remove(removed.start, removed.id);
      } else {
        int start = random.nextInt(100);
        all.add(add(start, random.nextInt(99) == 0 ? ENDLESS : start + random.nextInt(-1, 9), id));
      }
      int point = random.nextInt(110);
      assertEquals(
          all.stream()
              .filter(each -> each.start <= point && point < each.end)
              .sorted(Comparator.comparingInt(Interval::start).thenComparingLong(Interval::id))
              .toList(),
          at(point));
    }
  }

  /** The starts ascend, descend, or are scattered. */
  @ParameterizedTest
  @ValueSource(ints = {1, 30_010, 7_919})
  void aLookupSkipsTheWideIntervalsThatMissItsPoint(int stride) {
    int count = 30_011;
    for (int id = 0; id < count; id++) {
      int start = id * stride % count;
      add(start, count + start, id);
    }
    for (int point : new int[] {-1, 0, 2 * count - 2, 2 * count}) {
      comparisons = 0;
      assertEquals(point == 0 || point == 2 * count - 2 ? 1 : 0, at(point).size());
      assertTrue(comparisons <= 100, comparisons + " comparisons");
    }
  }
}
