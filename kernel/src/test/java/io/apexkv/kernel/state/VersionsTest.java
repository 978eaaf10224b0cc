package io.apexkv.kernel.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Where a jump leads, with right and with wrong clocks. */
final class VersionsTest {
  private static final long TODAY = 1_800_000_000_000L;
  private static final long YEAR = 365 * 86_400_000L;
  private static final long MANY = 1_000_000_000L;

  /** The first version of a cluster that is restored from a backup with this highest version. */
  private static long restored(long saved, long wallMillis) {
    Versions versions = new Versions();
    versions.loaded(saved);
    versions.jump(2, wallMillis);
    assertTrue(versions.offset() >= saved, "earlier numbers are at most the offset");
    return versions.at(3);
  }

  @Test
  void aLaterRestoreIsAboveAMillionWritesInEachSecondBetween() {
    assertTrue(restored(50, TODAY + 1_000) > restored(50, TODAY) + 1_000_000);
  }

  @Test
  void theJumpsOfRestoresOfRestoresDoNotAddUp() {
    assertEquals(restored(50, TODAY + 9), restored(restored(50, TODAY), TODAY + 9));
  }

  @Test
  void withAnyClockVersionsSkipManyAndStayExactInADouble() {
    long[] clocks = {Long.MIN_VALUE, 0, TODAY - YEAR, TODAY + 500 * YEAR, Long.MAX_VALUE};
    long saved = restored(50, TODAY);
    for (long wallMillis : clocks) {
      long next = restored(saved, wallMillis);
      assertTrue(next > saved + MANY && next < 1L << 53, () -> wallMillis + " gives " + next);
    }
  }

  @Test
  void twoRestoresDifferAlsoIfAnEarlierJumpHadAClockThatWasAhead() {
    long saved = restored(50, TODAY + YEAR);
    assertTrue(restored(saved, TODAY + 1_000) > restored(saved, TODAY) + 1_000_000);
  }
}
