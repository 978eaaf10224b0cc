package io.apexkv.kernel.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import org.junit.jupiter.api.Test;

class StampClockTest {
  private static final long NOW = 1_800_000_000_000L;

  private final StampClock clock = new StampClock(7);

  @Test
  void timesGrowThoughTheWallClockStandsOrGoesBack() {
    long first = clock.next(NOW);
    assertEquals(NOW, Stamp.millis(first));
    assertEquals(first + 1, clock.next(NOW));
    assertEquals(first + 2, clock.next(NOW - 59_000));
  }

  @Test
  void itAdoptsWhatItSeesUnlessThatIsMoreThanAMinuteAhead() {
    clock.see(Stamp.time(NOW + 60_001), NOW);
    assertEquals(NOW, Stamp.millis(clock.next(NOW)));
    clock.see(Stamp.time(NOW + 60_000), NOW);
    assertEquals(Stamp.time(NOW + 60_000) + 1, clock.next(NOW));
  }

  @Test
  void aTimeThatIsGivenAgainHasAnotherOrigin() {
    long time = clock.next(NOW);
    int origin = clock.origin(false);
    assertEquals(NOW - 61_000, Stamp.millis(clock.next(NOW - 61_000)));
    assertEquals(time, clock.next(NOW));
    assertNotEquals(origin, clock.origin(false));

    StampClock afterBoot = new StampClock(7);
    afterBoot.booted(1);
    assertEquals(time, afterBoot.next(NOW));
    assertNotEquals(origin, afterBoot.origin(false));
    assertNotEquals(clock.origin(false), afterBoot.origin(false));
  }
}
