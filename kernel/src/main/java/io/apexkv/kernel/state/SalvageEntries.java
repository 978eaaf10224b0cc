package io.apexkv.kernel.state;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import io.apexkv.kernel.store.Engine;
import java.nio.ByteBuffer;

/** Applies a SALVAGE when its arbiter allows. It also owns the purge after a salvaged snapshot. */
final class SalvageEntries implements EntryHandler {

  private final StateMachine machine;
  private final long group;
  private final Knobs knobs;
  private Salvage.Arbiter arbiter = (_, _, _) -> Salvage.Decision.WAIT;

  /** From the salvage of a snapshot until its SALVAGE entry takes the purge over. */
  private @Nullable StaleValuePurge purge;

  private @Nullable SalvageEntry job;

  SalvageEntries(StateMachine machine, long group, Knobs knobs) {
    this.machine = machine;
    this.group = group;
    this.knobs = knobs;
  }

  void onSalvage(Salvage.Arbiter newArbiter) {
    arbiter = newArbiter;
  }

  void setPurge(@Nullable StaleValuePurge newPurge) {
    purge = newPurge;
  }

  /** Whether a salvage has yet to make the items consistent. */
  boolean isPurging() {
    return purge != null || job != null;
  }

  /** Runs the part of the purge that precedes the replay of any entry; true if none is left. */
  boolean purgeBefore(CurrentEntry entry) {
    if (purge == null || !purge.blocksReplay()) {
      return true;
    }
    if (!purge.resumeBeforeReplay(entry.budgetBytes, entry.snapshot)) {
      entry.ticket = purge.ticket();
      return false;
    }
    machine.forgetKeyspaces(); // the purge has changed leases and metadata
    return true;
  }

  @Override
  public boolean prepare(CurrentEntry entry) {
    if (job == null) {
      boolean endsRecovery = purge != null && purge.recovery.entryIndex == entry.index;
      job =
          new SalvageEntry(machine, entry.buffer, entry.offset, endsRecovery ? purge : null, knobs);
      purge = endsRecovery ? null : purge;
    }
    if (!job.hasBegun() && !entry.snapshot.mayChange()) { // it may have begun during the wait
      entry.ticket = Engine.READY;
      return false;
    }
    return switch (job.hasBegun()
        ? Salvage.Decision.APPLY
        : arbiter.decide(group, entry.index, job.salvage)) {
      case SKIP -> true;
      case WAIT -> {
        entry.ticket = Salvage.TICKET;
        yield false;
      }
      case APPLY -> {
        boolean isDone = job.resume(entry.version(), entry.budgetBytes, entry.snapshot);
        entry.ticket = job.ticket();
        yield isDone;
      }
    };
  }

  @Override
  public Outcome apply(CurrentEntry entry) {
    job = null;
    return Outcome.JUMPED; // watches get no events for the lost keys, so they must end
  }

  @Override
  public boolean isChanging() {
    return job != null && job.hasBegun();
  }

  @Override
  public @Nullable ByteBuffer copyOfEntry() {
    return job == null ? null : job.entry;
  }

  @Override
  public void abandon() {
    job = null;
  }
}
