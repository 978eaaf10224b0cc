package io.apexkv.kernel.state;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.WriteBackpressure;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * The log entry that a {@link StateMachine} is applying: its bytes, its handler and its stage. One
 * instance is reused. Each stage may also end in NONE, if the state is discarded.
 *
 * <pre>
 * from       to         when
 * ---------  ---------  ----------------------------------------------------
 * NONE       PREPARING  the first prepare has chosen the handler
 * PREPARING  PREPARED   nothing has to wait any more
 * PREPARED   NONE       the entry is applied
 * PREPARED   FINISHING  it is applied but for some keys, which have to wait
 * FINISHING  FINISHED   later calls of prepare have changed these keys
 * FINISHED   NONE       the entry is applied
 * </pre>
 */
final class CurrentEntry {

  enum Stage {
    NONE,
    PREPARING,
    PREPARED,
    FINISHING,
    FINISHED;

    private boolean mayBecome(Stage next) {
      return switch (this) {
        case NONE -> next == PREPARING;
        case PREPARING -> next == PREPARED;
        case PREPARED -> next == NONE || next == FINISHING;
        case FINISHING -> next == FINISHED;
        case FINISHED -> next == NONE;
      };
    }
  }

  // The arguments of the last prepare. The bytes may move while the entry waits.
  long index;
  ByteBuffer buffer = KeySpan.OPEN;
  int offset;
  int budgetBytes;
  WriteBackpressure snapshot = () -> true;

  // What the handler reports; see the methods of StateMachine with these names.
  long ticket = Engine.READY;
  int workBytes;
  boolean duplicate;
  String refusal = "";

  private final Versions versions;
  private final Knobs knobs;
  private Stage stage = Stage.NONE;

  /** In stage NONE, the handler of the last entry. */
  private EntryHandler handler = _ -> Outcome.NONE;

  /** The keys that are left. */
  private @Nullable IncrementalKeyTask rest;

  CurrentEntry(Versions versions, Knobs knobs) {
    this.versions = versions;
    this.knobs = knobs;
  }

  /** Begins a call of {@link EntryMachine#prepare}. */
  void set(long newIndex, ByteBuffer bytes, int at, int budget, WriteBackpressure backpressure) {
    Check.that(stage == Stage.NONE || newIndex == index, "an entry ends before the next", index);
    index = newIndex;
    buffer = bytes;
    offset = at;
    budgetBytes = budget;
    snapshot = backpressure;
    ticket = Engine.READY;
    workBytes = 0;
  }

  // Stages.

  Stage stage() {
    return stage;
  }

  EntryHandler handler() {
    return handler;
  }

  void begin(EntryHandler newHandler) {
    enter(Stage.PREPARING);
    handler = newHandler;
    duplicate = false;
  }

  /** Does what may have to wait; true if {@link #apply} can follow. */
  boolean prepare() {
    boolean isReady =
        stage == Stage.FINISHING ? resume(Objects.requireNonNull(rest)) : handler.prepare(this);
    if (isReady) {

      enter(stage == Stage.FINISHING ? Stage.FINISHED : Stage.PREPARED);
      rest = null;
    }
    return isReady;
  }

  Outcome apply() {
    Outcome outcome = stage == Stage.FINISHED ? handler.finish(this) : handler.apply(this);
    Check.that((outcome == Outcome.WAITS) == (rest != null), "only keys that are left wait", index);
    enter(rest == null ? Stage.NONE : Stage.FINISHING);
    Check.that(!handler.isChanging(), "a handler's progress ends with its entry", index);
    return outcome;
  }

  void abandon() {
    handler.abandon();
    rest = null;
    stage = Stage.NONE;
  }

  private void enter(Stage next) {
    Check.that(stage.mayBecome(next), "an entry follows its table of stages", index);
    stage = next;
  }

  /** Whether the entry is applied but for some keys. */
  boolean isFinishing() {
    return stage == Stage.FINISHING || stage == Stage.FINISHED;
  }

  /** Null unless the stage is FINISHING. */
  @Nullable
  IncrementalKeyTask rest() {
    return rest;
  }

  // For handlers.

  /** Continues a task within this call's budget; true when it is done. */
  boolean resume(IncrementalKeyTask task) {
    boolean isDone = task.resume(budgetBytes, snapshot) == Outcome.READY;
    ticket = task.ticket();
    workBytes = task.workBytes();
    return isDone;
  }

  /** Runs the last part of an entry, if it has one. False if some keys are left for later. */
  boolean run(@Nullable IncrementalKeyTask task) {
    if (task != null) {
      int firstBytes = knobs.get(Knob.APPLY_BYTES) / 4; // enough to split few entries
      rest = task.resume(firstBytes, snapshot) == Outcome.READY ? null : task;
      workBytes += task.workBytes();
    }
    return rest == null;
  }

  Outcome refuse(String error) {
    refusal = error;
    return Outcome.REFUSED;
  }

  /** The outcome of a command that its session has not admitted as new. */
  Outcome notApplied(int admission) {
    duplicate = admission > SessionTable.NEW;
    return duplicate ? SessionAnswers.repeated(admission) : SessionAnswers.rejection(admission);
  }

  /** The version that the entry gives, unless it is a JUMP. */
  long version() {
    return versions.at(index);
  }

  int kind() {
    return EntryCodec.kind(buffer, offset);
  }

  long logTimeMillis() {
    return EntryCodec.logTimeMillis(buffer, offset);
  }

  /** Where the payload begins in the buffer. */
  int payload() {
    return offset + EntryCodec.HEADER_BYTES;
  }

  int payloadBytes() {
    return EntryCodec.payloadBytes(buffer, offset);
  }

  /** The flags of a transaction have another meaning. */
  boolean endsOutage() {
    return EntryCodec.flags(buffer, offset) == EntryCodec.ENDS_OUTAGE
        && !(kind() == EntryCodec.COMMAND
            && LogEntry.operation(buffer, payload()) == ClientCommand.TXN);
  }
}
