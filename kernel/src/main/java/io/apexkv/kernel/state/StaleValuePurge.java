package io.apexkv.kernel.state;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.RangeCursor;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.WriteBackpressure;
import java.util.function.Predicate;

/**
 * Deletes the SSTable values that a lost item of a salvaged snapshot may have shadowed. It runs
 * before the log is replayed, so no entry builds on an older value.
 */
final class StaleValuePurge {

  private final Engine engine;
  private final Predicate<ValueRef> mayBeLost;
  private final RangeCursor cursor;
  private long ticket = Engine.READY;

  StaleValuePurge(Engine engine, Predicate<ValueRef> mayBeLost, Knobs knobs) {
    this.engine = engine;
    this.mayBeLost = mayBeLost;
    cursor = new RangeCursor(engine, knobs);
    cursor.open();
  }

  /** Returns true when done. */
  boolean resume(int budgetBytes, WriteBackpressure backpressure) {
    cursor.resume();
    for (int left = budgetBytes; cursor.peek() == State.ITEM && left > 0; cursor.advance()) {
      ValueRef item = cursor.item();
      if (mayBeLost.test(item) && !deleteIfOnDisk(item, backpressure)) {
        return false;
      }
      left -= item.itemBytes() + PageDigest.KEY_WORK_BYTES;
    }
    State state = cursor.peek();
    ticket = state == State.WAIT || state == State.FAILED ? cursor.suspend() : Engine.READY;
    return state == State.END;
  }

  /** Returns false if it has to wait. */
  private boolean deleteIfOnDisk(ValueRef item, WriteBackpressure backpressure) {
    long hash = engine.hash(item);
    if (engine.mayWait(hash, item.buffer(), item.keyOffset(), item.keyLength())) {
      ticket = engine.pin(item.buffer(), item.keyOffset(), item.keyLength());
      if (ticket != Engine.READY || !backpressure.mayChange()) {
        return false;
      }
      engine.delete(hash, item.buffer(), item.keyOffset(), item.keyLength());
      engine.unpin();
    }
    return true;
  }

  /** What the last {@link #resume} waits for, or {@link Engine#READY}. */
  long ticket() {
    return ticket;
  }
}
