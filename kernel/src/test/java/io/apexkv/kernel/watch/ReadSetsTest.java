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
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class ReadSetsTest implements GroupHistory.Clock {
  private final GroupHistory history =
      new GroupHistory(
          1,
          new ChangeRing(new SpareMemory(new HeapMemory(64 << 10, 2), 2)),
          new ReadyWatches(),
          this);
  private final ReadSets sets = new ReadSets(Timing.DEFAULT, new KernelClock.Setter().clock());
  private final ReadSet set = open();

  @Override
  public long applied() {
    return 0;
  }

  @Override
  public long logTimeMillis() {
    return 0;
  }

  private ReadSet open() {
    ByteBuffer get = ByteBuffer.allocate(Clauses.FIXED_BYTES + 1).putInt(1).put((byte) 'k');
    get.put((byte) Clauses.THEN).put((byte) ClauseKind.GET.code());
    Clauses clauses = new Clauses();
    assertNull(clauses.parse(get, 0, get.capacity(), 0));
    Engine engine = new MemoryEngine(new Slabs(new HeapMemory(4)), 1, 1);
    return Objects.requireNonNull(sets.open(7, clauses, engine, history));
  }

  @Test
  void aSetValidatesOnlyThePagesSinceItsLastRestart() {
    set.restart(1);
    sets.changed(set.hashes[0]);
    set.restart(2);
    assertFalse(set.isValid(1, 0));
    assertTrue(set.isValid(2, 0));
  }

  @Test
  void aReplacedStateEndsASetAndItsHold() {
    sets.refresh(set, ReadStep.Hold.FIRM);
    assertEquals(set, sets.find(7));
    history.jumpTo(9);
    assertNull(sets.find(7));
    assertFalse(sets.hasHolds(1));
  }

  @Test
  void aKeyExpiresBeforeATickRemovesIt() {
    set.restart(1);
    set.saw(20, 10);
    assertTrue(set.isValid(1, 19));
    assertFalse(set.isValid(1, 20));
    sets.renewed(set.hashes[0], 15);
    assertFalse(set.isValid(1, 15));
  }

  @Test
  void aWriterPassesAHoldThatBeganAfterIt() {
    sets.refresh(set, ReadStep.Hold.FIRM);
    assertTrue(sets.holds(1, set.hashes[0], set.heldSinceNanos, /* hasLocks= */ false));
    assertFalse(sets.holds(1, set.hashes[0], set.heldSinceNanos - 1, /* hasLocks= */ false));
  }

  @Test
  void aRenewalMayReviveAnExpiredKey() {
    set.restart(1);
    set.saw(5, 10);
    assertTrue(set.isValid(1, 10));
    sets.renewed(set.hashes[0], 100);
    assertFalse(set.isValid(1, 10));
  }
}
