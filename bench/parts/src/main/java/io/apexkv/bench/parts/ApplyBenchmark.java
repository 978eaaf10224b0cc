package io.apexkv.bench.parts;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import io.apexkv.kernel.state.LogEntry;
import io.apexkv.kernel.state.StateMachine;
import io.apexkv.kernel.state.TransactionWorkspace;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * Applies a committed entry with the calls that {@code Applier} makes. It parses the entry,
 * reserves memory, loads the key, checks the session, runs the command on the memory engine and
 * saves the answer. 8-byte keys in random order, values of 256 bytes.
 */
public class ApplyBenchmark extends NanosPerOperation {

  private static final int KEY_BYTES = 8;
  private static final int VALUE_BYTES = 256;
  private static final int MAX_VALUE_BYTES = 1 << 20;
  private static final int CHUNK_BYTES = 4 << 20;
  private static final int CHUNKS = 256;
  private static final int WINDOW = 32;
  private static final long LOG_TIME_MILLIS = 1000;
  private static final int KEY_AT =
      EntryCodec.HEADER_BYTES + LogEntry.OPERATION_PARTS + Integer.BYTES;

  @Param({"10000", "1000000"})
  int keys;

  private final Slabs slabs = new Slabs(new DirectChunks(CHUNK_BYTES, CHUNKS));
  private final StateMachine machine =
      new StateMachine(
          1,
          new MemoryEngine(slabs, MAX_VALUE_BYTES, 7),
          new SessionTable(slabs, (session, evicted) -> {}),
          new TransactionWorkspace(Placement.dealt(1), Knobs.DEFAULT),
          Knobs.DEFAULT);
  private final ByteBuffer put = command(ClientCommand.PUT);
  private final ByteBuffer putOfSession = command(ClientCommand.PUT);
  private final ByteBuffer cas = command(ClientCommand.CAS);
  private final Prng prng = new Prng(1);
  private long index;
  private long number;
  private long session;

  /** Opens the session, and writes every key. */
  @Setup
  public void fill() {
    ByteBuffer open = entry(EntryCodec.OPEN_SESSION, LogEntry.OPEN_BYTES);
    LogEntry.putOpen(open, EntryCodec.HEADER_BYTES, WINDOW, 1, Long.MAX_VALUE, 0);
    require(Outcome.OPENED, apply(open));
    session = LogEntry.sessionOpened(index, open, 0);
    for (long key = 0; key < keys; key++) {
      put.putLong(KEY_AT, key);
      require(Outcome.OK, apply(put));
    }
  }

  /** A PUT without a session. */
  @Benchmark
  public Outcome put() {
    return applyToAnyKey(put);
  }

  /** A PUT under a session, the next number each time, all before answered. */
  @Benchmark
  public Outcome putOfSession() {
    number++;
    int payload = EntryCodec.HEADER_BYTES;
    putOfSession.putLong(payload, session);
    putOfSession.putLong(payload + 8, number);
    putOfSession.putLong(payload + 16, number);
    return applyToAnyKey(putOfSession);
  }

  /** A CAS that finds what it expects, all of the 256 bytes. */
  @Benchmark
  public Outcome cas() {
    return applyToAnyKey(cas);
  }

  private Outcome applyToAnyKey(ByteBuffer entry) {
    entry.putLong(KEY_AT, prng.below(keys));
    return require(Outcome.OK, apply(entry));
  }

  private Outcome apply(ByteBuffer entry) {
    require(Outcome.READY, machine.prepare(++index, entry, 0, 1, () -> true));
    return machine.apply(index, entry, 0);
  }

  private static Outcome require(Outcome expected, Outcome outcome) {
    if (outcome != expected) {
      throw new IllegalStateException("expected " + expected + ", got " + outcome);
    }
    return outcome;
  }

  /** A PUT, or a CAS from a value of zeros to the same; the key is set each time. */
  private static ByteBuffer command(int operation) {
    boolean expects = operation == ClientCommand.CAS;
    int part = Integer.BYTES + VALUE_BYTES;
    int parts = Integer.BYTES + KEY_BYTES + (expects ? 1 + part : 0) + part;
    ByteBuffer entry = entry(EntryCodec.COMMAND, LogEntry.OPERATION_PARTS + parts);
    LogEntry.putSessionless(entry, EntryCodec.HEADER_BYTES, operation);
    entry.putInt(KEY_AT - Integer.BYTES, KEY_BYTES);
    int next = KEY_AT + KEY_BYTES;
    if (expects) {
      entry.put(next, (byte) 1).putInt(next + 1, VALUE_BYTES);
      next += 1 + part;
    }
    return entry.putInt(next, VALUE_BYTES);
  }

  private static ByteBuffer entry(int kind, int payloadBytes) {
    ByteBuffer entry = ByteBuffer.allocateDirect(EntryCodec.HEADER_BYTES + payloadBytes);
    EntryCodec.putHeader(entry, 0, payloadBytes, kind, 1, LOG_TIME_MILLIS);
    return entry;
  }
}
