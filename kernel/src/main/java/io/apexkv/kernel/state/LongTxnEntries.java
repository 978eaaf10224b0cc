package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import java.nio.ByteBuffer;
import java.util.Objects;

/** Runs a {@link LongTransaction}. It is prepared when only its answer is left. */
final class LongTxnEntries implements EntryHandler {

  private final StateMachine machine;
  private final LongTransaction.Target target;
  private @Nullable LongTransaction running;

  LongTxnEntries(StateMachine machine, LongTransaction.Target target) {
    this.machine = machine;
    this.target = target;
  }

  @Override
  public boolean prepare(CurrentEntry entry) {
    if (running == null) {
      running = new LongTransaction(target, entry.version(), entry.buffer, entry.offset);
    }
    entry.workBytes = running.run(entry.budgetBytes, entry.snapshot);
    entry.ticket = running.ticket();
    return running.isDone();
  }

  @Override
  public Outcome apply(CurrentEntry entry) {
    LongTransaction done = Objects.requireNonNull(running);
    String problem = done.refusal();
    target.drafts().results = done.results();
    machine.forgetKeyspaces();
    abandon();
    return problem == null ? Outcome.RESULTS : entry.refuse(problem);
  }

  @Override
  public boolean appliesInPrepare() {
    return true;
  }

  @Override
  public boolean isChanging() {
    return running != null && running.isChanging();
  }

  @Override
  public @Nullable ByteBuffer copyOfEntry() {
    return running == null ? null : running.entry();
  }

  @Override
  public void abandon() {
    if (running != null) {
      running.end();
      running = null;
    }
  }
}
