package io.apexkv.server.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class FairShareTrackerTest {
  private static final RemoteCaller GREEDY =
      new RemoteCaller(InetAddress.getLoopbackAddress(), "CN=greedy");
  private static final RemoteCaller MODEST =
      new RemoteCaller(InetAddress.getLoopbackAddress(), "CN=modest");

  private final FairShareTracker<String> shares = new FairShareTracker<>();

  @Test
  void theLargestShareGivesWayUntilBothAreEven() {
    List.of("a", "b", "c", "d", "e").forEach(holder -> shares.add(GREEDY, holder, 1));
    assertNull(shares.victimFor(GREEDY, 1));
    for (String expected : List.of("e", "d")) {
      assertEquals(expected, shares.victimFor(MODEST, 1));
      shares.add(MODEST, expected, 1);
    }
    assertNull(shares.victimFor(MODEST, 1));
    assertNull(shares.victimFor(GREEDY, 1));
    assertEquals(5, shares.size());
  }

  @Test
  void aHolderOfManyPlacesCountsAsMany() {
    shares.add(GREEDY, "a", 10);
    assertNull(shares.victimFor(MODEST, 1), "nobody loses its last one");
    shares.add(GREEDY, "b", 10);
    assertEquals("b", shares.victimFor(MODEST, 10));
    assertNull(shares.victimFor(MODEST, 11));
  }

  @Test
  void amongEqualSharesTheOldestGoes() {
    shares.add(MODEST, "a", 1);
    shares.add(GREEDY, "b", 1);
    assertEquals("a", shares.oldestOfLargest());
    shares.add(GREEDY, "c", 1);
    assertEquals("b", shares.oldestOfLargest());
    List.of("a", "b", "c").forEach(shares::remove);
    assertNull(shares.oldestOfLargest());
    assertEquals(0, shares.slotsOf(GREEDY));
  }
}
