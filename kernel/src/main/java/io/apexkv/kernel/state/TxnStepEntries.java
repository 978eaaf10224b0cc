package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.WriteBackpressure;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ExpiryCondition;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.kernel.wire.TxnDecision;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;

/**
 * Applies the entries of two-phase commit ({@link TxnStep}). COMMIT evaluates its branch at the log
 * time of its PREPARE, on keys that have not changed since, so it does what the vote promised. Only
 * the end of a lease may have moved, so an intent keeps the outcome of each EXPIRE_IF.
 *
 * <p>GRANT and RENEW run at the log time of their COMMIT. The intent locks only the lease's name,
 * so its other keys may have shown that it has expired, and must not return.
 */
final class TxnStepEntries implements EntryHandler {

  private final Engine engine;
  private final SessionTable sessions;
  private final Transactions transactions;
  private final TxnRecords records;
  private final TransactionWorkspace workspace;
  private final Draft draft;
  private final ValueRef item = new ValueRef();

  /** Whether the prepared entry is a COMMIT that has found its intent. */
  private boolean hasIntent;

  /** Whether the prepared entry is a FUSED step whose draft agrees with its decision. */
  private boolean commitsFused;

  /** Whether the prepared entry may lock leased keys. Below level 5, it may not. */
  private boolean allowsLeases;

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

  @Override
  public boolean prepare(CurrentEntry entry) {
    ByteBuffer payload = entry.buffer.slice(entry.payload(), entry.payloadBytes());
    long version = entry.version();
    WriteBackpressure snapshot = entry.snapshot;
    long id = TxnStep.id(payload, 0);
    int step = TxnStep.step(payload, 0);
    allowsLeases = (EntryCodec.flags(entry.buffer, entry.offset) & EntryCodec.LEASES_ACROSS) != 0;
    if (TxnStep.hasClauses(payload, 0) && !fetchKeys(entry, payload)) {
      return false;
    }
    commitsFused =
        step == TxnStep.FUSED && draftProposal(version, entry.logTimeMillis(), proposalOf(payload));
    if (commitsFused && !transactions.giveToSnapshot(snapshot)) {
      return false;
    }
    ByteBuffer confirmed = step == TxnStep.CONFIRM ? records.intent(id) : null;
    if (confirmed != null) {
      int head = TxnRecords.INTENT_HEAD_BYTES;
      entry.ticket =
          transactions.prefetch(entry.index, confirmed, head, confirmed.capacity() - head);
    }
    ByteBuffer intent = step == TxnStep.COMMIT ? records.intent(id) : null;
    hasIntent = intent != null;
    if (intent != null && !ResultCodes.isAbort(payload.get(TxnStep.BODY))) {
      int head = TxnRecords.INTENT_HEAD_BYTES;
      entry.ticket = transactions.prefetch(entry.index, intent, head, intent.capacity() - head);
      if (entry.ticket != Engine.READY) {
        return false;
      }
      int names = TxnStep.namesLeases(intent, head) ? EntryCodec.NAMES_LEASES : 0;
      draft.leases().prepareCommit(EntryCodec.flags(entry.buffer, entry.offset) | names);
      long millis = draft.clauses().standsAlone() ? entry.logTimeMillis() : intent.getLong(0);
      evaluate(ResultCodes.branchOf(payload.get(TxnStep.BODY)), version, millis);
      if (!transactions.giveToSnapshot(snapshot)) {
        return false;
      }
    }
    return entry.ticket == Engine.READY && records.giveToSnapshot(id, snapshot);
  }

  /** Makes a vote's keys resident, and counts the lease that they join; false if that waits. */
  private boolean fetchKeys(CurrentEntry entry, ByteBuffer payload) {
    if (!transactions.resumeCounting(entry)) {
      return false;
    }
    entry.ticket = transactions.prefetch(entry.index, payload, 0, payload.capacity());
    boolean isReady = entry.ticket == Engine.READY;
    boolean joins = isReady && draft.clauses().indexOf(ClauseKind.PUT_LEASED) >= 0;
    for (int section = Clauses.THEN; joins && isReady && section <= Clauses.ELSE; section++) {
      evaluate(section, entry.version(), entry.logTimeMillis());
      isReady = !transactions.beginsCounting();
    }
    return isReady;
  }

  @Override
  public void abandon() {
    transactions.abandon();
  }

  @Override
  public Outcome apply(CurrentEntry entry) {
    Outcome outcome =
        applyStep(entry.version(), entry.buffer.slice(entry.payload(), entry.payloadBytes()));
    if (outcome == Outcome.RESULTS) {
      entry.workBytes += Math.max(draft.workBytes(), workspace.results.position());
    }
    return transactions.runRest(
        entry,
        outcome == Outcome.REFUSED
            ? entry.refuse(ErrorCause.LEASE_ACROSS_PARTITIONS.message())
            : outcome);
  }

  @Override
  public Outcome finish(CurrentEntry entry) {
    return transactions.finish(entry);
  }

  /** REFUSED means that a PREPARE below level 5 has met a leased key. */
  private Outcome applyStep(long version, ByteBuffer payload) {
    long id = TxnStep.id(payload, 0);
    ByteBuffer body = payload.slice(TxnStep.BODY, payload.capacity() - TxnStep.BODY);
    return switch (TxnStep.step(payload, 0)) {
      case TxnStep.PREPARE -> vote(id, version, payload);
      case TxnStep.FUSED ->
          commitsFused ? commitFused(id, version, payload) : vote(id, version, payload);
      case TxnStep.DECIDE -> decide(id, version, body);
      case TxnStep.COMMIT -> commit(id, version, payload);
      case TxnStep.COMPLETE -> complete(id, body);
      case TxnStep.CONFIRM -> confirm(records.intent(id));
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
    ByteBuffer vote = ByteBuffer.allocate(3 * TxnStep.VOTE_ROW_BYTES + 1);
    long leases = 0;
    Clauses clauses = draft.clauses();
    ByteBuffer intent =
        TransactionEntry.withoutPadding(payload, clauses.count(), TxnRecords.INTENT_HEAD_BYTES);
    for (int section = Clauses.IF; section <= Clauses.ELSE; section++) {
      evaluate(section, version, nowMillis);
      if (draft.isOutgrown()) {
        return Outcome.OUTGROWN;
      }
      byte status = draft.results().get(0);
      vote.put(status).put(ResultCodes.isAbort(status) ? draft.results().get(1) : 0);
      vote.putInt(ResultCodes.isAbort(status) ? draft.failedClause() : draft.resultsLength());
      expiryMillis = Math.min(expiryMillis, firstDraftedExpiryMillis());
      if (section == Clauses.IF) {
        leases = usedLeases(nowMillis);
      } else if (leases != 0) {
        keepConditions(section, intent);
      }
    }
    if (leases != 0 && !allowsLeases) {
      return Outcome.REFUSED;
    }
    for (int i = 0; i < clauses.count(); i++) {
      if (findLive(i, nowMillis)) {
        expiryMillis = Math.min(expiryMillis, item.expiresAtMillis());
      }
    }
    if (clauses.standsAlone() && draft.leases().needsName()) {
      TxnStep.markNamesLeases(intent, TxnRecords.INTENT_HEAD_BYTES);
    }
    intent.putLong(nowMillis).putLong(leases == 0 ? expiryMillis : Long.MIN_VALUE | leases);
    records.put(TxnRecords.PART, id, intent, version);
    workspace.results = firstLeaseEndMillis(nowMillis) == Items.NEVER ? vote : vote.put((byte) 1);
    return Outcome.RESULTS;
  }

  /** Other keys of a lease show that it has expired, so a transaction must not outlast it. */
  private Outcome confirm(@Nullable ByteBuffer intent) {
    return intent != null && firstLeaseEndMillis(intent.getLong(0)) > sessions.logTimeMillis()
        ? Outcome.OK
        : Outcome.NOT_FOUND;
  }

  /** The first expiry of the parsed clauses' keys that were live at a time, and in a lease. */
  private long firstLeaseEndMillis(long liveMillis) {
    long millis = Items.NEVER;
    for (int i = 0; i < draft.clauses().count(); i++) {
      if (findLive(i, liveMillis) && item.lease() > Items.NO_LEASE) { // a proxy waits for intents
        millis = Math.min(millis, item.expiresAtMillis());
      }
    }
    return millis;
  }

  /** The bits of the leases that the drafted clauses' keys belong to or join. */
  private long usedLeases(long nowMillis) {
    Clauses clauses = draft.clauses();
    long leases = 0;
    for (int i = 0; i < clauses.count(); i++) {
      if (findLive(i, nowMillis) && item.lease() != Items.NO_LEASE) {
        leases |= KeySet.leaseBit(item.lease());
      }
      leases |= clauses.kind(i) == ClauseKind.PUT_LEASED ? KeySet.leaseBit(clauses.number(i)) : 0;
    }
    return leases;
  }

  /** Replaces the condition of each EXPIRE_IF of the drafted section by its outcome. */
  private void keepConditions(int section, ByteBuffer intent) {
    Clauses clauses = draft.clauses();
    for (int i = 0; i < clauses.count(); i++) {
      if (clauses.section(i) == section && clauses.kind(i) == ClauseKind.EXPIRE_IF) {
        long millis = ExpiryCondition.timeToLiveMillis(clauses.number(i));
        intent.putLong(
            TxnRecords.INTENT_HEAD_BYTES + clauses.numberOffset(i),
            ExpiryCondition.of(draft.hasWritten(i) ? ExpiryCondition.ALWAYS : 0, millis));
      }
    }
  }

  /** Points {@link #item} at the stored item of a parsed clause; false if it has none. */
  private boolean findLive(int clause, long nowMillis) {
    Clauses clauses = draft.clauses();
    int key = clauses.keyOffset(clause);
    long hash = engine.hash(clauses.buffer(), key, clauses.keyLength(clause));
    return engine.get(hash, clauses.buffer(), key, clauses.keyLength(clause), item)
        && item.expiresAtMillis() > nowMillis;
  }

  private static ByteBuffer proposalOf(ByteBuffer payload) {
    int clausesBytes = TransactionEntry.clausesBytes(payload, payload.capacity());
    return payload.slice(TxnStep.BODY + clausesBytes, TxnStep.proposalBytes(payload, 0));
  }

  private static ByteBuffer decisionOf(ByteBuffer proposal) {
    return proposal.slice(Integer.BYTES, proposal.capacity() - Integer.BYTES);
  }

  /** Drafts the proposed branch; false if a vote could lead to another decision. */
  private boolean draftProposal(long version, long nowMillis, ByteBuffer proposal) {
    ByteBuffer decision = decisionOf(proposal);
    int status = TxnDecision.decode(decision, 0, decision.capacity()).status();
    evaluate(Clauses.IF, version, nowMillis);
    int own = draft.results().get(0);
    if (draft.isOutgrown()
        || ResultCodes.isAbort(own)
        || (status == ResultCodes.THEN_RAN && own == ResultCodes.ELSE_RAN)) {
      return false;
    }
    if (!allowsLeases && usedLeases(nowMillis) != 0) {
      return false;
    }
    evaluate(ResultCodes.branchOf(status), version, nowMillis);
    return !draft.isOutgrown()
        && draft.results().get(0) == status
        && draft.resultsLength() <= proposal.getInt(0);
  }

  /** If the session rejects the decision, nothing changes. */
  private Outcome commitFused(long id, long version, ByteBuffer payload) {
    Outcome outcome = decide(id, version, decisionOf(proposalOf(payload)));
    if (outcome != Outcome.OK) {
      return outcome;
    }
    Outcome committed = transactions.commit();
    Check.that(committed == Outcome.RESULTS, "a fused draft is within its bounds");
    ByteBuffer receipt = putReceipt(id, version, payload, draft.resultsLength());
    workspace.results = receipt.position(receipt.capacity());
    return Outcome.RESULTS;
  }

  private ByteBuffer putReceipt(long id, long version, ByteBuffer payload, int resultsLength) {
    long coordinator = TxnStep.coordinator(payload, 0);
    return records.putReceipt(id, coordinator, draft.results(), resultsLength, version);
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
        return SessionAnswers.rejection(admission);
      }
      if (admission != SessionTable.NEW || records.isDecided(command)) {
        return Outcome.CAS_FAILED;
      }
    }
    records.put(TxnRecords.DECISION, id, body, version);
    return Outcome.OK;
  }

  private Outcome commit(long id, long version, ByteBuffer payload) {
    int status = payload.get(TxnStep.BODY);
    ByteBuffer receipt;
    if (hasIntent) {
      boolean hasRun = !ResultCodes.isAbort(status) && transactions.commit() == Outcome.RESULTS;
      receipt = putReceipt(id, version, payload, hasRun ? draft.resultsLength() : 0);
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
