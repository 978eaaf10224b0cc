package io.apexkv.kernel.store.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class SnapshotRetentionTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long MEGABYTE = 1_000_000;

  private final SnapshotRetention keep = new SnapshotRetention(5 * SECOND);

  /** For how many seconds, of at most 1,000, a snapshot of 100 MB stays. */
  private int keptSeconds(long bytesInSecond, boolean otherWaits) {
    for (int second = 0; second < 1000; second++) {
      if (otherWaits) {
        keep.isTooOld(second * SECOND, 7);
      }
      if (!keep.fetches(second * SECOND, 7, bytesInSecond, 100 * MEGABYTE)) {
        return second;
      }
    }
    return 1000;
  }

  @Test
  void anyPaceWillDoWhileNobodyWaits() {
    assertEquals(1000, keptSeconds(1, false));
  }

  @Test
  void aCrawlingClientGivesWay() {
    assertEquals(6, keptSeconds(1, true));
  }

  @Test
  void aQuickClientMayFetchItTwice() {
    assertEquals(20, keptSeconds(10 * MEGABYTE, true));
  }
}
