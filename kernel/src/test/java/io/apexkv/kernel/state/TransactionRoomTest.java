package io.apexkv.kernel.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.Records;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;

/** A replica that has memory for only a part of a transaction keeps none of it, and waits. */
class TransactionRoomTest {

  private static final int KEYS = 3;
  private static final int VALUE_BYTES = 1000;
  private static final int ITEM_BYTES = 1023;

  private final Slabs slabs = new Slabs(new HeapMemory(64 << 10, 2));
  private final MemoryEngine engine = new MemoryEngine(slabs, VALUE_BYTES, 1);
  private final Transactions transactions =
      new Transactions(engine, new SessionTable(slabs, (id, evicted) -> {}), slabs, new Draft());

  /** As docs/reference/disk-format.md describes it. */
  private static ByteBuffer threePuts() {
    ByteBuffer entry = ByteBuffer.allocate(4000);
    LogEntry.putSessionless(entry, 0, ClientCommand.TXN);
    entry.position(LogEntry.OPERATION_PARTS);
    for (int key = 0; key < KEYS; key++) {
      entry.putInt(1).put((byte) key).put((byte) Clauses.THEN).put((byte) ClauseKind.PUT.code());
      entry.putLong(0).putInt(VALUE_BYTES).put(new byte[VALUE_BYTES]);
    }
    int clausesBytes = entry.position() - LogEntry.OPERATION_PARTS;
    entry.putInt(VALUE_BYTES).putInt(VALUE_BYTES).putInt(VALUE_BYTES);
    return entry.putInt(100).putInt(clausesBytes).flip();
  }

  @Test
  void itGoesOnWhenThereIsRoomForAll() {
    assertTrue(engine.prepare());
    ArrayDeque<Long> others = new ArrayDeque<>();
    for (long slot; (slot = slabs.take(ITEM_BYTES, 0)) != Records.NONE; ) {
      others.add(slot);
    }
    ByteBuffer entry = threePuts();
    transactions.prefetch(1, entry, 0, entry.limit());
    transactions.draft(1, 1);
    for (int free = 0; free < KEYS; free++) {
      assertFalse(transactions.takeRoom());
      assertFalse(transactions.hasRoom());
      assertEquals(0, engine.size());
      slabs.free(others.removeLast());
    }
    assertTrue(transactions.hasRoom());
    assertTrue(transactions.takeRoom());
    assertEquals(Outcome.RESULTS, transactions.commit());
    assertEquals(KEYS, engine.size());
  }
}
