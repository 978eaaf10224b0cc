package io.apexkv.kernel.state;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.state.EntryMachine.Outcome;

/**
 * Applies a JUMP: raises the {@link Versions}, and invalidates those that a lost history shares.
 */
final class JumpEntries implements EntryHandler {

  private final StateMachine machine;
  private final Knobs knobs;

  /** Null unless some versions are in doubt. */
  private @Nullable VersionInvalidator invalidator;

  JumpEntries(StateMachine machine, Knobs knobs) {
    this.machine = machine;
    this.knobs = knobs;
  }

  /** A jump may change any key, so it waits for a snapshot to end. */
  @Override
  public boolean prepare(CurrentEntry entry) {
    if (machine.engine().isSweeping() || !machine.maintainKeyspaces(entry)) {
      return false;
    }
    long sureVersion = entry.buffer.getLong(entry.payload() + Long.BYTES);
    if (sureVersion >= machine.versions().at(entry.index - 1)) {
      return true;
    }
    if (invalidator == null) {
      invalidator = new VersionInvalidator(machine.engine(), sureVersion, newVersion(entry), knobs);
    }
    Outcome outcome = invalidator.invalidate(entry.budgetBytes, entry.snapshot);
    entry.workBytes = invalidator.workBytes();
    entry.ticket = invalidator.ticket();
    return outcome == Outcome.READY;
  }

  @Override
  public Outcome apply(CurrentEntry entry) {
    if (invalidator != null) {
      invalidator = null;
      machine.sessions().clear(); // their cached answers have invalidated versions
    }
    TtlReset reset = machine.ttlReset();
    boolean isDone = !reset.isPending() || entry.run(reset.resume(newVersion(entry), false));
    return isDone ? finish(entry) : Outcome.WAITS;
  }

  @Override
  public Outcome finish(CurrentEntry entry) {
    Check.that(!machine.ttlReset().isPending(), "a jump completes a reset of TTLs", entry.index);
    machine.versions().jump(entry.index, entry.buffer.getLong(entry.payload()));
    return Outcome.JUMPED;
  }

  private long newVersion(CurrentEntry entry) {
    long wallMillis = entry.buffer.getLong(entry.payload());
    return entry.index + machine.versions().offsetAfter(entry.index, wallMillis);
  }

  @Override
  public boolean isChanging() {
    return invalidator != null;
  }

  @Override
  public void abandon() {
    invalidator = null;
  }
}
