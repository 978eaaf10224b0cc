package io.apexkv.kernel.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Timing;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.store.Slabs;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

/** Groups apply a stretch of the log side by side, and begin the next one together. */
final class ReplayOrderTest {

  private static final long FREE = Long.MAX_VALUE;
  private static final int CHUNKS = 16;
  private static final long NOW = 1_000_000_000;

  /** What a replica shows of itself. */
  private static final class Replica {
    long appliedIndex;
    long commitIndex;
    long lastIndex;
    boolean isStalled;

    GroupView view() {
      return (GroupView)
          Proxy.newProxyInstance(
              GroupView.class.getClassLoader(),
              new Class<?>[] {GroupView.class},
              (proxy, method, arguments) ->
                  switch (method.getName()) {
                    case "appliedIndex" -> appliedIndex;
                    case "commitIndex" -> commitIndex;
                    case "lastIndex" -> lastIndex;
                    case "isStalled" -> isStalled;
                    default -> throw new UnsupportedOperationException(method.getName());
                  });
    }
  }

  private final Replica one = new Replica();
  private final Replica two = new Replica();
  private final ReplayOrder order =
      new ReplayOrder(
          new Slabs(new HeapMemory(CHUNKS), CHUNKS, 4L * HeapMemory.CHUNK_BYTES), Timing.DEFAULT);

  {
    order.add(0, one.view());
    order.add(1, two.view());
  }

  /** A log of three stretches: up to 5 and 2, up to 6 and 2, up to 6 and 4. */
  private void recover() {
    order.entries(0, 5, 2 * HeapMemory.CHUNK_BYTES);
    order.entries(1, 2, 2 * HeapMemory.CHUNK_BYTES);
    order.entries(0, 6, HeapMemory.CHUNK_BYTES);
    order.entries(1, 4, HeapMemory.CHUNK_BYTES);
    order.recovered();
    one.lastIndex = 6;
    one.commitIndex = 6;
    two.lastIndex = 4;
    two.commitIndex = 4;
  }

  private void assertMayApplyTo(long ofOne, long ofTwo) {
    assertEquals(ofOne, order.lastIndex(0));
    assertEquals(ofTwo, order.lastIndex(1));
  }

  @Test
  void aLogThatIsMuchSmallerThanMemoryHasNoOrder() {
    order.entries(0, 5, 2 * HeapMemory.CHUNK_BYTES);
    order.entries(1, 2, 2 * HeapMemory.CHUNK_BYTES);
    order.recovered();
    assertMayApplyTo(FREE, FREE);
    assertFalse(order.goesOn(true, NOW));
  }

  /** As the local group does, whose first entry may stand anywhere in the log. */
  @Test
  void aGroupThatBeginsLateInTheLogHasItsPlaceInTheOrder() {
    order.entries(0, 5, 4 * HeapMemory.CHUNK_BYTES);
    order.entries(1, 2, HeapMemory.CHUNK_BYTES);
    order.add(2, new Replica().view());
    order.begins(2, 1);
    order.entries(2, 3, HeapMemory.CHUNK_BYTES);
    order.recovered();
    assertEquals(0, order.lastIndex(2));
  }

  @Test
  void aStretchBeginsWhenAllHaveFinishedTheOneBefore() {
    recover();
    assertMayApplyTo(5, 2);
    one.appliedIndex = 5;
    assertFalse(order.goesOn(false, NOW));
    two.appliedIndex = 2;
    assertTrue(order.goesOn(false, NOW));
    assertMayApplyTo(6, 2);
    one.appliedIndex = 6;
    assertTrue(order.goesOn(false, NOW));
    assertMayApplyTo(6, 4);
    two.appliedIndex = 4;
    assertTrue(order.goesOn(false, NOW));
    assertMayApplyTo(FREE, FREE);
  }

  @Test
  void whoIsStalledTriesAgainBeforeTheOthersGoOnWithoutIt() {
    recover();
    one.isStalled = true;
    two.appliedIndex = 2;
    assertTrue(order.goesOn(true, NOW));
    assertMayApplyTo(5, 2);
    assertTrue(order.goesOn(false, NOW));
    assertMayApplyTo(6, 2);
  }

  @Test
  void aGroupWithoutALeaderIsAwaitedForSomeTime() {
    recover();
    one.commitIndex = 0;
    two.appliedIndex = 2;
    assertFalse(order.goesOn(false, NOW));
    assertFalse(order.goesOn(false, NOW + 10 * Timing.DEFAULT.electionTimeoutNanos()));
    assertTrue(order.goesOn(false, NOW + 20 * Timing.DEFAULT.electionTimeoutNanos()));
    assertMayApplyTo(6, 2);
  }

  /** Else the snapshot would wait for the next stretch, and that for entries which it covers. */
  @Test
  void nothingIsAppliedBeforeTheLastEntryOfASnapshotEvenIfThatWasReplaced() {
    order.snapshot(0, 4, HeapMemory.CHUNK_BYTES);
    order.entries(0, 5, 4 * HeapMemory.CHUNK_BYTES);
    order.entries(1, 1, HeapMemory.CHUNK_BYTES);
    order.truncate(0, 3);
    order.entries(0, 5, HeapMemory.CHUNK_BYTES);
    order.recovered();
    assertMayApplyTo(0, 0);
    one.lastIndex = 5;
    one.commitIndex = 5;
    assertTrue(order.goesOn(false, NOW));
  }

  @Test
  void entriesThatWereReplacedStandWhereTheNewOnesDo() {
    order.entries(0, 5, 4 * HeapMemory.CHUNK_BYTES);
    order.entries(1, 1, HeapMemory.CHUNK_BYTES);
    order.truncate(0, 3);
    order.entries(0, 5, HeapMemory.CHUNK_BYTES);
    order.recovered();
    assertMayApplyTo(2, 0);
  }

  @Test
  void entriesThatAreGoneAreNotAwaited() {
    recover();
    one.lastIndex = 3;
    one.commitIndex = 3;
    one.appliedIndex = 3;
    two.appliedIndex = 2;
    assertTrue(order.goesOn(false, NOW));
  }

  /** Its size counts, and not that of the entries that made it. */
  @Test
  void aStateThatIsLoadedHasThePlaceOfItsLastEntry() {
    order.snapshot(0, 5, 4 * HeapMemory.CHUNK_BYTES);
    order.begins(0, 1);
    order.entries(0, 3, 50 * HeapMemory.CHUNK_BYTES);
    order.entries(1, 2, 3 * HeapMemory.CHUNK_BYTES);
    order.entries(0, 5, HeapMemory.CHUNK_BYTES);
    order.entries(1, 4, HeapMemory.CHUNK_BYTES);
    order.recovered();
    one.lastIndex = 5;
    one.commitIndex = 5;
    two.lastIndex = 4;
    two.commitIndex = 4;
    assertEquals(0, order.lastIndex(0), "its place comes later");
    assertEquals(2, order.lastIndex(1));
    two.appliedIndex = 2;
    assertTrue(order.goesOn(false, NOW));
    assertEquals(5, order.lastIndex(0), "now it is loaded");
    assertEquals(2, order.lastIndex(1));
    assertFalse(order.goesOn(false, NOW), "the other one waits for that");
    one.appliedIndex = 5;
    assertTrue(order.goesOn(false, NOW));
    assertEquals(4, order.lastIndex(1));
  }
}
