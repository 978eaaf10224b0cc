package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.Operation;
import java.nio.ByteBuffer;

/** Applies PUT, DEL and CAS, each once in its session. */
final class KeyEntries implements EntryHandler {

  private final Engine engine;
  private final SessionTable sessions;
  private final DueKeys dueKeys;
  private final Operation operation = new Operation();
  private final ValueRef current = new ValueRef();

  KeyEntries(Engine engine, SessionTable sessions, DueKeys dueKeys) {
    this.engine = engine;
    this.sessions = sessions;
    this.dueKeys = dueKeys;
  }

  boolean needsValue(int code) {
    return code == ClientCommand.CAS || engine.needsOldValues();
  }

  /** Entries were validated before they were appended, and checksummed since. */
  @Override
  public boolean prepare(CurrentEntry entry) {
    int code = LogEntry.operation(entry.buffer, entry.payload());
    String problem =
        operation.parse(
            code,
            entry.buffer,
            entry.payload() + LogEntry.OPERATION_PARTS,
            entry.payloadBytes() - LogEntry.OPERATION_PARTS,
            Integer.MAX_VALUE);
    Check.that(problem == null, "a command in the log is well formed");
    entry.ticket =
        engine.prefetch(
            entry.buffer, operation.keyOffset(), operation.keyLength(), needsValue(code));
    return entry.ticket == Engine.READY;
  }

  @Override
  public Outcome apply(CurrentEntry entry) {
    ByteBuffer buffer = entry.buffer;
    long session = LogEntry.session(buffer, entry.payload());
    long version = entry.version();
    if (session == 0) {
      return execute(version, buffer);
    }
    long number = LogEntry.number(buffer, entry.payload());
    int admission =
        sessions.admit(session, number, LogEntry.lowestUnanswered(buffer, entry.payload()));
    if (admission != SessionTable.NEW) {
      return entry.notApplied(admission);
    }
    Outcome outcome = execute(version, buffer);
    long storedVersion = outcome == Outcome.OK && operation.stores() ? version : 0;
    sessions.remember(session, number, SessionAnswers.of(outcome), storedVersion);
    return outcome;
  }

  private Outcome execute(long version, ByteBuffer buffer) {
    int key = operation.keyOffset();
    long hash = engine.hash(buffer, key, operation.keyLength());
    dueKeys.remove(sessions.logTimeMillis(), hash, buffer, key, operation.keyLength());
    return switch (operation.code()) {
      case ClientCommand.PUT -> put(hash, version, buffer);
      case ClientCommand.DEL ->
          engine.delete(hash, buffer, key, operation.keyLength()) ? Outcome.OK : Outcome.NOT_FOUND;
      case ClientCommand.CAS ->
          holdsExpected(hash, buffer) ? put(hash, version, buffer) : Outcome.CAS_FAILED;
      default -> throw new IllegalStateException("no operation has code " + operation.code());
    };
  }

  private Outcome put(long hash, long version, ByteBuffer buffer) {
    engine.put(
        hash,
        buffer,
        operation.keyOffset(),
        operation.keyLength(),
        buffer,
        operation.valueOffset(),
        operation.valueLength(),
        version);
    return Outcome.OK;
  }

  private boolean holdsExpected(long hash, ByteBuffer buffer) {
    boolean present =
        engine.get(hash, buffer, operation.keyOffset(), operation.keyLength(), current);
    Check.that(!present || !current.isTruncated(), "a CAS has fetched the whole value");
    if (present != operation.expectedPresent()) {
      return false;
    }
    if (operation.expectedVersion() != 0) {
      return current.changed() == operation.expectedVersion();
    }
    return !present
        || (current.length() == operation.expectedLength()
            && Bytes.equal(
                current.buffer(),
                current.offset(),
                buffer,
                operation.expectedOffset(),
                current.length()));
  }
}
