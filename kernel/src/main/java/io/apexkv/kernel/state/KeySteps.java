package io.apexkv.kernel.state;

import io.apexkv.kernel.store.ColdItems;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.SnapshotRoom;
import io.apexkv.kernel.store.ValueRef;
import java.util.function.Consumer;

/**
 * The part of an entry that needs many keys, of which some are on disk. It takes them one by one,
 * because all of them together may not fit into memory.
 */
final class KeySteps {

  private final ColdItems.Walk walk;
  private final int mostKeys;
  private final Consumer<ValueRef> step;
  private final ValueRef item = new ValueRef();
  private int keys;
  private int workBytes;
  private long ticket = Engine.READY;

  KeySteps(ColdItems.Walk walk, int mostKeys, Consumer<ValueRef> step) {
    this.walk = walk;
    this.mostKeys = mostKeys;
    this.step = step;
  }

  /** Removes the keys of a walk. */
  static KeySteps removing(Engine engine, ColdItems.Walk walk, int mostKeys) {
    return new KeySteps(
        walk,
        mostKeys,
        item ->
            engine.delete(engine.hash(item), item.buffer(), item.keyOffset(), item.keyLength()));
  }

  /** Goes on; READY at the end. */
  EntryMachine.Outcome goOn(int budgetBytes, SnapshotRoom snapshot) {
    ticket = Engine.READY;
    for (workBytes = 0; keys < mostKeys; keys++) {
      if (workBytes >= budgetBytes || !snapshot.mayChange()) {
        return EntryMachine.Outcome.WAITS;
      }
      ticket = walk.pinNext();
      if (ticket != Engine.READY) {
        return EntryMachine.Outcome.WAITS;
      }
      if (!walk.next(item)) {
        break;
      }
      workBytes += ColdItems.WORK_BYTES / 4 + item.itemBytes();
      step.accept(item);
      walk.take();
    }
    return EntryMachine.Outcome.READY;
  }

  /** How many were taken. */
  int keys() {
    return keys;
  }

  /** What the last call waits for, or {@link Engine#READY}. */
  long ticket() {
    return ticket;
  }

  /** Its work, in bytes of entries that would take as long. */
  int workBytes() {
    return workBytes;
  }
}
