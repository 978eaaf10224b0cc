package io.apexkv.kernel.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class CongestionTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  private final Congestion link = new Congestion();
  private long now = SECOND;

  /** For ten seconds, so many bytes end each period. Returns the number of reports. */
  private int receive(int bytes, long incompleteNanos, long periodNanos) {
    int reports = 0;
    for (long end = now + 10 * SECOND; now < end; ) {
      now += periodNanos;
      reports += link.received(now, bytes, incompleteNanos, SECOND) ? 1 : 0;
    }
    return reports;
  }

  @Test
  void aBusyLinkIsReportedEightTimesInAnElectionTimeout() {
    assertEquals(80, receive(1460, 25 * MILLI, 25 * MILLI));
  }

  @Test
  void aFastLinkThatSplitsLargeFramesIsNotCongested() {
    assertEquals(0, receive(1 << 16, 4 * MILLI, 10 * MILLI));
  }

  @Test
  void aSaturatedFastLinkIsNotCongested() {
    assertEquals(0, receive(1 << 20, 10 * MILLI, 10 * MILLI));
  }

  @Test
  void aTrickleIsNoCongestionEvenInBursts() {
    assertEquals(0, receive(100, 10 * MILLI, 10 * MILLI));
    assertEquals(0, receive(8000, 900 * MILLI, 900 * MILLI));
  }

  @Test
  void aTimeoutCountsFromTheLastCongestionWithinItsWait() {
    link.congestedNanos = 5 * SECOND;
    assertEquals(6 * SECOND, link.postpone(SECOND, SECOND, false, true));
    assertEquals(Congestion.NEVER, link.postpone(5 * SECOND, SECOND, false, true));
  }

  @Test
  void endlessCongestionPostponesAWaitForAMinute() {
    link.congestedNanos = 500 * SECOND;
    assertEquals(61 * SECOND, link.postpone(SECOND, SECOND, false, true));
  }

  @Test
  void aPingThatLeftAfterTheTimeoutEndsTheWaitOnceThePeerHadTimeToAnswer() {
    link.congestedNanos = 9 * SECOND;
    link.echoed(9 * SECOND, 2 * SECOND, SECOND);
    link.echoed(9 * SECOND + MILLI, 3 * SECOND, SECOND);
    assertEquals(10 * SECOND, link.postpone(SECOND, SECOND, false, true));
    link.echoed(10 * SECOND, 4 * SECOND, SECOND);
    assertEquals(Congestion.NEVER, link.postpone(SECOND, SECOND, false, true));
    assertEquals(10 * SECOND, link.postpone(SECOND + 1, SECOND, false, true), "a later wait");
    assertEquals(10 * SECOND, link.postpone(SECOND, SECOND, false, false), "a client's request");
  }

  @Test
  void aTunnelsTokenIsNoTime() {
    link.congestedNanos = 9 * SECOND;
    link.echoed(9 * SECOND, Long.MAX_VALUE, SECOND);
    link.echoed(10 * SECOND, Long.MAX_VALUE, SECOND);
    assertEquals(10 * SECOND, link.postpone(SECOND, SECOND, false, true));
  }

  @Test
  void aRelaysOtherLinkPostponesOnlyTheWaitsForServersBehindIt() {
    link.relayedNanos = 5 * SECOND;
    assertEquals(6 * SECOND, link.postpone(SECOND, SECOND, true, true));
    assertEquals(Congestion.NEVER, link.postpone(SECOND, SECOND, false, true));
  }
}
