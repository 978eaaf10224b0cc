package io.apexkv.tools.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.tools.chaos.FailoverMeter.Failover;
import io.apexkv.tools.chaos.FailoverMeter.Silence;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailoverMeterTest {

  private final FailoverMeter meter = new FailoverMeter();

  @Test
  void aFailoverEndsWithTheFirstWriteAfterTheSilence() {
    writes(10, 20, 30);
    InjectedFault fault = fault(ChaosFault.KILL_LEADER, 35);
    writes(235, 240, 250);
    assertEquals(List.of(new Failover(fault, 200)), meter.failovers());
  }

  @Test
  void silencesAreTimesBetweenWritesAndEachIsToldOnce() {
    writes(10, 20, 130, 140, 400);
    assertEquals(List.of(new Silence(20, 110)), meter.silences(10, 140, 100));
    assertEquals(List.of(new Silence(140, 260)), meter.silences(140, 400, 100));
  }

  @Test
  void answersThatTheDeadHadSentAreNoSignOfLife() {
    InjectedFault fault = fault(ChaosFault.KILL_LEADER, 100);
    writes(101, 103, 290, 291);
    assertEquals(List.of(new Failover(fault, 190)), meter.failovers());
  }

  @Test
  void aSilenceAfterTheNextFaultIsNotCounted() {
    InjectedFault first = fault(ChaosFault.KILL_LEADER, 100);
    writes(300, 310);
    InjectedFault second = fault(ChaosFault.PAUSE_LEADER, 320);
    writes(900);
    assertEquals(List.of(new Failover(first, 200), new Failover(second, 580)), meter.failovers());
  }

  @Test
  void aFollowerHasNoFailoverAndEndsTheTimeOfTheOneBefore() {
    InjectedFault leader = fault(ChaosFault.KILL_LEADER, 100);
    writes(300);
    fault(ChaosFault.KILL_FOLLOWER, 400);
    writes(700);
    assertEquals(List.of(new Failover(leader, 200)), meter.failovers());
  }

  @Test
  void withoutAWriteAfterItThereIsNoFailoverYet() {
    writes(10);
    fault(ChaosFault.KILL_ALL, 20);
    assertEquals(List.of(), meter.failovers());
  }

  @Test
  void writesAreCountedFromTheFirstMomentUpToButNotIncludingTheSecond() {
    writes(10, 20, 20, 30);
    assertEquals(3, meter.writesBetween(10, 30));
    assertEquals(1, meter.writesBetween(30, 31));
    assertEquals(0, meter.writesBetween(31, 1_000));
    assertEquals(30, meter.lastWriteNanos());
  }

  @Test
  void aThreadThatComesLateWithItsTimeDoesNotBreakTheOrder() {
    writes(10, 30, 20, 40);
    assertEquals(2, meter.writesBetween(30, 40));
  }

  private void writes(long... nanos) {
    for (long at : nanos) {
      meter.acknowledgedAt(at);
    }
  }

  private InjectedFault fault(ChaosFault kind, long atNanos) {
    InjectedFault fault = new InjectedFault(kind, atNanos, 1, 1, true);
    meter.injected(fault);
    return fault;
  }
}
