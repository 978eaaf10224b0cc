package io.apexkv.tools.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class ScheduleTest {

  @Property(tries = 300)
  void anyScheduleReachesTheFloorsWithoutItsExtras(
      @ForAll long seed, @ForAll @IntRange(min = 10, max = 900) int seconds) {
    ChaosMinimum floors = ChaosMinimum.of(seconds, 100);
    int leaderKills = 0;
    int pauses = 0;
    for (PlannedFault fault : Schedule.of(seed, seconds)) {
      if (fault.kind().isNeeded()) {
        leaderKills += leaderKills(fault.kind());
        pauses += fault.kind().isPause() ? 1 : 0;
      }
    }
    assertTrue(leaderKills >= floors.leaderKills(), leaderKills + " of " + floors);
    assertTrue(pauses >= floors.pauses(), pauses + " of " + floors);
  }

  @Property(tries = 300)
  void faultsFollowEachOtherInTimeAndLeaveTheEndFree(
      @ForAll long seed, @ForAll @IntRange(min = 10, max = 900) int seconds) {
    long before = 0;
    for (PlannedFault fault : Schedule.of(seed, seconds)) {
      assertTrue(fault.atMillis() > before, fault::toString);
      before = fault.atMillis();
      assertTrue(fault.atMillis() + Schedule.SLOT_MILLIS <= 1_000L * seconds, fault::toString);
      if (fault.kind().isPause()) {
        assertTrue(fault.holdMillis() >= ChaosMinimum.LEAST_PAUSE_MILLIS, fault::toString);
      }
    }
  }

  @Test
  void aMinuteHasHalfAsMuchAgainAsItsFloors() {
    List<PlannedFault> minute = Schedule.of(42, 60);
    int leaderKills = minute.stream().mapToInt(fault -> leaderKills(fault.kind())).sum();
    int pauses = minute.stream().mapToInt(fault -> fault.kind().isPause() ? 1 : 0).sum();
    assertTrue(leaderKills >= 18, "leader kills: " + leaderKills);
    assertTrue(pauses >= 5, "pauses: " + pauses);
  }

  @Test
  void everyKindComesInAMinute() {
    Set<ChaosFault> kinds = new HashSet<>();
    Schedule.of(7, 60).forEach(fault -> kinds.add(fault.kind()));
    assertEquals(Set.of(ChaosFault.values()), kinds);
  }

  @Test
  void theSeedDecides() {
    assertEquals(Schedule.of(1, 60), Schedule.of(1, 60));
    assertNotEquals(Schedule.of(1, 60), Schedule.of(2, 60));
  }

  private static int leaderKills(ChaosFault kind) {
    return switch (kind) {
      case KILL_LEADER, KILL_ALL -> 1;
      case KILL_TWO_LEADERS -> 2;
      default -> 0;
    };
  }
}
