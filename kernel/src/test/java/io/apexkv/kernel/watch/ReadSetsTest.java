package io.apexkv.kernel.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.SpareMemory;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ReadStep;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReadSetsTest implements GroupHistory.Clock {
  private final GroupHistory history =
      new GroupHistory(
          1,
          new ChangeRing(new SpareMemory(new HeapMemory(64 << 10, 2), 2)),
          new ReadyWatches(),
          this);
  private final ReadSets sets = new ReadSets(Timing.DEFAULT, new KernelClock.Setter().clock());
  private final ReadSet set = open();
  private long logTimeMillis = 10;

  @Override
  public long applied() {
    return 0;
  }

  @Override
  public long logTimeMillis() {
    return logTimeMillis;
  }

  private ReadSet open() {
    ByteBuffer get = ByteBuffer.allocate(Clauses.FIXED_BYTES + 1).putInt(1).put((byte) 'k');
    get.put((byte) Clauses.THEN).put((byte) ClauseKind.GET.code());
    Clauses clauses = new Clauses();
    assertNull(clauses.parse(get, 0, get.capacity(), 0));
    Engine engine = new MemoryEngine(new Slabs(new HeapMemory(4)), 1, 1);
    return Objects.requireNonNull(sets.open(7, clauses, engine, history));
  }

  /** The status of a step that follows the last page. */
  private int step(int code) {
    return set.begin(
        new ReadStep(code, 7, set.round() + 1, set.round(), ReadStep.Hold.NONE, false),
        logTimeMillis);
  }

  private void collect(long expiresAtMillis) {
    assertEquals(ReadStep.COMPLETE, step(ReadStep.COLLECT));
    assertEquals(List.of(0), set.takeStale());
    set.saw(0, expiresAtMillis, logTimeMillis);
    assertEquals(ReadStep.UNCHANGED, step(ReadStep.VALIDATE));
  }

  @Test
  void aLostPageIsReadAgain() {
    collect(20);
    ReadStep afterFirstPage = new ReadStep(ReadStep.VALIDATE, 7, 3, 1, ReadStep.Hold.NONE, false);
    assertEquals(ReadStep.COMPLETE, set.begin(afterFirstPage, logTimeMillis));
  }

  @ParameterizedTest
  @CsvSource({
    "19, true, false, true",
    "20, true, false, false",
    "20, false, false, true",
    "20, true, true, true"
  })
  void onlyTheRemovalOfAnExpiredKeyIsNoWrite(
      long atMillis, boolean isRemoved, boolean wasRenewed, boolean isWrite) {
    collect(20);
    if (wasRenewed) {
      sets.renewed(set.hashes[0], 100);
    }
    logTimeMillis = atMillis;
    sets.changed(set.hashes[0], isRemoved);
    assertEquals(isWrite ? ReadStep.COMPLETE : ReadStep.UNCHANGED, step(ReadStep.VALIDATE_WRITES));
    assertEquals(isWrite ? ReadStep.COMPLETE : ReadStep.EXPIRED, step(ReadStep.VALIDATE));
  }

  @Test
  void aReplacedStateEndsASetAndItsHold() {
    sets.refresh(set, new ReadStep(ReadStep.COLLECT, 7, 1, 0, ReadStep.Hold.FIRM, false));
    assertEquals(set, sets.find(7));
    history.jumpTo(9);
    assertNull(sets.find(7));
    assertFalse(sets.hasHolds(1));
  }

  @Test
  void aKeyExpiresBeforeATickRemovesIt() {
    collect(20);
    logTimeMillis = 19;
    assertEquals(ReadStep.UNCHANGED, step(ReadStep.VALIDATE));
    sets.renewed(set.hashes[0], 15);
    assertEquals(ReadStep.EXPIRED, step(ReadStep.VALIDATE));
  }

  @Test
  void aWriterPassesAHoldThatBeganAfterIt() {
    sets.refresh(set, new ReadStep(ReadStep.COLLECT, 7, 1, 0, ReadStep.Hold.FIRM, false));
    assertTrue(sets.holds(1, set.hashes[0], plainWriter(set.heldSinceNanos)));
    assertFalse(sets.holds(1, set.hashes[0], plainWriter(set.heldSinceNanos - 1)));
  }

  @Test
  void aRenewalMayReviveAnExpiredKey() {
    collect(5);
    sets.renewed(set.hashes[0], 100);
    assertEquals(ReadStep.COMPLETE, step(ReadStep.VALIDATE));
  }

  static ReadSets.Writer plainWriter(long sinceNanos) {
    return new ReadSets.Writer(sinceNanos, /* isPrepare= */ false, /* hasLocks= */ false, null);
  }
}
