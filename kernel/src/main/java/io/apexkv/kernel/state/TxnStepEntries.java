package io.apexkv.kernel.state;

import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.WriteBackpressure;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.kernel.wire.TxnDecision;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;

/**
 * Applies the entries of two-phase commit ({@link TxnStep}). COMMIT evaluates its branch at the log
 * time of its PREPARE, on keys that have not changed since, so it does what the vote promised.
 */
final class TxnStepEntries {

  private final Engine engine;
  private final SessionTable sessions;
  private final Transactions transactions;
  private final TxnRecords records;
  private final TransactionWorkspace workspace;
  private final Draft draft;
  private final ValueRef item = new ValueRef();

  private long ticket = Engine.READY;

  /** Whether the prepared entry is a COMMIT that has found its intent. */
  private boolean hasIntent;

  TxnStepEntries(
      Engine engine,
      SessionTable sessions,
      Transactions transactions,
      TxnRecords records,
      TransactionWorkspace workspace) {
    this.engine = engine;
    this.sessions = sessions;
    this.transactions = transactions;
    this.records = records;
    this.workspace = workspace;
    draft = workspace.draft;
  }

  /** What {@link #prepare} waits for in the engine, or {@link Engine#READY}. */
  long ticket() {
    return ticket;
  }

  /** As {@link EntryMachine#prepare}; false if the entry has to wait. */
  boolean prepare(long index, long version, ByteBuffer payload, WriteBackpressure snapshot) {
    long id = TxnStep.id(payload, 0);
    int step = TxnStep.step(payload, 0);
    ticket =
        step == TxnStep.PREPARE
            ? transactions.prefetch(index, payload, 0, payload.capacity())
            : Engine.READY;
    ByteBuffer intent = step == TxnStep.COMMIT ? records.intent(id) : null;
    hasIntent = intent != null;
    if (intent != null && !ResultCodes.isAbort(payload.get(TxnStep.BODY))) {
      int head = TxnRecords.INTENT_HEAD_BYTES;
      ticket = transactions.prefetch(index, intent, head, intent.capacity() - head);
      if (ticket != Engine.READY) {
        return false;
      }
      evaluate(ResultCodes.branchOf(payload.get(TxnStep.BODY)), version, intent.getLong(0));
      if (!transactions.giveToSnapshot(snapshot)) {
        return false;
      }
    }
    return ticket == Engine.READY && records.giveToSnapshot(id, snapshot);
  }

  /** Applies the prepared entry. REFUSED means that a PREPARE has met a leased key. */
  Outcome apply(long version, ByteBuffer payload) {
    long id = TxnStep.id(payload, 0);
    ByteBuffer body = payload.slice(TxnStep.BODY, payload.capacity() - TxnStep.BODY);
    return switch (TxnStep.step(payload, 0)) {
      case TxnStep.PREPARE -> vote(id, version, payload);
      case TxnStep.DECIDE -> decide(id, version, body);
      case TxnStep.COMMIT -> commit(id, version, body.get(0));
      case TxnStep.COMPLETE -> complete(id, body);
      case TxnStep.RELEASE -> {
        records.removePart(id);
        yield Outcome.OK;
      }
      case TxnStep.RESOLVE -> records.decision(id) == null ? Outcome.NOT_FOUND : Outcome.OK;
      default -> throw new IllegalStateException("unknown step of transaction " + id);
    };
  }

  private Outcome vote(long id, long version, ByteBuffer payload) {
    long nowMillis = sessions.logTimeMillis();
    long expiryMillis = Items.NEVER;
    ByteBuffer vote = ByteBuffer.allocate(3 * TxnStep.VOTE_ROW_BYTES);
    for (int section = Clauses.IF; section <= Clauses.ELSE; section++) {
      evaluate(section, version, nowMillis);
      if (draft.isOutgrown()) {
        return Outcome.OUTGROWN;
      }
      byte status = draft.results().get(0);
      vote.put(status).put(ResultCodes.isAbort(status) ? draft.results().get(1) : 0);
      vote.putInt(draft.resultsLength());
      expiryMillis = Math.min(expiryMillis, firstDraftedExpiryMillis());
    }
    Clauses clauses = draft.clauses();
    for (int i = 0; i < clauses.count(); i++) {
      if (engine.get(
              draft.hash(i), clauses.buffer(), clauses.keyOffset(i), clauses.keyLength(i), item)
          && item.expiresAtMillis() > nowMillis) {
        if (item.lease() != Items.NO_LEASE) {
          return Outcome.REFUSED; // its lease could end without naming the key
        }
        expiryMillis = Math.min(expiryMillis, item.expiresAtMillis());
      }
    }
    ByteBuffer intent =
        TransactionEntry.withoutPadding(payload, clauses.count(), TxnRecords.INTENT_HEAD_BYTES);
    records.put(TxnRecords.PART, id, intent.putLong(nowMillis).putLong(expiryMillis), version);
    workspace.results = vote;
    return Outcome.RESULTS;
  }

  private void evaluate(int section, long version, long logTimeMillis) {
    draft.makeSection(engine, section, version, logTimeMillis, sessions.pendingTtlReset());
  }

  private long firstDraftedExpiryMillis() {
    long millis = Items.NEVER;
    for (int i = 0; i < draft.clauses().count(); i++) {
      if (draft.changes(i) && draft.item(i) != Draft.ABSENT) {
        millis = Math.min(millis, Items.expiresAtMillis(draft.items(), draft.item(i)));
      }
    }
    return millis;
  }

  /** CAS_FAILED means that another attempt of the command was decided first. */
  private Outcome decide(long id, long version, ByteBuffer body) {
    TxnDecision.Command command = TxnDecision.decode(body, 0, body.capacity()).command();
    if (command.hasSession()) {
      int admission = admit(command);
      if (admission < SessionTable.NEW) {
        return StateMachine.rejection(admission);
      }
      if (admission != SessionTable.NEW || records.isDecided(command)) {
        return Outcome.CAS_FAILED;
      }
    }
    records.put(TxnRecords.DECISION, id, body, version);
    return Outcome.OK;
  }

  private Outcome commit(long id, long version, int status) {
    ByteBuffer receipt;
    if (hasIntent) {
      boolean hasRun = !ResultCodes.isAbort(status) && transactions.commit() == Outcome.RESULTS;
      receipt =
          records.putReceipt(id, draft.results(), hasRun ? draft.resultsLength() : 0, version);
    } else {
      receipt = records.getPart(id);
    }
    if (receipt == null) {
      return Outcome.NOT_FOUND;
    }
    workspace.results = receipt.position(TxnRecords.RECEIPT_HEAD_BYTES).compact();
    return Outcome.RESULTS;
  }

  /** Without results, disaster recovery has lost a part. Then the session must end. */
  private Outcome complete(long id, ByteBuffer results) {
    TxnDecision decision = records.decision(id);
    if (decision != null) {
      records.removeDecision(id);
      records.removePart(id);
      TxnDecision.Command command = decision.command();
      if (results.capacity() == 0) {
        sessions.close(command.session());
      } else if (admit(command) == SessionTable.NEW) {
        sessions.rememberResults(command.session(), command.number(), results, results.capacity());
      }
    }
    return Outcome.OK;
  }

  private int admit(TxnDecision.Command command) {
    return sessions.admit(command.session(), command.number(), command.lowestUnanswered());
  }
}
