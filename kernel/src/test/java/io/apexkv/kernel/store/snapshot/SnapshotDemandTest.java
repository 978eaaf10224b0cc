package io.apexkv.kernel.store.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.Limits;
import org.junit.jupiter.api.Test;

/** How much log a restart may have to replay. */
final class SnapshotDemandTest {

  private static long intervalMib(long dataMib, long budgetMib) {
    return SnapshotDemand.intervalBytes(Limits.DEFAULT, dataMib << 20, budgetMib << 20) >> 20;
  }

  @Test
  void theIntervalIsTwiceTheDataBetweenItsMinimumAndHalfTheBudget() {
    assertEquals(256, intervalMib(1, 8192));
    assertEquals(400, intervalMib(200, 8192));
    assertEquals(4096, intervalMib(3000, 8192));
    assertEquals(64, intervalMib(1, 128));
  }
}
