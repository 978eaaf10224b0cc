package io.apexkv.kernel.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class FetchRefusalsTest {
  private static final long SECOND = 1_000_000_000L;

  private final FetchRefusals refusals = new FetchRefusals();

  @Test
  void thePauseGrowsWithTheOutageUpToHalfAMinute() {
    fail(0, 1, 7);
    assertEquals(0, pauseSeconds(0));
    fail(8 * SECOND, 1, 7);
    assertEquals(2, pauseSeconds(8));
    fail(1000 * SECOND, 1, 7);
    assertEquals(30, pauseSeconds(1000));
  }

  @Test
  void aLongAttemptIsFollowedByAsLongAPause() {
    fail(0, 1, 7);
    refusals.refuseTable(1000 * SECOND, 100 * SECOND, new FetchRefusals.Snapshot(1, 7, 1));
    assertEquals(100, pauseSeconds(1000));
  }

  @Test
  void otherSnapshotsAndGroupsDoNotWait() {
    fail(0, 1, 7);
    fail(0, 2, 7);
    fail(8 * SECOND, 1, 7);
    assertFalse(refusals.allows(8 * SECOND, 1, 7));
    assertTrue(refusals.allows(8 * SECOND, 1, 8));
    assertTrue(refusals.allows(8 * SECOND, 2, 7));
  }

  private void fail(long nowNanos, long group, long index) {
    refusals.refuseTable(nowNanos, SECOND, new FetchRefusals.Snapshot(group, index, 1));
  }

  private long pauseSeconds(long from) {
    long seconds = 0;
    while (!refusals.allows((from + seconds) * SECOND, 1, 7)) {
      seconds++;
    }
    return seconds;
  }
}
