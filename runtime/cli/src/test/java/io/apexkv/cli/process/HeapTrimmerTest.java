package io.apexkv.cli.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
  private long committed = 256;
  private long needed = 256;
  private int collections;

  private final HeapTrimmer trimmer =
      new HeapTrimmer(
          () -> committed,
          () -> {
            collections++;
            committed = needed;
          });

  @Test
  void garbageIsCollectedEachTimeItGrowsTheHeap() {
    trimmer.check();
    assertEquals(0, collections);
    for (int growth = 1; growth <= 2; growth++) {
      committed++;
      trimmer.check();
      trimmer.check();
      assertEquals(growth, collections);
    }
  }

  @Test
  void growthCountsFromTheSizeThatAnotherCollectionHasLeft() {
    committed = 100;
    trimmer.check();
    committed = 200;
    trimmer.check();
    assertEquals(1, collections);
  }

  @Test
  void liveObjectsCauseOneCollection() {
    committed = 600;
    needed = 900;
    trimmer.check();
    trimmer.check();
    assertEquals(1, collections);
  }
}
