package io.apexkv.kernel.replica;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.mvcc.TxnReads;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import io.apexkv.kernel.state.LogEntry;
import io.apexkv.kernel.state.SessionAnswers;
import io.apexkv.kernel.state.StateMachine;
import io.apexkv.kernel.store.MemoryDemand;
import io.apexkv.kernel.watch.GroupHistory;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.ErrorCause;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;

/** A leader's pending writes, from the {@link ProposalGate} until their entries are applied. */
public final class GroupWrites implements Applier.Writes {

  /** The error for a session that a group does not have. */
  public static final String NO_SESSION =
      "SESSION_EXPIRED: the group knows no such session; what was in flight is unknown";

  private final Group raft;
  private final StateMachine machine;
  private final ProposalGate gate;
  private final NewSessions newSessions;
  private final GroupHistory history;
  private final TraceQueue traces;
  private final Admission admission;
  private final Answers answers;
  private final BiConsumer<Request, TxnReads> inlineReads;
  private final long number;
  private final PendingWrites writes = new PendingWrites();
  private final Request answering = new Request();

  GroupWrites(
      Group raft,
      StateMachine machine,
      ProposalGate gate,
      NewSessions newSessions,
      GroupHistory history,
      TraceQueue traces,
      Admission admission,
      Answers answers,
      BiConsumer<Request, TxnReads> inlineReads) {
    this.raft = raft;
    this.machine = machine;
    this.gate = gate;
    this.newSessions = newSessions;
    this.history = history;
    this.traces = traces;
    this.admission = admission;
    this.answers = answers;
    this.inlineReads = inlineReads;
    number = raft.view().group();
  }

  PendingWrites pending() {
    return writes;
  }

  /**
   * Appends an entry for a request, which is answered when that is applied; or refuses it.
   *
   * @param growth the memory that the entry may take
   * @return whether the entry is in the log
   */
  public boolean add(Request request, Proposal proposal, MemoryDemand growth) {
    ProposalGate.Verdict verdict = gate.append(proposal, growth, request.ordered());
    switch (verdict) {
      case APPENDED -> {
        admission.admit(request);
        writes.add(raft.view().lastIndex(), request, growth.bytes());
        if (proposal.kind() == EntryCodec.OPEN_SESSION) {
          newSessions.appended();
        }
        if (request.getsReceipt) {
          writes.promise();
          answers.receipt(request);
        }
        return true;
      }
      case MAJORITY_SHORT, NO_MEMORY ->
          traces.add(Trace.MEMORY_FULL, number, growth.bytes(), admission.pendingBytes());
      case TOO_MANY_VALUES, TOO_MANY_ENTRIES, SPILLS_LAG ->
          traces.add(Trace.BUSY, number, request.origin, admission.pendingBytes());
      case LOG_FULL, DISKS_FULL -> {} // these are traced when they begin
    }
    answers.error(request, gate.explain(verdict, proposal, growth));
    return false;
  }

  @Override
  public void applied(long index, Outcome outcome, ByteBuffer buffer, int entry) {
    int payload = entry + EntryCodec.HEADER_BYTES;
    if (machine.duplicate()) {
      long session = LogEntry.session(buffer, payload);
      traces.add(Trace.DUPLICATE_ANSWERED, number, session, LogEntry.number(buffer, payload));
    }
    if (outcome == Outcome.OPENED) {
      traces.add(Trace.SESSION_OPENED, number, LogEntry.sessionOpened(index, buffer, entry), index);
    } else if (outcome == Outcome.TOO_MANY_SESSIONS) {
      traces.add(Trace.SESSION_REFUSED, number, machine.sessions().size(), index);
    } else if (outcome == Outcome.JUMPED) {
      history.jumpTo(machine.versions().at(index));
    }
    if (writes.firstIndex() == index) {
      gate.settle(writes.firstGrowthBytes());
      writes.removeFirst(answering);
      if (EntryCodec.kind(buffer, entry) == EntryCodec.COMMAND
          && !LogEntry.isTxnStep(buffer, payload)) {
        admission.metrics().put(answering);
      } else if (EntryCodec.kind(buffer, entry) == EntryCodec.OPEN_SESSION) {
        newSessions.applied();
      }
      TxnReads reads = outcome == Outcome.RESULTS ? machine.inlineReads(buffer, entry) : null;
      if (reads == null) {
        admission.finish(answering);
        answer(answering, index, outcome, buffer, entry);
      } else {
        inlineReads.accept(answering, reads);
      }
    }
  }

  private void answer(Request request, long index, Outcome outcome, ByteBuffer buffer, int entry) {
    int payload = entry + EntryCodec.HEADER_BYTES;
    switch (outcome) {
      case OK, NOT_FOUND, CAS_FAILED -> answers.empty(request, SessionAnswers.of(outcome));
      case RESULTS -> answers.results(request, machine.results(), 0, machine.results().position());
      case KEPT_RESULTS ->
          answers.results(
              request,
              machine
                  .sessions()
                  .results(LogEntry.session(buffer, payload), LogEntry.number(buffer, payload)));
      case REFUSED -> answers.error(request, machine.refusal());
      case OUTGROWN -> answers.error(request, ErrorCause.VALUES_GREW.message());
      case OPENED ->
          answers.session(
              request,
              LogEntry.sessionOpened(index, buffer, entry),
              LogEntry.window(buffer, payload),
              LogEntry.timeToLiveMillis(buffer, payload));
      case TOO_MANY_SESSIONS -> answers.error(request, newSessions.tooMany());
      case SESSION_EXPIRED -> answers.error(request, NO_SESSION);
      case ALREADY_ANSWERED ->
          answers.error(request, "ALREADY_ANSWERED: the number is below the lowest unanswered one");
      case BEYOND_WINDOW -> answers.error(request, ErrorCause.BEYOND_SESSION_WINDOW.message());
      case READY, WAITS, NONE, JUMPED ->
          throw new IllegalStateException("nobody waits for " + outcome + " at " + index);
    }
  }

  /** Fails earlier writes after leadership is lost. The outcome of their entries is unknown. */
  void failBefore(long arrival, RequestRerouter rerouter) {
    while (writes.firstArrival() < arrival) {
      gate.settle(writes.firstGrowthBytes());
      writes.removeFirst(answering);
      if (answering.ordered()) {
        rerouter.adopt(answering, number, null);
      } else {
        fail("UNKNOWN: leadership was lost before the entry was known to be committed");
      }
    }
  }

  private void fail(String message) {
    admission.finish(answering);
    answers.error(answering, message);
  }
}
