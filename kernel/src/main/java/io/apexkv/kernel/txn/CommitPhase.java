package io.apexkv.kernel.txn;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.txn.StepCalls.Reply;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.TxnDecision;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * Finishes a decided transaction: commits each participant, answers the client, and removes the
 * records. All steps are idempotent, so any leader of the coordinator may run this, even two at
 * once.
 */
final class CommitPhase implements PendingTxn.Phase {

  private final TxnCoordinator coordinator;
  private final StepCalls calls;
  private final PendingTxn txn;
  private final TxnDecision decision;
  private final ByteBuffer[] receipts;

  /** The steps to send at the next tick. */
  private final ArrayDeque<Runnable> unsent = new ArrayDeque<>();

  private int receiptCount;

  /** Null until all receipts are in, and if one was lost. */
  private @Nullable ByteBuffer results;

  /**
   * @param ownReceipt the coordinator's results, if a fused step has committed its part
   */
  CommitPhase(
      TxnCoordinator coordinator,
      PendingTxn txn,
      TxnDecision decision,
      @Nullable ByteBuffer ownReceipt) {
    Check.that(txn.mayCommit, "COMMIT follows DECIDE");
    this.coordinator = coordinator;
    this.txn = txn;
    this.decision = decision;
    calls = coordinator.calls;
    receipts = new ByteBuffer[decision.groups().length];
    for (int i = 0; i < receipts.length; i++) {
      int participant = i;
      if (ownReceipt != null && isOwn(i)) {
        receipts[i] = ownReceipt;
        receiptCount++;
      } else {
        unsent.add(() -> commit(participant));
      }
    }
  }

  private long recordOf(int participant) {
    return txn.id + TxnDecision.sliceOf(decision.groups(), participant);
  }

  /** Whether a participant is the one that FUSED commits, and whose receipt COMPLETE removes. */
  private boolean isOwn(int participant) {
    return decision.groups()[participant] == txn.group && recordOf(participant) == txn.id;
  }

  @Override
  public void tick() {
    answerIfDone();
    if (!txn.isLedHere() && txn.waiters.isEmpty()) {
      coordinator.end(txn, TxnCoordinator.IN_DOUBT);
      return;
    }
    while (!unsent.isEmpty()) {
      unsent.remove().run();
    }
  }

  private void commit(int participant) {
    ByteBuffer status = ByteBuffer.allocate(1).put(0, (byte) decision.status());
    calls.send(
        TxnStep.frame(
            TxnStep.COMMIT,
            decision.groups()[participant],
            txn.group,
            recordOf(participant),
            status),
        reply -> committed(participant, reply));
  }

  private void committed(int participant, Reply reply) {
    if (reply.code() == ClientAnswer.ERROR) {
      unsent.add(() -> commit(participant));
      return;
    }
    Check.that(receipts[participant] == null, "a receipt is counted once", participant);
    receipts[participant] = reply.payload();
    if (++receiptCount == receipts.length) {
      results = decision.merge(receipts);
      answerIfDone();
      complete();
    }
  }

  /** The receipts keep the results until COMPLETE, so the client need not wait for that. */
  private void answerIfDone() {
    if (results != null) {
      coordinator.answer(txn, results);
    }
  }

  private void complete() {
    Check.that(receiptCount == receipts.length, "COMPLETE follows all receipts", receiptCount);
    if (!txn.isLedHere()) {
      coordinator.end(txn, TxnCoordinator.IN_DOUBT);
      return;
    }
    ByteBuffer body = results != null && txn.command.hasSession() ? results : KeySpan.OPEN;
    calls.send(txn.frame(TxnStep.COMPLETE, txn.group, body), this::completed);
  }

  private void completed(Reply reply) {
    if (reply.code() != ClientAnswer.OK) {
      unsent.add(this::complete);
      return;
    }
    for (int i = 0; i < receipts.length; i++) {
      if (!isOwn(i)) {
        calls.release(decision.groups()[i], txn.group, recordOf(i));
      }
    }
    answerIfDone();
    coordinator.end(txn, TxnCoordinator.IN_DOUBT);
  }
}
