package io.apexkv.kernel.state;

import io.apexkv.kernel.store.Cursor;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ExpiryCursor;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.WriteBackpressure;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * The part of an entry that changes many expiring keys. It takes them one by one, and yields to the
 * disk, a snapshot or the work budget. One instance is reused.
 */
final class IncrementalKeyTask {

  /** Open it before {@link #begin}. */
  final ExpiryCursor cursor;

  /** The step that deletes its key. */
  final Consumer<ValueRef> delete;

  private Consumer<ValueRef> step;
  private final IntPredicate allowsMore;
  private int keys;
  private int workBytes;
  private long ticket = Engine.READY;

  /**
   * @param allowsMore whether another key may follow so many
   */
  IncrementalKeyTask(Engine engine, IntPredicate allowsMore) {
    this.allowsMore = allowsMore;
    cursor = new ExpiryCursor(engine);
    delete =
        item -> engine.delete(engine.hash(item), item.buffer(), item.keyOffset(), item.keyLength());
    step = delete;
  }

  IncrementalKeyTask begin(Consumer<ValueRef> newStep) {
    step = newStep;
    keys = 0;
    return this;
  }

  /** Continues; READY at the end. */
  EntryMachine.Outcome resume(int budgetBytes, WriteBackpressure snapshot) {
    ticket = Engine.READY;
    for (workBytes = 0; allowsMore.test(keys); keys++) {
      if (workBytes >= budgetBytes || !snapshot.mayChange()) {
        return EntryMachine.Outcome.WAITS;
      }
      Cursor.State state = cursor.peek();
      if (state == Cursor.State.END) {
        break;
      }
      if (state != Cursor.State.ITEM) {
        ticket = cursor.suspend();
        return EntryMachine.Outcome.WAITS;
      }
      workBytes += cursor.workBytes();
      step.accept(cursor.item());
      cursor.advance();
    }
    return EntryMachine.Outcome.READY;
  }

  /** The number of keys processed. */
  int keys() {
    return keys;
  }

  /** What the last call waits for, or {@link Engine#READY}. */
  long ticket() {
    return ticket;
  }

  /** The work of the last call, in equivalent entry bytes. */
  int workBytes() {
    return workBytes;
  }
}
