package io.apexkv.kernel.state;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.mvcc.MvccStore;
import io.apexkv.kernel.mvcc.TxnReads;
import io.apexkv.kernel.session.KeptResults;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.SalvagePolicy;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.WriteBackpressure;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.Operation;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * A group's replicated state machine: keys, values and sessions. It depends only on the log entries
 * (no clock, no local settings), so replicas are equal at equal indexes.
 */
public final class StateMachine implements EntryMachine {

  private final Knobs knobs;
  private final Engine engine;
  private final SessionTable sessions;
  private final DueKeys dueKeys;
  private final TtlReset ttlReset;
  private Consumer<PageDigest> checks = page -> {};
  private LongPredicate isOvertaken = index -> false;
  private LongPredicate isReplayed = index -> false;
  private final TransactionWorkspace drafts;
  private final Transactions transactions;
  private final TxnRecords records;
  private final TxnStepEntries txnSteps;
  private final LongTransaction.Target target;
  private final Versions versions = new Versions();
  private @Nullable RevisionEntries history;
  private final Operation operation = new Operation();
  private final ValueRef current = new ValueRef();

  /** The next entry, if it is a long transaction that has begun. */
  private @Nullable LongTransaction running;

  /** The progress of a CHECK, and of a JUMP that invalidates versions. */
  private @Nullable PageHasher hasher;

  private @Nullable VersionInvalidator invalidator;

  /** The next entry, if it is a SALVAGE. */
  private @Nullable SalvageEntry salvage;

  /** From the salvage of a snapshot until its SALVAGE entry takes the purge over. */
  private @Nullable StaleValuePurge purge;

  private Salvage.Arbiter arbiter = (_, _, _) -> Salvage.Decision.WAIT;

  /** What is left of the next entry, which is applied but for some keys; and its results. */
  private @Nullable IncrementalKeyTask rest;

  private boolean isTtlReset;
  private ByteBuffer resultsOfRest = KeySpan.OPEN;

  // The result of the last entry.
  private long ticket = Engine.READY;
  private int workBytes;
  private boolean duplicate;
  private String refusal = "";

  // The last prepared entry; its key and value are in the operation.
  private boolean isTransaction;
  private boolean isHistoryWrite;
  private boolean isStep;
  private boolean meetsIntent;
  private int askedKind;
  private long askedSession;
  private long askedNumber;
  private long askedLowest;
  private WriteBackpressure askedSnapshot = () -> true;

  /** The engine's hash of the current command's key. */
  private long keyHash;

  public StateMachine(
      long group, Engine engine, SessionTable sessions, TransactionWorkspace drafts, Knobs knobs) {
    this.knobs = knobs;
    this.engine = engine;
    this.sessions = sessions;
    records = new TxnRecords(engine, () -> drafts.mayHaveTxnRecords = true);
    dueKeys = new DueKeys(engine, records, knobs);
    ttlReset = new TtlReset(engine, sessions, knobs);
    this.drafts = drafts;
    transactions = new Transactions(engine, sessions, drafts.draft);
    txnSteps = new TxnStepEntries(engine, sessions, transactions, records, drafts);
    target = new LongTransaction.Target(group, engine, sessions, drafts);
  }

  @Override
  public Engine engine() {
    return engine;
  }

  @Override
  public SessionTable sessions() {
    return sessions;
  }

  @Override
  public Versions versions() {
    return versions;
  }

  @Override
  public TxnRecords txnRecords() {
    return records;
  }

  @Override
  public void loaded() {
    records.reload();
  }

  /** Attaches the MVCC keyspaces to this group. */
  public void keep(MvccStore revisions) {
    history = new RevisionEntries(revisions, sessions, versions);
  }

  @Override
  public @Nullable MvccStore revisions() {
    return history == null ? null : history.revisions;
  }

  /** The log time from which an empty entry has work to do, or {@link Items#NEVER}. */
  public long dueMillis() {
    return Math.min(
        engine.firstExpiryMillis(), history == null ? Items.NEVER : history.revisions.dueMillis());
  }

  @Override
  public long ticket() {
    return ticket;
  }

  @Override
  public int workBytes() {
    return workBytes;
  }

  /** The payload of RESULTS, from 0 to its position. It is valid until any group's next entry. */
  public ByteBuffer results() {
    return drafts.results;
  }

  /** The error for the client of a refused entry. */
  public String refusal() {
    return refusal;
  }

  /** Sets the CHECK listener, and the tests for the CHECK entries that may be skipped. */
  public void onCheck(
      Consumer<PageDigest> listener, LongPredicate hasCheckBehind, LongPredicate isReplayedCheck) {
    isReplayed = isReplayedCheck;
    checks = listener;
    isOvertaken = hasCheckBehind;
  }

  public void onSalvage(Salvage.Arbiter newArbiter) {
    arbiter = newArbiter;
  }

  @Override
  public void purgeStaleValues(SnapshotRecovery recovery, SalvagePolicy.Loss loss) {
    purge = new StaleValuePurge(engine, recovery, loss, knobs);
  }

  public DueKeys dueKeys() {
    return dueKeys;
  }

  public TtlReset ttlReset() {
    return ttlReset;
  }

  /** Whether the entry in progress resets TTLs after an outage. */
  public boolean isResettingTtls() {
    return rest != null && isTtlReset;
  }

  /** Whether the last command applied had been applied before, so that its old answer was given. */
  public boolean duplicate() {
    return duplicate;
  }

  @Override
  public void addKey(Ahead ahead, ByteBuffer buffer, int entry) {
    if (EntryCodec.kind(buffer, entry) != EntryCodec.COMMAND) {
      return;
    }
    int payload = entry + EntryCodec.HEADER_BYTES;
    if (LogEntry.operation(buffer, payload) == ClientCommand.HISTORY_WRITE) {
      if (history != null) {
        history.addKeys(ahead, buffer, entry);
      }
      return;
    }
    int key = payload + LogEntry.OPERATION_PARTS;
    int code = LogEntry.operation(buffer, payload);
    if (!LogEntry.hasClauses(buffer, payload)) {
      if (code != ClientCommand.TXN_STEP) {
        ahead.add(buffer, key + 4, buffer.getInt(key), needsValue(code));
      }
      return;
    }
    int end = key + TransactionEntry.clausesBytes(buffer, entry + EntryCodec.bytes(buffer, entry));
    for (int at = key; at < end; at = Clauses.after(buffer, at)) {
      ahead.add(
          buffer, at + 4, buffer.getInt(at), Draft.needsValue(engine, Clauses.kindAt(buffer, at)));
    }
  }

  private boolean needsValue(int code) {
    return code == ClientCommand.CAS || engine.needsOldValues();
  }

  // Preparing.

  @Override
  public Outcome prepare(
      long index, ByteBuffer buffer, int entry, int budgetBytes, WriteBackpressure snapshot) {
    int payload = entry + EntryCodec.HEADER_BYTES;
    ticket = Engine.READY;
    workBytes = 0;
    if (purge != null && purge.blocksReplay()) {
      if (!purge.resumeBeforeReplay(budgetBytes, snapshot)) {
        ticket = purge.ticket();
        return Outcome.WAITS;
      }
      if (history != null) {
        history.revisions.forget(); // the purge has changed leases and metadata
      }
    }
    if (rest != null) {
      return resume(rest, budgetBytes, snapshot);
    }
    askedSnapshot = snapshot;
    askedKind = EntryCodec.kind(buffer, entry);
    int code = askedKind == EntryCodec.COMMAND ? LogEntry.operation(buffer, payload) : 0;
    isTransaction = code == ClientCommand.TXN;
    isHistoryWrite = code == ClientCommand.HISTORY_WRITE;
    isStep = code == ClientCommand.TXN_STEP;
    meetsIntent =
        code != 0
            && records.hasIntents()
            && records.intentOn(
                    KeySet.ofEntry(buffer, payload, EntryCodec.payloadBytes(buffer, entry)))
                != null;
    if (meetsIntent) {
      return Outcome.READY; // it cannot wait, because the COMMIT is behind it
    }
    if (isStep) {
      long millis = EntryCodec.logTimeMillis(buffer, entry);
      boolean isReady =
          txnSteps.prepare(index, versions.at(index), millis, payloadOf(buffer, entry), snapshot);
      ticket = txnSteps.ticket();
      return isReady ? Outcome.READY : Outcome.WAITS;
    }
    if (isHistoryWrite) {
      return runHistory(index, buffer, entry, budgetBytes, snapshot)
          ? Outcome.READY
          : Outcome.WAITS;
    }
    if (isTransaction) {
      return prepareTransaction(index, buffer, entry, budgetBytes, snapshot);
    }
    if (code == ClientCommand.LONG_TXN) {
      return runLong(index, buffer, entry, budgetBytes, snapshot);
    }
    if (askedKind == EntryCodec.COMMAND) {
      askedSession = LogEntry.session(buffer, payload);
      askedNumber = LogEntry.number(buffer, payload);
      askedLowest = LogEntry.lowestUnanswered(buffer, payload);
      parse(buffer, payload, EntryCodec.payloadBytes(buffer, entry));
      ticket =
          engine.prefetch(buffer, operation.keyOffset(), operation.keyLength(), needsValue(code));
    }
    // A jump may change any key, so it waits for a snapshot to end.
    boolean isReady =
        ticket == Engine.READY && !(askedKind == EntryCodec.JUMP && engine.isSweeping());
    boolean isUpkeep =
        history != null
            && ((askedKind == EntryCodec.NOOP
                    && (DueKeys.isUpkeep(buffer, entry) || endsOutage(buffer, entry)))
                || askedKind == EntryCodec.JUMP);
    if (!isReady || (isUpkeep && !runHistory(index, buffer, entry, budgetBytes, snapshot))) {
      return Outcome.WAITS;
    }
    return switch (askedKind) {
      case EntryCodec.CHECK -> prepareCheck(index, buffer, entry);
      case EntryCodec.JUMP -> prepareJump(index, buffer, payload, budgetBytes, snapshot);
      case EntryCodec.SALVAGE -> prepareSalvage(index, buffer, entry, budgetBytes, snapshot);
      default -> Outcome.READY;
    };
  }

  private Outcome prepareSalvage(
      long index, ByteBuffer buffer, int entry, int budgetBytes, WriteBackpressure snapshot) {
    if (salvage == null) {
      boolean endsRecovery = purge != null && purge.recovery.entryIndex == index;
      salvage = new SalvageEntry(this, buffer, entry, endsRecovery ? purge : null, knobs);
      purge = endsRecovery ? null : purge;
    }
    Salvage.Decision decision =
        salvage.hasBegun()
            ? Salvage.Decision.APPLY
            : arbiter.decide(target.group(), index, salvage.salvage);
    if (decision == Salvage.Decision.SKIP) {
      return Outcome.READY;
    }
    if (decision == Salvage.Decision.WAIT) {
      ticket = Salvage.TICKET;
      return Outcome.WAITS;
    }
    boolean isDone = salvage.resume(versions.at(index), budgetBytes, snapshot);
    ticket = salvage.ticket();
    return isDone ? Outcome.READY : Outcome.WAITS;
  }

  /**
   * A page with a corrupt SSTable is not compared, since it is repaired anyway. A lagging replica
   * skips pages on disk, because a slow disk would never catch up with the scrub. So does a replay,
   * which would read all data before the group serves.
   */
  private Outcome prepareCheck(long index, ByteBuffer buffer, int entry) {
    boolean isStale =
        isReplayed.test(index)
            || (isOvertaken.test(index) && !PageHasher.isDemanded(buffer, entry));
    if (hasher == null && engine.mayWait() && isStale) {
      return Outcome.READY;
    }
    hasher = hasher == null ? new PageHasher(engine, index, buffer, entry, knobs) : hasher;
    State end = hasher.hash();
    ticket = end == State.WAIT ? hasher.ticket() : Engine.READY;
    hasher = end == State.FAILED ? null : hasher;
    return end == State.WAIT ? Outcome.WAITS : Outcome.READY;
  }

  private Outcome prepareJump(
      long index, ByteBuffer payload, int offset, int budgetBytes, WriteBackpressure snapshot) {
    long sureVersion = payload.getLong(offset + Long.BYTES);
    if (sureVersion >= versions.at(index - 1)) {
      return Outcome.READY;
    }
    long newVersion = index + versions.offsetAfter(index, payload.getLong(offset));
    invalidator =
        invalidator == null
            ? new VersionInvalidator(engine, sureVersion, newVersion, knobs)
            : invalidator;
    Outcome outcome = invalidator.invalidate(budgetBytes, snapshot);
    workBytes = invalidator.workBytes();
    ticket = invalidator.ticket();
    return outcome;
  }

  private Outcome resume(IncrementalKeyTask steps, int budgetBytes, WriteBackpressure snapshot) {
    Outcome outcome = steps.resume(budgetBytes, snapshot);
    ticket = steps.ticket();
    workBytes = steps.workBytes();
    return outcome;
  }

  private Outcome prepareTransaction(
      long index, ByteBuffer buffer, int entry, int budgetBytes, WriteBackpressure snapshot) {
    IncrementalKeyTask counting = transactions.counting();
    if (counting != null && resume(counting, budgetBytes, snapshot) != Outcome.READY) {
      return Outcome.WAITS;
    }
    int payload = entry + EntryCodec.HEADER_BYTES;
    transactions.flags(EntryCodec.flags(buffer, entry));
    ticket = transactions.prefetch(index, buffer, payload, EntryCodec.payloadBytes(buffer, entry));
    if (ticket != Engine.READY) {
      return Outcome.WAITS;
    }
    transactions.draft(versions.at(index), EntryCodec.logTimeMillis(buffer, entry));
    return !transactions.beginsCounting() && transactions.giveToSnapshot(snapshot)
        ? Outcome.READY
        : Outcome.WAITS;
  }

  /** Applies an entry's MVCC changes; false if some are left. */
  private boolean runHistory(
      long index, ByteBuffer buffer, int entry, int budgetBytes, WriteBackpressure snapshot) {
    RevisionEntries entries = Objects.requireNonNull(history);
    entries.revisions.resume(budgetBytes, snapshot);
    boolean isDone = entries.resume(index, buffer, entry);
    ticket = entries.revisions.ticket();
    workBytes = entries.revisions.workBytes();
    return isDone;
  }

  /** A long transaction makes its changes here. It is ready when only its answer is left. */
  private Outcome runLong(
      long index, ByteBuffer buffer, int entry, int budgetBytes, WriteBackpressure snapshot) {
    if (running == null) {
      running = new LongTransaction(target, versions.at(index), buffer, entry);
    }
    workBytes = running.run(budgetBytes, snapshot);
    ticket = running.ticket();
    return running.isDone() ? Outcome.READY : Outcome.WAITS;
  }

  @Override
  public @Nullable ByteBuffer begun() {
    return running != null ? running.entry() : salvage != null ? salvage.entry : null;
  }

  @Override
  public boolean isChanging() {
    return (running != null && running.isChanging())
        || invalidator != null
        || (salvage != null && salvage.hasBegun())
        || (history != null && history.revisions.isApplying())
        || rest != null;
  }

  @Override
  public void forgetBegun() {
    purge = null;
    forgetEntry();
  }

  private void forgetEntry() {
    if (history != null) {
      history.revisions.forget();
    }
    transactions.end();
    rest = null;
    hasher = null;
    salvage = null;
    invalidator = null;
    if (running != null) {
      running.end();
      running = null;
    }
  }

  /** The inline READs of the entry that has just ended with RESULTS, if it has any. */
  public @Nullable TxnReads inlineReads(ByteBuffer buffer, int entry) {
    return history != null && isHistoryWrite ? history.inlineReads(buffer, entry) : null;
  }

  // Applying.

  @Override
  public Outcome apply(long index, ByteBuffer buffer, int entry) {
    duplicate = false;
    if (running != null) {
      return endLong(running);
    }
    int payload = entry + EntryCodec.HEADER_BYTES;
    if (rest != null) {
      return endRest(index, buffer, payload);
    }
    workBytes = EntryCodec.bytes(buffer, entry);
    if (history != null && history.revisions.isApplying()) {
      workBytes += history.revisions.workBytes();
      history.revisions.end();
    }
    if (history != null && isHistoryWrite) {
      int admitted = history.remember(buffer, payload);
      drafts.results = history.revisions.results();
      return admitted == SessionTable.NEW ? Outcome.RESULTS : notApplied(admitted);
    }
    long beforeMillis = sessions.logTimeMillis();
    long logTimeMillis = EntryCodec.logTimeMillis(buffer, entry);
    sessions.expire(logTimeMillis);
    isTtlReset = false;
    invalidateVersions();
    if (endsOutage(buffer, entry)) {
      ttlReset.note(index, beforeMillis, logTimeMillis);
    }
    if (ttlReset.isPending() && continuesTtlReset(buffer, entry)) {
      resetTtls(index, buffer, payload); // it leaves due keys to the next entry
    } else if (askedKind == EntryCodec.NOOP) {
      start(dueKeys.removeSome(buffer, entry));
    }
    Check.that(ttlReset.isAhead(), "a pending TTL reset is ahead of log time", index);
    if (rest != null) {
      return Outcome.WAITS;
    }
    return switch (askedKind) {
      case EntryCodec.NOOP, EntryCodec.CONFIGURATION -> Outcome.NONE;
      case EntryCodec.JUMP -> jump(index, buffer, payload);
      case EntryCodec.CHECK -> check();
      case EntryCodec.SALVAGE -> {
        salvage = null;
        yield Outcome.JUMPED; // watches get no events for the lost keys, so they must end
      }
      case EntryCodec.COMMAND -> {
        if (meetsIntent) {
          refusal = ErrorCause.TXN_CONFLICT.message();
          yield Outcome.REFUSED;
        }
        if (isStep) {
          yield applyStep(versions.at(index), payloadOf(buffer, entry));
        }
        yield isTransaction
            ? applyTransaction(buffer, payload)
            : applyCommand(versions.at(index), buffer);
      }
      case EntryCodec.OPEN_SESSION ->
          sessions.open(
                  LogEntry.sessionOpened(index, buffer, entry),
                  LogEntry.window(buffer, payload),
                  LogEntry.timeToLiveMillis(buffer, payload),
                  LogEntry.sessionsAtMost(buffer, payload))
              ? Outcome.OPENED
              : Outcome.TOO_MANY_SESSIONS;
      case EntryCodec.CLOSE_SESSION ->
          sessions.close(LogEntry.session(buffer, payload)) ? Outcome.OK : Outcome.SESSION_EXPIRED;
      default -> throw new IllegalStateException("entry " + index + " has no kind: " + askedKind);
    };
  }

  private static ByteBuffer payloadOf(ByteBuffer buffer, int entry) {
    return buffer.slice(entry + EntryCodec.HEADER_BYTES, EntryCodec.payloadBytes(buffer, entry));
  }

  private Outcome applyStep(long version, ByteBuffer payload) {
    Outcome outcome = txnSteps.apply(version, payload);
    if (outcome == Outcome.REFUSED) {
      refusal = ErrorCause.LEASE_ACROSS_PARTITIONS.message();
    }
    workBytes +=
        outcome == Outcome.RESULTS
            ? Math.max(transactions.workBytes(), drafts.results.position())
            : 0;
    return outcome;
  }

  private Outcome check() {
    if (hasher != null) {
      PageDigest page = hasher.page();
      hasher = null;
      workBytes += page.workBytes();
      checks.accept(page);
    }
    return Outcome.NONE;
  }

  /** Runs the steps of an entry at once. If they have to wait, they become its {@link #rest}. */
  private void start(@Nullable IncrementalKeyTask steps) {
    if (steps != null) {
      int budgetBytes = knobs.get(Knob.APPLY_BYTES) / 4; // enough to split few entries
      rest = steps.resume(budgetBytes, askedSnapshot) == Outcome.READY ? null : steps;
      workBytes += steps.workBytes();
    }
  }

  private Outcome endRest(long index, ByteBuffer payload, int offset) {
    rest = null;
    if (isTransaction) {
      drafts.results = resultsOfRest;
      return Outcome.RESULTS;
    }
    return askedKind == EntryCodec.JUMP ? jump(index, payload, offset) : Outcome.NONE;
  }

  private boolean endsOutage(ByteBuffer buffer, int entry) {
    return !isTransaction && EntryCodec.flags(buffer, entry) == EntryCodec.ENDS_OUTAGE;
  }

  /** A leader below level 3 has appended no steps, so its NOOP completes the reset. */
  private boolean continuesTtlReset(ByteBuffer buffer, int entry) {
    return DueKeys.hasHorizon(buffer, entry)
        ? DueKeys.isResetStep(buffer, entry)
        : askedKind == EntryCodec.NOOP || askedKind == EntryCodec.JUMP;
  }

  private void resetTtls(long index, ByteBuffer payload, int offset) {
    long version =
        askedKind == EntryCodec.JUMP
            ? index + versions.offsetAfter(index, payload.getLong(offset))
            : versions.at(index);
    isTtlReset = true;
    start(ttlReset.resume(version, DueKeys.isResetStep(payload, offset - EntryCodec.HEADER_BYTES)));
  }

  private Outcome jump(long index, ByteBuffer payload, int offset) {
    versions.jump(index, payload.getLong(offset));
    return Outcome.JUMPED;
  }

  private void invalidateVersions() {
    if (invalidator != null) {
      invalidator = null;
      sessions.clear(); // their cached answers have invalidated versions
    }
  }

  private Outcome applyCommand(long version, ByteBuffer payload) {
    if (askedSession == 0) {
      return execute(version, payload);
    }
    int admission = sessions.admit(askedSession, askedNumber, askedLowest);
    if (admission != SessionTable.NEW) {
      return notApplied(admission);
    }
    Outcome outcome = execute(version, payload);
    sessions.remember(askedSession, askedNumber, answer(outcome), result(version, outcome));
    return outcome;
  }

  private Outcome applyTransaction(ByteBuffer payload, int offset) {
    long session = LogEntry.session(payload, offset);
    long lowest = LogEntry.lowestUnanswered(payload, offset);
    int admission =
        session == 0
            ? SessionTable.NEW
            : sessions.admit(session, LogEntry.number(payload, offset), lowest);
    Outcome outcome;
    if (admission == SessionTable.NEW) {
      outcome = transactions.commit();
      drafts.results = transactions.results();
    } else {
      outcome = notApplied(admission);
    }
    workBytes += transactions.workBytes();
    start(transactions.end());
    if (rest != null) { // other groups will use the draft
      int bytes = drafts.results.position();
      resultsOfRest = KeySpan.copyOf(drafts.results, 0, bytes).position(bytes);
    }
    return rest == null ? outcome : Outcome.WAITS;
  }

  private Outcome endLong(LongTransaction done) {
    String problem = done.refusal();
    refusal = problem == null ? "" : problem;
    drafts.results = done.results();
    forgetEntry();
    return problem == null ? Outcome.RESULTS : Outcome.REFUSED;
  }

  private Outcome notApplied(int admission) {
    if (admission < SessionTable.NEW) {
      return rejection(admission);
    }
    duplicate = true;
    return KeptResults.areIn(admission) ? Outcome.KEPT_RESULTS : outcome(admission);
  }

  /** The outcome of a command that its session does not admit. */
  static Outcome rejection(int admission) {
    return switch (admission) {
      case SessionTable.EXPIRED -> Outcome.SESSION_EXPIRED;
      case SessionTable.FORGOTTEN -> Outcome.ALREADY_ANSWERED;
      default -> Outcome.BEYOND_WINDOW;
    };
  }

  /** What the answer to a command may say besides: the version that its key got, 0 if none. */
  private long result(long version, Outcome outcome) {
    return outcome == Outcome.OK && operation.stores() ? version : 0;
  }

  private Outcome execute(long version, ByteBuffer payload) {
    keyHash = engine.hash(payload, operation.keyOffset(), operation.keyLength());
    dueKeys.remove(
        sessions.logTimeMillis(), keyHash, payload, operation.keyOffset(), operation.keyLength());
    return switch (operation.code()) {
      case ClientCommand.PUT -> put(version, payload);
      case ClientCommand.DEL ->
          engine.delete(keyHash, payload, operation.keyOffset(), operation.keyLength())
              ? Outcome.OK
              : Outcome.NOT_FOUND;
      case ClientCommand.CAS -> holdsExpected(payload) ? put(version, payload) : Outcome.CAS_FAILED;
      default -> throw new IllegalStateException("no operation has code " + operation.code());
    };
  }

  private Outcome put(long version, ByteBuffer payload) {
    engine.put(
        keyHash,
        payload,
        operation.keyOffset(),
        operation.keyLength(),
        payload,
        operation.valueOffset(),
        operation.valueLength(),
        version);
    return Outcome.OK;
  }

  private boolean holdsExpected(ByteBuffer payload) {
    boolean present =
        engine.get(keyHash, payload, operation.keyOffset(), operation.keyLength(), current);
    if (present != operation.expectedPresent()) {
      return false;
    }
    if (operation.expectedVersion() != 0) {
      return current.changed() == operation.expectedVersion();
    }
    return !present
        || (current.length() == operation.expectedLength()
            && Bytes.equal(
                current.buffer(),
                current.offset(),
                payload,
                operation.expectedOffset(),
                current.length()));
  }

  /** Entries were validated before they were appended, and checksummed since. */
  private void parse(ByteBuffer payload, int offset, int length) {
    String problem =
        operation.parse(
            LogEntry.operation(payload, offset),
            payload,
            offset + LogEntry.OPERATION_PARTS,
            length - LogEntry.OPERATION_PARTS,
            Integer.MAX_VALUE);
    Check.that(problem == null, "a command in the log is well formed");
  }

  /** What a session table keeps of an outcome: the answer's code on the wire. */
  public static int answer(Outcome outcome) {
    return switch (outcome) {
      case OK -> ClientAnswer.OK;
      case NOT_FOUND -> ClientAnswer.NOT_FOUND;
      case CAS_FAILED -> ClientAnswer.CAS_FAILED;
      default -> throw new IllegalStateException(outcome + " is not an answer that is kept");
    };
  }

  private static Outcome outcome(int answer) {
    return switch (answer) {
      case ClientAnswer.OK -> Outcome.OK;
      case ClientAnswer.NOT_FOUND -> Outcome.NOT_FOUND;
      case ClientAnswer.CAS_FAILED -> Outcome.CAS_FAILED;
      default -> throw new IllegalStateException("no answer that is kept has code " + answer);
    };
  }
}
