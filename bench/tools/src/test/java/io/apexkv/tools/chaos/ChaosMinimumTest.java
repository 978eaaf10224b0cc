package io.apexkv.tools.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ChaosMinimumTest {

  @Test
  void aMinuteAsksForTwelveLeaderKillsFourPausesAndTwentyThousandOperations() {
    assertEquals(new ChaosMinimum(12, 4, 20_000, 100), ChaosMinimum.of(60, 100));
  }

  @Test
  void theyGrowWithTheTimeAndAreNeverNothing() {
    assertEquals(new ChaosMinimum(120, 40, 200_000, 250), ChaosMinimum.of(600, 250));
    assertEquals(new ChaosMinimum(3, 1, 5_000, 100), ChaosMinimum.of(15, 100));
    assertEquals(new ChaosMinimum(2, 1, 3_333, 100), ChaosMinimum.of(10, 100));
  }
}
