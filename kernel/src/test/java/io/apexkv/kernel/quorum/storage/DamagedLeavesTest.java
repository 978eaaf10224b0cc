package io.apexkv.kernel.quorum.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class DamagedLeavesTest {

  private static final int LEAF = 7;
  private static final long LOST = 1000;

  private final DamagedLeaves damaged = new DamagedLeaves();

  DamagedLeavesTest() {
    damaged.add(LEAF, 50);
    damaged.measured(LEAF, LOST);
  }

  @Test
  void remainingKeysAreTrustedUntilAnOldWriteArrives() {
    assertEquals(DamagedLeaves.ABSENT, damaged.untrustedUpTo(LEAF));
    damaged.restored(LEAF, 1);
    assertEquals(50, damaged.untrustedUpTo(LEAF));
    damaged.restored(LEAF, LOST - 1);
    assertTrue(damaged.isEmpty());
  }

  @Test
  void aSkippedWriteMustBeRestoredToo() {
    damaged.skipped(LEAF, 3);
    damaged.restored(LEAF, LOST);
    assertFalse(damaged.isEmpty());
    damaged.restored(LEAF, 3);
    assertTrue(damaged.isEmpty());
  }

  @Test
  void aSecondLossVoidsTheFenceAndTheRestoredWrites() {
    damaged.fence(4);
    assertFalse(damaged.isFenced(3));
    assertTrue(damaged.isFenced(4));
    damaged.restored(LEAF, 3);
    damaged.add(LEAF, 60);
    damaged.measured(LEAF, 3);
    damaged.restored(LEAF, LOST);
    assertFalse(damaged.isFenced(4));
  }
}
