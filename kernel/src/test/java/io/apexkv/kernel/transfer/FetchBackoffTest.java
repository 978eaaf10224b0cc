package io.apexkv.kernel.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class FetchBackoffTest {
  private static final long SECOND = 1_000_000_000L;

  private final FetchBackoff backoff = new FetchBackoff();

  @Test
  void thePauseGrowsWithTheOutageUpToHalfAMinute() {
    backoff.failed(0, 1, 7);
    assertEquals(0, pauseSeconds(0));
    backoff.failed(8 * SECOND, 1, 7);
    assertEquals(2, pauseSeconds(8));
    backoff.failed(1000 * SECOND, 1, 7);
    assertEquals(30, pauseSeconds(1000));
  }

  @Test
  void otherSnapshotsAndGroupsDoNotWait() {
    backoff.failed(0, 1, 7);
    backoff.failed(0, 2, 7);
    backoff.failed(8 * SECOND, 1, 7);
    assertFalse(backoff.allows(8 * SECOND, 1, 7));
    assertTrue(backoff.allows(8 * SECOND, 1, 8));
    assertTrue(backoff.allows(8 * SECOND, 2, 7));
  }

  private long pauseSeconds(long from) {
    long seconds = 0;
    while (!backoff.allows((from + seconds) * SECOND, 1, 7)) {
      seconds++;
    }
    return seconds;
  }
}
