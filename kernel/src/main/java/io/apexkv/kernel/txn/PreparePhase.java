package io.apexkv.kernel.txn;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.txn.StepCalls.Reply;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.kernel.wire.TxnDecision;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;

/**
 * One attempt to lock a transaction's keys, and to store its decision.
 *
 * <p>The first attempt prepares all participants in parallel, and fails on a locked key. Later
 * attempts prepare them in ascending order, and queue for locked keys. So there is no deadlock, and
 * no transaction starves.
 */
final class PreparePhase implements PendingTxn.Phase {

  private final TxnCoordinator coordinator;
  private final StepCalls calls;
  private final PendingTxn txn;
  private final TxnPlan plan;
  private final boolean isOrdered;
  private final long id;
  private final ByteBuffer[] votes;

  private boolean hasStarted;
  private boolean isAborted;
  private int voteCount;

  /** Whether DECIDE was sent, and is not known to have failed. */
  private boolean mayBeDecided;

  PreparePhase(TxnCoordinator coordinator, PendingTxn txn, TxnPlan plan, boolean isOrdered) {
    this.coordinator = coordinator;
    this.txn = txn;
    this.plan = plan;
    this.isOrdered = isOrdered;
    calls = coordinator.calls;
    id = coordinator.beginAttempt(txn);
    votes = new ByteBuffer[plan.groups.length];
  }

  @Override
  public void tick() {
    if (txn.mayCommit) {
      return;
    }
    if (!txn.isLedHere() || txn.waiters.isEmpty()) {
      fail(TxnCoordinator.NOT_RUN);
    } else if (!hasStarted && !txn.isPaused() && reachesAll()) {
      hasStarted = true;
      for (int i = 0; i < (isOrdered ? 1 : votes.length); i++) {
        prepare(i);
      }
    }
  }

  private boolean reachesAll() {
    for (long group : plan.groups) {
      if (!calls.reaches(group)) {
        return false;
      }
    }
    return true;
  }

  private void prepare(int participant) {
    Check.that(!isOrdered || participant == voteCount, "queued locks are taken in ascending order");
    ByteBuffer frame =
        txn.frame(TxnStep.PREPARE, plan.groups[participant], plan.parts[participant]);
    if (voteCount > 0) {
      TxnStep.markHasLocks(frame);
    }
    calls.send(isOrdered ? TxnStep.waiting(frame) : frame, reply -> voted(participant, reply));
  }

  private void voted(int participant, Reply reply) {
    boolean isVote = reply.code() == ClientAnswer.RESULTS;
    if (reply.isInDoubt() || (isVote && isAborted)) {
      calls.release(plan.groups[participant], txn.group, id);
    }
    if (isAborted) {
      return;
    }
    if (!isVote) {
      retryOrFail(reply.error());
      return;
    }
    Check.that(votes[participant] == null, "a participant votes once", participant);
    votes[participant] = reply.payload();
    if (++voteCount == votes.length) {
      decide();
    } else if (isOrdered) {
      prepare(participant + 1);
    }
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
    txn.mayCommit = true;
    mayBeDecided = true;
    calls.send(
        txn.frame(TxnStep.DECIDE, txn.group, decision.encode()), reply -> decided(decision, reply));
  }

  private void decided(TxnDecision decision, Reply reply) {
    mayBeDecided = reply.code() == ClientAnswer.OK || reply.isInDoubt();
    if (reply.code() == ClientAnswer.OK) {
      coordinator.committed += ResultCodes.isAbort(decision.status()) ? 0 : 1;
      txn.phase = new CommitPhase(coordinator, txn, decision);
      txn.phase.tick();
    } else if (reply.isInDoubt()) {
      coordinator.end(txn, TxnCoordinator.IN_DOUBT); // recovery commits or releases it
    } else if (reply.code() == ClientAnswer.CAS_FAILED) {
      fail(TxnCoordinator.IN_DOUBT); // the client's next retry gets the first attempt's results
    } else {
      fail(isLeaderChange(reply.error()) ? TxnCoordinator.NOT_RUN : reply.error());
    }
  }

  private void retryOrFail(String error) {
    boolean isConflict = ErrorCause.TXN_CONFLICT.matches(error);
    coordinator.conflicts += isConflict ? 1 : 0;
    if (!isConflict && !ErrorCause.VALUES_GREW.matches(error) && !isLeaderChange(error)) {
      fail(error);
      return;
    }
    abort();
    txn.phase = new PreparePhase(coordinator, txn, plan, /* isOrdered= */ true);
    if (isConflict && !isOrdered) {
      txn.phase.tick();
    }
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
        calls.release(plan.groups[i], txn.group, id);
      }
    }
  }
}
