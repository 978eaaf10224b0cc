package io.apexkv.kernel.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.store.Slabs;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A session's commands are applied at most once, and tables that saw the same log are equal. */
final class SessionTableTest {

  private static final int OK = 0x10;
  private static final int NOT_FOUND = 0x12;

  /** The result of each command is its number times this: all eight bytes are in use. */
  private static final long RESULTS = -0x0123_4567_89AB_CDEFL;

  /** So a session is safe for 10 ms before its first command and for 120 ms after each. */
  private static final long TTL = 1_200;

  private final List<String> departures = new ArrayList<>();
  private final HeapMemory memory = new HeapMemory(64);
  private final SessionTable table =
      new SessionTable(
          new Slabs(memory),
          (id, evicted) -> departures.add(id + (evicted ? " evicted" : " expired")));

  private void open(long id, int window) {
    assertTrue(table.open(id, window, TTL, 10));
  }

  private int apply(long session, long number, long lowest, long time, int answer) {
    table.expire(time);
    int admission = table.admit(session, number, lowest);
    if (admission == SessionTable.NEW) {
      table.remember(session, number, answer, RESULTS * number);
    }
    return admission;
  }

  @Test
  void aRepeatedNumberGetsItsOldAnswer() {
    open(7, 4);
    assertEquals(SessionTable.NEW, apply(7, 1, 1, 1, NOT_FOUND));
    assertEquals(NOT_FOUND, apply(7, 1, 1, 2, OK));
    assertEquals(NOT_FOUND, table.answered(7, 1));
    assertEquals(RESULTS, table.result(7, 1));
    assertEquals(SessionTable.NEW, table.answered(7, 2));
  }

  @Test
  void numbersMayComeInAnyOrderInsideTheWindow() {
    open(7, 4);
    assertEquals(SessionTable.NEW, apply(7, 4, 1, 1, OK));
    assertEquals(SessionTable.NEW, apply(7, 2, 1, 1, OK));
    assertEquals(OK, apply(7, 4, 1, 1, OK));
    assertEquals(SessionTable.BEYOND_WINDOW, apply(7, 5, 1, 1, OK));
    assertEquals(SessionTable.NEW, apply(7, 5, 2, 1, OK));
  }

  /** The sessions of old clients are kept alive in this way. */
  @Test
  void aNumberBeyondTheWindowRenewsTheSessionAndTakesNoPlaceInIt() {
    open(7, 4);
    assertEquals(SessionTable.BEYOND_WINDOW, apply(7, Long.MAX_VALUE, 1, TTL - 1, OK));
    assertEquals(SessionTable.NEW, apply(7, 1, 1, 2 * TTL - 2, OK));
  }

  @Test
  void whatTheClientDeclaredAnsweredIsNeverAppliedAgain() {
    open(7, 4);
    assertEquals(SessionTable.NEW, apply(7, 1, 1, 1, OK));
    assertEquals(SessionTable.NEW, apply(7, 3, 3, 1, OK));
    assertEquals(SessionTable.FORGOTTEN, apply(7, 1, 1, 1, OK));
    assertEquals(SessionTable.FORGOTTEN, apply(7, 2, 1, 1, OK), "abandoned, never applied");
  }

  @Test
  void aPlaceIsCleanWhenTheWindowComesRoundToIt() {
    open(7, 8);
    assertEquals(SessionTable.NEW, apply(7, 1, 1, 1, OK));
    assertEquals(SessionTable.NEW, apply(7, 9, 9, 1, OK), "9 shares the place of 1");
    assertEquals(SessionTable.NEW, apply(7, 1_000_000, 1_000_000, 1, OK));
    assertEquals(SessionTable.NEW, apply(7, 1_000_001, 1_000_000, 1, OK));
    assertEquals(OK, apply(7, 1_000_000, 1_000_000, 1, OK));
  }

  @Test
  void anUnusedSessionExpiresByLogTimeAndAUsedOneDoesNot() {
    open(7, 4);
    open(8, 4);
    apply(8, 1, 1, TTL, OK);
    table.expire(TTL);
    assertEquals(2, table.size(), "exactly the time to live is not yet over it");
    table.expire(TTL + 1);
    assertEquals(List.of("7 expired"), departures);
    assertEquals(SessionTable.EXPIRED, apply(7, 1, 1, TTL + 1, OK));
    assertEquals(OK, apply(8, 1, 1, TTL + 1, OK));
  }

  @Test
  void aFullTableReplacesTheSessionThatWasNeverUsedForLongest() {
    assertTrue(table.open(1, 4, TTL, 3));
    assertTrue(table.open(2, 4, TTL, 3));
    assertTrue(table.open(3, 4, TTL, 3));
    apply(1, 1, 1, 1, OK);
    table.expire(11);
    assertTrue(table.open(4, 4, TTL, 3));
    assertEquals(List.of("2 evicted"), departures, "1 is older, but has worked");
    assertTrue(table.open(5, 4, TTL, 3));
    assertFalse(table.open(6, 4, TTL, 3), "4 and 5 may still be about to be used");
    assertEquals(List.of("2 evicted", "3 evicted"), departures);
    assertEquals(OK, apply(1, 1, 1, 12, OK));
  }

  @Test
  void aSessionThatWorksIsReplacedOnlyAfterATenthOfItsTimeToLive() {
    assertTrue(table.open(1, 4, TTL, 1));
    apply(1, 1, 1, 100, OK);
    table.expire(220);
    assertFalse(table.hasPlace(1, TTL, 220));
    assertFalse(table.open(2, 4, TTL, 1));
    assertTrue(table.hasPlace(1, TTL, 221), "a leader asks about the time of an entry to come");
    table.expire(221);
    assertTrue(table.open(3, 4, TTL, 1));
    assertEquals(List.of("1 evicted"), departures);
  }

  @Test
  void whoOpensWithoutEndReplacesItsOwn() {
    for (int id = 1; id <= 5; id++) {
      assertTrue(table.open(id, 4, TTL, 10));
    }
    for (long time = 0; time < 10_000; time++) {
      table.expire(time);
      int worker = (int) (1 + time % 5);
      apply(worker, 1 + time, 1 + time, time, OK);
      for (int i = 0; i < 3; i++) {
        table.open(1_000 + 3 * time + i, 4, TTL, 10);
      }
    }
    assertEquals(10, table.size());
    for (int id = 1; id <= 5; id++) {
      assertFalse(departures.contains(id + " evicted"));
    }
    assertTrue(departures.size() > 1_000, "the others take turns");
  }

  @Test
  void aClosedSessionIsGone() {
    assertTrue(table.open(1, 4, TTL, 2));
    assertTrue(table.close(1));
    assertFalse(table.close(1));
    assertFalse(table.close(0), "no session has this id");
    assertEquals(SessionTable.EXPIRED, apply(1, 1, 1, 0, OK));
    assertEquals(List.of(), departures, "its client knows");
  }

  @Test
  void aSessionTakesMemoryForTheAnswersThatItHasOpenAndNotForItsWindow() {
    assertEquals(128, SessionTable.NEW_SESSION_BYTES);
    open(1, 1024);
    for (long number = 1; number < 1_000; number++) {
      assertEquals(0, table.growthBytes(1, number, Math.max(1, number - 7)));
      apply(1, number, Math.max(1, number - 7), 1, OK);
    }
    assertEquals(56 + 9 * 128, table.growthBytes(1, 1_100, 1_000), "101 answers");
    assertEquals(0, table.growthBytes(1, 3_000, 1_000), "it will be refused");
    assertEquals(0, table.growthBytes(2, 1_100, 1_000), "there is no such session");
  }

  @Test
  void closedSessionsGiveTheirMemoryBack() {
    int sessions = 0;
    while (memory.overflow() == 0) {
      assertTrue(table.open(++sessions, 1024, TTL, Integer.MAX_VALUE));
    }
    assertTrue(sessions > 20_000, sessions + " sessions in 4 MiB");
    for (int id = 1; id <= sessions; id++) {
      assertTrue(table.close(id));
    }
    assertTrue(memory.taken() <= 2, "all but a page is given back");
    assertEquals(0, memory.overflow());
  }

  @Test
  void aSessionThatGrowsKeepsItsAnswers() {
    open(7, 1024);
    open(8, 1024);
    for (int number = 3; number < 11; number++) {
      apply(7, number, 3, 1, number);
    }
    apply(7, 900, 3, 1, 1);
    for (int number = 3; number < 11; number++) {
      assertEquals(number, table.answered(7, number));
      assertEquals(RESULTS * number, table.result(7, number));
    }
    assertTrue(table.close(8));
    assertTrue(table.close(7));
  }

  @Test
  void theDigestTellsTablesApart() {
    SessionTable twin = new SessionTable(new Slabs(new HeapMemory(4)), (id, evicted) -> {});
    assertTrue(twin.open(7, 4, TTL, 10));
    open(7, 4);
    assertEquals(twin.digest(), table.digest());
    apply(7, 1, 1, 1, OK);
    assertNotEquals(twin.digest(), table.digest());
    twin.expire(1);
    twin.admit(7, 1, 1);
    twin.remember(7, 1, OK, RESULTS + 1);
    assertNotEquals(twin.digest(), table.digest(), "another result");
  }
}
