package io.apexkv.kernel.state;

import io.apexkv.kernel.state.EntryMachine.Outcome;

/** Applies a NOOP: it continues a {@link TtlReset}, or else removes {@link DueKeys}. */
record TickEntries(StateMachine machine) implements EntryHandler {

  @Override
  public boolean prepare(CurrentEntry entry) {
    boolean isUpkeep = DueKeys.isUpkeep(entry.buffer, entry.offset) || entry.endsOutage();
    return !isUpkeep || machine.maintainKeyspaces(entry);
  }

  /** A leader below level 3 has appended no steps, so its NOOP completes the reset. */
  @Override
  public Outcome apply(CurrentEntry entry) {
    boolean isStep = DueKeys.isResetStep(entry.buffer, entry.offset);
    IncrementalKeyTask task =
        machine.ttlReset().isPending()
                && (isStep || !DueKeys.hasHorizon(entry.buffer, entry.offset))
            ? machine.ttlReset().resume(entry.version(), isStep)
            : machine.dueKeys().removeSome(entry.buffer, entry.offset);
    return entry.run(task) ? Outcome.NONE : Outcome.WAITS;
  }
}
