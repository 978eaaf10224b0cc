package io.apexkv.etcd.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class IdleThrottleTest {
  private long activity;
  private IdleThrottle throttle = new IdleThrottle(() -> activity);

  @Test
  void anIdleNodeIsPolledRarelyAndAtOnceAfterAnyActivity() {
    assertEquals("xxxxx....x.........x...", turns(23));
    activity++;
    assertEquals("xxxxxx....x", turns(11));
  }

  @Test
  void aShorterPeriodBoundsThePause() {
    throttle = new IdleThrottle(() -> activity, 3);
    assertEquals("xxxxxx..x..x", turns(12));
  }

  private String turns(int count) {
    StringBuilder polls = new StringBuilder();
    for (int i = 0; i < count; i++) {
      polls.append(throttle.isDue() ? 'x' : '.');
    }
    return polls.toString();
  }
}
