package io.apexkv.kernel.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A key's history is the indexes of the entries that made and changed it. */
class StateMachineTest {

  private static final int CHUNK_BYTES = 64 << 10;

  private final Slabs slabs = new Slabs(new HeapMemory(CHUNK_BYTES, 5));
  private final MemoryEngine engine = new MemoryEngine(slabs, 1000, 1);
  private final StateMachine machine =
      new StateMachine(
          1,
          engine,
          new SessionTable(slabs, (session, evicted) -> {}),
          new TransactionWorkspace(Placement.dealt(1), Knobs.DEFAULT),
          Knobs.DEFAULT);
  private final ValueRef found = new ValueRef();

  @Test
  void anEntryThatSetsAValueChangesTheKeysVersion() {
    assertEquals(Outcome.OK, apply(10, ClientCommand.PUT, part("k"), part("1")));
    assertHistory(10, 10);
    assertEquals(Outcome.OK, apply(11, ClientCommand.PUT, part("k"), part("1")));
    assertHistory(10, 11);
    assertEquals(Outcome.OK, compareAndSet(14, "1", "2"));
    assertHistory(10, 14);
  }

  @Test
  void anEntryWithoutEffectLeavesTheHistory() {
    apply(10, ClientCommand.PUT, part("k"), part("1"));
    assertEquals(Outcome.CAS_FAILED, compareAndSet(11, "2", "3"));
    apply(12, ClientCommand.PUT, part("other"), part("1"));
    assertHistory(10, 10);
  }

  @Test
  void aDeletedKeyBeginsAnew() {
    apply(10, ClientCommand.PUT, part("k"), part("1"));
    assertEquals(Outcome.OK, apply(11, ClientCommand.DEL, part("k")));
    assertFalse(find());
    apply(12, ClientCommand.PUT, part("k"), part("1"));
    assertHistory(12, 12);
  }

  @Test
  void aWaitingSalvageAlsoWaitsForASnapshotThatHasBegunMeanwhile() {
    ByteBuffer payload = new Salvage(1, List.of(KeySpan.ALL)).encode();
    ByteBuffer entry = ByteBuffer.allocate(200);
    entry.put(EntryCodec.HEADER_BYTES, payload, 0, payload.limit());
    EntryCodec.putHeader(entry, 0, payload.limit(), EntryCodec.SALVAGE, 1, 1000);
    assertEquals(Outcome.WAITS, machine.prepare(10, entry, 0, 1, () -> true));

    machine.onSalvage((_, _, _) -> Salvage.Decision.SKIP);
    assertEquals(Outcome.WAITS, machine.prepare(10, entry, 0, 1, () -> false));
    assertEquals(Engine.READY, machine.ticket());
    assertEquals(Outcome.READY, machine.prepare(10, entry, 0, 1, () -> true));
  }

  private void assertHistory(long created, long changed) {
    assertTrue(find());
    assertEquals(created, found.created());
    assertEquals(changed, found.changed());
  }

  private boolean find() {
    ByteBuffer key = ByteBuffer.wrap(new byte[] {'k'});
    return engine.get(engine.hash(key, 0, 1), key, 0, 1, found);
  }

  private Outcome compareAndSet(long index, String expected, String value) {
    return apply(index, ClientCommand.CAS, part("k"), new byte[] {1}, part(expected), part(value));
  }

  private Outcome apply(long index, int operation, byte[]... parts) {
    ByteBuffer entry = ByteBuffer.allocate(200);
    LogEntry.putSessionless(entry, EntryCodec.HEADER_BYTES, operation);
    entry.position(EntryCodec.HEADER_BYTES + LogEntry.OPERATION_PARTS);
    for (byte[] part : parts) {
      entry.put(part);
    }
    int payloadBytes = entry.position() - EntryCodec.HEADER_BYTES;
    EntryCodec.putHeader(entry, 0, payloadBytes, EntryCodec.COMMAND, 1, 1000);
    assertEquals(Outcome.READY, machine.prepare(index, entry, 0, 1, () -> true));
    return machine.apply(index, entry, 0);
  }

  private static byte[] part(String text) {
    ByteBuffer part = ByteBuffer.allocate(Integer.BYTES + text.length()).putInt(text.length());
    text.chars().forEach(letter -> part.put((byte) letter));
    return part.array();
  }
}
