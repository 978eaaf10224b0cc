package io.apexkv.kernel.txn;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.state.TxnRecords;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.txn.StepCalls.Reply;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.kernel.wire.TxnDecision;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * One attempt to lock a transaction's keys, and to store its decision.
 *
 * <p>Participants are prepared in ascending batches. A batch ends at the next partition where the
 * transaction has had a conflict. Only its PREPAREs queue for locked keys; the others fail. So
 * there is no deadlock, and each conflict removes one cause of aborts. The leader keeps a
 * partition's queued slices in order, so they need no round trip each.
 *
 * <p>An uncontended first attempt prepares the coordinator last, with {@link TxnStep#FUSED}. That
 * breaks the ascending order, so none of its steps queues.
 */
final class PreparePhase implements PendingTxn.Phase {

  /** Beyond this, a round trip costs little, and the decision might not fit into FUSED. */
  private static final int MAX_FUSED_CLAUSES = 1024;

  private final TxnCoordinator coordinator;
  private final StepCalls calls;
  private final PendingTxn txn;
  private final TxnPlan plan;
  private final long id;
  private final ByteBuffer[] votes;
  private final boolean fuses;

  private boolean isAborted;
  private int voteCount;
  private int sentCount;

  /**
   * Only after a new conflict, a fused step or a slice that is too large. Other failures would
   * repeat, so they wait for a tick.
   */
  private boolean retriesAtOnce;

  /** Whether DECIDE or FUSED was sent, and is not known to have failed. */
  private boolean mayBeDecided;

  PreparePhase(TxnCoordinator coordinator, PendingTxn txn, TxnPlan plan) {
    Check.that(txn.ticket != null && txn.ticket.hasTurn(), "an attempt starts in its turn");
    Check.that(txn.openSteps == 0, "an attempt cannot meet the intents of an earlier one");
    this.coordinator = coordinator;
    this.txn = txn;
    this.plan = plan;
    calls = coordinator.calls;
    id = txn.id;
    votes = new ByteBuffer[plan.groups.length];
    fuses = txn.mayFuse && txn.contended.isEmpty() && plan.clauses() <= MAX_FUSED_CLAUSES;
    txn.mayFuse = false;
  }

  @Override
  public void tick() {
    if (!txn.mayCommit && txn.isAbandoned(coordinator.nowNanos())) {
      fail(TxnCoordinator.NOT_RUN);
    }
  }

  void prepareNextBatch() {
    Check.that(sentCount == voteCount, "queued locks are taken in ascending order");
    if (fuses && sentCount == votes.length - 1) {
      sentCount++;
      fuse();
      return;
    }
    int contended = txn.contended.nextSetBit(sentCount);
    int end = contended < 0 ? votes.length - (fuses ? 1 : 0) : plan.nextPartition(contended);
    boolean isSliced = votes.length > plan.partitions || plan.clauses() > Clauses.MOST;
    for (int bytes = 0; sentCount < end && (!isSliced || bytes <= coordinator.batchBytes()); ) {
      int participant = fuses && sentCount >= plan.coordinator ? sentCount + 1 : sentCount;
      sentCount++;
      bytes += plan.parts[participant].capacity();
      prepare(participant);
    }
  }

  private void prepare(int participant) {
    ByteBuffer frame =
        TxnStep.prepare(
            plan.groups[participant],
            plan.slice(participant),
            txn.group,
            id,
            plan.parts[participant]);
    boolean queues = txn.contended.get(participant);
    Check.that(!(queues && fuses), "only an attempt in ascending order queues for locks");
    if (voteCount > 0 || (queues && participant > 0)) {
      TxnStep.markHasLocks(frame);
    }
    send(queues ? TxnStep.waiting(frame) : frame, reply -> voted(participant, reply));
  }

  private void fuse() {
    if (!txn.isLedHere()) {
      fail(TxnCoordinator.NOT_RUN);
      return;
    }
    Check.that(
        voteCount == votes.length - 1 && votes[plan.coordinator] == null,
        "FUSED follows the votes of all other participants");
    TxnDecision decision = plan.propose(txn.command, votes);
    if (dependsOnLease()
        || ResultCodes.isAbort(decision.status())
        || coordinator.reserveResults(txn, decision) != null) {
      prepare(plan.coordinator); // a CONFIRM must follow its vote, or the error depends on it
      return;
    }
    ByteBuffer frame =
        TxnStep.fused(
            txn.group, id, plan.parts[plan.coordinator], plan.coordinatorResultBytes, decision);
    TxnStep.markHasLocks(frame);
    txn.mayCommit = true;
    mayBeDecided = true;
    send(frame, reply -> fused(decision, reply));
  }

  private void fused(TxnDecision decision, Reply reply) {
    boolean hasRun = reply.code() == ClientAnswer.RESULTS;
    ByteBuffer receipt = hasRun ? TxnRecords.resultsOf(reply.payload()) : null;
    if (receipt != null) {
      txn.leaveQueues();
      beginCommit(decision, receipt);
      return;
    }
    if (reply.isInDoubt() || reply.code() == ClientAnswer.CAS_FAILED) {
      decided(decision, reply);
      return;
    }
    txn.mayCommit = false;
    mayBeDecided = false;
    if (hasRun || ErrorCause.TXN_CONFLICT.matches(reply.error())) {
      voted(plan.coordinator, reply);
    } else {
      retriesAtOnce = true; // separate steps may need less memory
      retry();
    }
  }

  private void release(int participant) {
    long record = id + plan.slice(participant);
    send(
        TxnStep.frame(TxnStep.RELEASE, plan.groups[participant], txn.group, record, KeySpan.OPEN),
        _ -> {});
  }

  private void send(ByteBuffer frame, Consumer<Reply> callback) {
    txn.openSteps++;
    if (txn.namesLeases && TxnStep.hasClauses(frame, TxnStep.ENTRY)) {
      ClientFrame.addFlag(frame, 0, ClientFrame.FLAG_NAMES_LEASES);
    }
    calls.send(
        frame,
        reply -> {
          callback.accept(reply);
          if (--txn.openSteps == 0 && retriesAtOnce) {
            txn.phase.tick();
          }
        });
  }

  private void voted(int participant, Reply reply) {
    boolean isVote = reply.code() == ClientAnswer.RESULTS;
    if (reply.isInDoubt() || (isVote && isAborted)) {
      release(participant);
    }
    if (ErrorCause.TXN_CONFLICT.matches(reply.error()) && !txn.contended.get(participant)) {
      txn.contended.set(participant - plan.slice(participant), plan.nextPartition(participant));
      txn.expectConflicts(plan);
      retriesAtOnce = true;
    }
    boolean mayDivide = ErrorWord.TOO_LARGE.matches(reply.error()) && plan.markHeavy(participant);
    retriesAtOnce |= mayDivide;
    if (isAborted) {
      return;
    }
    if (mayDivide) {
      retry();
      return;
    }
    if (!isVote) {
      retryOrFail(reply.error());
      return;
    }
    Check.that(votes[participant] == null, "a participant votes once", participant);
    votes[participant] = reply.payload();
    if (++voteCount == votes.length) {
      confirmFrom(0);
    } else if (voteCount == sentCount) {
      prepareNextBatch();
    }
  }

  /** All keys are locked now. If the leases of the votes still live, this is one moment. */
  private void confirmFrom(int first) {
    for (int i = first; i < votes.length; i++) {
      if (TxnStep.dependsOnLease(votes[i])) {
        int next = i + 1;
        send(
            TxnStep.frame(
                TxnStep.CONFIRM, plan.groups[i], txn.group, id + plan.slice(i), KeySpan.OPEN),
            reply -> confirmed(next, reply));
        return;
      }
    }
    decide();
  }

  private void confirmed(int next, Reply reply) {
    if (isAborted) {
      return;
    }
    switch (reply.code()) {
      case ClientAnswer.OK -> confirmFrom(next);
      case ClientAnswer.NOT_FOUND -> retry(); // the next attempt sees that the lease has ended
      default -> retryOrFail(reply.error());
    }
  }

  private boolean dependsOnLease() {
    for (ByteBuffer vote : votes) {
      if (vote != null && TxnStep.dependsOnLease(vote)) {
        return true;
      }
    }
    return false;
  }

  private void decide() {
    Check.that(!isAborted && txn.id == id, "only the current attempt is decided");
    Check.that(!txn.mayCommit, "a transaction sends one DECIDE");
    TxnDecision decision = plan.decide(txn.command, votes);
    String rejection =
        txn.isLedHere() ? coordinator.reserveResults(txn, decision) : TxnCoordinator.NOT_RUN;
    if (rejection != null) {
      fail(rejection);
      return;
    }
    txn.leaveQueues();
    txn.mayCommit = true;
    mayBeDecided = true;
    calls.send(
        txn.frame(TxnStep.DECIDE, txn.group, decision.encode()), reply -> decided(decision, reply));
  }

  private void decided(TxnDecision decision, Reply reply) {
    mayBeDecided = reply.code() == ClientAnswer.OK || reply.isInDoubt();
    if (reply.code() == ClientAnswer.OK) {
      beginCommit(decision, null);
    } else if (reply.isInDoubt()) {
      coordinator.end(txn, TxnCoordinator.IN_DOUBT); // recovery commits or releases it
    } else if (reply.code() == ClientAnswer.CAS_FAILED) {
      fail(TxnCoordinator.IN_DOUBT); // the client's next retry gets the first attempt's results
    } else {
      fail(isLeaderChange(reply.error()) ? TxnCoordinator.NOT_RUN : reply.error());
    }
  }

  private void beginCommit(TxnDecision decision, @Nullable ByteBuffer ownReceipt) {
    Check.that(txn.ticket == null, "a decided transaction lets its successors prepare");
    coordinator.committed += ResultCodes.isAbort(decision.status()) ? 0 : 1;
    txn.phase = new CommitPhase(coordinator, txn, decision, ownReceipt);
    txn.phase.tick();
  }

  private void retryOrFail(String error) {
    boolean isConflict = ErrorCause.TXN_CONFLICT.matches(error);
    coordinator.conflicts += isConflict ? 1 : 0;
    if (!isConflict && !ErrorCause.VALUES_GREW.matches(error) && !isLeaderChange(error)) {
      fail(error);
    } else {
      retry();
    }
  }

  private void retry() {
    abort();
    txn.phase = new QueuePhase(coordinator, txn, plan);
  }

  /** A client must not get these errors, because it would take them to be about this node. */
  static boolean isLeaderChange(String error) {
    ErrorWord word = ErrorWord.of(error);
    return word == ErrorWord.NO_LEADER
        || word == ErrorWord.STOPPING
        || word == ErrorWord.RECOVERING
        || word == ErrorWord.UNKNOWN;
  }

  private void fail(String error) {
    abort();
    coordinator.end(txn, error);
  }

  private void abort() {
    Check.that(!mayBeDecided, "intents stay while a decision may be stored");
    isAborted = true;
    for (int i = 0; i < votes.length; i++) {
      if (votes[i] != null) {
        release(i);
      }
    }
  }
}
