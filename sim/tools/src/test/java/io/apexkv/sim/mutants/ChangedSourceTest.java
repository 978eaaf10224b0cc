package io.apexkv.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ChangedSourceTest {
  private static final String TEXT =
      """
      static final int MAX = 3;
      int field;

      boolean fits(int a) {
        return a > 0
            && a < 7;
      }

      int max() {
        return MAX;
      }
      """;

  private static Set<Integer> affected(int line) {
    return new ChangedSource("", "", TEXT.lines().toList(), Set.of(line))
        .affected(new TreeSet<>(List.of(5, 10)));
  }

  @Test
  void aLineWithoutANumberCountsForItsStatementOrMethod() {
    assertEquals(Set.of(5), affected(6));
    assertEquals(Set.of(10), affected(9));
    assertEquals(Set.of(), affected(2));
  }

  @Test
  void aConstantCountsWhereItIsUsed() {
    assertEquals(Set.of(10), affected(1));
  }
}
