package io.apexkv.kernel.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.apexkv.kernel.quorum.storage.Stamp;
import org.junit.jupiter.api.Test;

class StampClockTest {
  private static final long NOW = 1_800_000_000_000L;

  private long wallMillis = NOW;
  private final StampClock clock = new StampClock(7, () -> wallMillis);

  @Test
  void timesGrowThoughTheWallClockStandsOrGoesBack() {
    long first = nextAt(NOW);
    assertEquals(NOW, Stamp.millis(first));
    assertEquals(first + 1, nextAt(NOW));
    assertEquals(first + 2, nextAt(NOW - 59_000));
  }

  @Test
  void itAdoptsWhatItSeesUnlessThatIsMoreThanAMinuteAhead() {
    clock.see(Stamp.time(NOW + 60_001));
    assertEquals(NOW, Stamp.millis(nextAt(NOW)));
    clock.see(Stamp.time(NOW + 60_000));
    assertEquals(Stamp.time(NOW + 60_000) + 1, nextAt(NOW));
  }

  @Test
  void aTimeThatIsGivenAgainHasAnotherOrigin() {
    long time = nextAt(NOW);
    int origin = clock.origin(false);
    assertEquals(NOW - 61_000, Stamp.millis(nextAt(NOW - 61_000)));
    assertEquals(time, nextAt(NOW));
    assertNotEquals(origin, clock.origin(false));

    StampClock afterBoot = new StampClock(7, () -> wallMillis);
    afterBoot.booted(1);
    assertEquals(time, afterBoot.next());
    assertNotEquals(origin, afterBoot.origin(false));
    assertNotEquals(clock.origin(false), afterBoot.origin(false));
  }

  private long nextAt(long millis) {
    wallMillis = millis;
    return clock.next();
  }
}
