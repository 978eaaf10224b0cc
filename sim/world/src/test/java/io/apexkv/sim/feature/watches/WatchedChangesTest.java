package io.apexkv.sim.feature.watches;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apexkv.client.core.WatchEvent;
import io.apexkv.client.core.WatchEvent.Kind;
import io.apexkv.sim.world.AppliedChange;
import io.apexkv.sim.world.Violation;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The check of watches finds each kind of wrong event. */
class WatchedChangesTest {
  private final WatchedChanges oracle = new WatchedChanges(1);
  private final WatchedChanges.Reading reading = oracle.read("a", true, true);
  private final WatchEvent first = event(Kind.PUT, 5, "x", 0, "");
  private final WatchEvent second = event(Kind.PUT, 7, "y", 5, "x");

  private static WatchEvent event(Kind kind, long version, String value, long old, String was) {
    byte[] previous = old == 0 ? null : was.getBytes(UTF_8);
    return new WatchEvent(kind, 1, version, new byte[] {'a'}, value.getBytes(UTF_8), old, previous);
  }

  @BeforeEach
  void applyOnTwoNodes() {
    reading.began(new TreeMap<>(Map.of(1L, 0L)));
    for (int node = 1; node <= 2; node++) {
      oracle.applied(new AppliedChange(1, 5, "a", "x", false));
      oracle.applied(new AppliedChange(1, 7, "b", "other", false));
      oracle.applied(new AppliedChange(1, 7, "a", "y", false));
      oracle.applied(new AppliedChange(1, 8, "a", null, false));
    }
  }

  private void assertWrong(WatchEvent event) {
    assertThrows(Violation.class, () -> reading.saw(event));
  }

  @Test
  void onlyTheNextChangeIsRight() {
    assertWrong(second);
    reading.saw(first);
    assertWrong(first);
    assertWrong(event(Kind.PUT, 6, "y", 5, "x"));
    assertWrong(event(Kind.PUT, 7, "z", 5, "x"));
    assertWrong(event(Kind.PUT, 7, "y", 5, "z"));
    assertWrong(event(Kind.PUT, 7, "y", 0, ""));
    reading.saw(second);
    assertNotNull(reading.lack(oracle.lastVersions()));
    assertWrong(event(Kind.EXPIRED, 8, "", 7, "y"));
    reading.saw(event(Kind.DELETED, 8, "", 7, "y"));
    assertNull(reading.lack(oracle.lastVersions()));
    assertWrong(event(Kind.PUT, 9, "not applied", 0, ""));
  }

  @Test
  void aWatchFromNowBeginsNeitherBeforeItsCallNorBehindItsReturn() {
    WatchedChanges.Reading late = oracle.read("a", false, false);
    assertThrows(Violation.class, () -> late.began(new TreeMap<>(Map.of(1L, 7L))));
    late.began(new TreeMap<>(Map.of(1L, 9L)));
    oracle.applied(new AppliedChange(1, 9, "a", "z", false));
    assertNotNull(late.lack(oracle.lastVersions()));
  }

  @Test
  void aHistoryIsGoneOnlyForAReason() {
    KeptHistory history = new KeptHistory(1, 1, 1000, new TreeMap<>());
    history.applied(new AppliedChange(1, 5, "a", "x", false));
    history.gone(1, 4);
    assertThrows(Violation.class, () -> history.gone(1, 5));
    history.watched(1, 5);
    history.applied(new AppliedChange(1, 6, "a", "x", false));
    assertThrows(Violation.class, () -> history.gone(1, 5));
    history.applied(new AppliedChange(1, 7, "a", "x".repeat(1000), false));
    history.gone(1, 5);
    assertThrows(Violation.class, () -> history.gone(1, 8));
    history.loaded(1, 9);
    history.gone(1, 8);
  }
}
