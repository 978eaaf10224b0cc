package io.apexkv.sim.campaign;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SeedSetTest {

  @Test
  void itBehavesAsASetOfNumbersAlsoAtTheEndsOfLong() {
    Random random = new Random(1);
    for (int round = 0; round < 300; round++) {
      long lowest = List.of(Long.MIN_VALUE, -20L, Long.MAX_VALUE - 39).get(round % 3);
      List<SeedSet> sets = List.of(new SeedSet(), new SeedSet());
      List<TreeSet<Long>> models = List.of(new TreeSet<>(), new TreeSet<>());
      for (int i = 0; i < 12; i++) {
        int from = random.nextInt(40);
        long last = lowest + Math.min(39, from + random.nextInt(6));
        sets.get(i % 2).add(lowest + from, last);
        LongStream.rangeClosed(lowest + from, last).forEach(models.get(i % 2)::add);
      }
      assertSame(models.get(0), SeedSet.parse(sets.get(0).toString()));
      assertSame(models.get(1), sets.get(1));
      models.get(0).retainAll(models.get(1));
      assertSame(models.get(0), sets.get(0).intersection(sets.get(1)));
    }
  }

  private static void assertSame(TreeSet<Long> model, SeedSet set) {
    assertEquals(List.copyOf(model), set.stream().boxed().toList());
    assertEquals(model.size(), set.size());
  }

  @Test
  void seedsThatEndOutOfOrderBecomeOneRange() {
    SeedSet set = new SeedSet();
    LongStream.of(3, 1, 5, 9, 4, 2).forEach(seed -> set.add(seed, seed));
    assertEquals("1..5, 9", set.toString());
  }

  @Test
  void aQueueLeavesOutWhatIsDoneAndEndsAtTheLargestSeed() {
    SeedQueue queue = new SeedQueue(1, 9, SeedSet.parse("0..2, 5, 9..20"), () -> false);
    assertEquals(5, queue.left());
    assertEquals("3..4, 6", queue.take(3).toString());
    assertEquals("7..8", queue.take(3).toString());
    assertEquals("", queue.take(3).toString());
    SeedQueue last = new SeedQueue(Long.MAX_VALUE, Long.MAX_VALUE, new SeedSet(), () -> false);
    assertEquals(1, last.take(3).size());
  }
}
