package io.apexkv.kernel.state;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.mvcc.MvccStore;
import io.apexkv.kernel.mvcc.TxnReads;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.CurrentEntry.Stage;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LeaseLink;
import io.apexkv.kernel.store.SalvagePolicy;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.WriteBackpressure;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.LeaseStep;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * A group's replicated state machine: keys, values and sessions. It depends only on the log entries
 * (no clock, no local settings), so replicas are equal at equal indexes.
 *
 * <p>It chooses an {@link EntryHandler} for each entry, and advances log time. The {@link
 * CurrentEntry} has all progress that the handlers do not own.
 */
public final class StateMachine implements EntryMachine {

  private static final EntryHandler NO_EFFECT = _ -> Outcome.NONE;

  /** A command that meets an intent cannot wait, because the COMMIT is behind it. */
  private static final EntryHandler CONFLICT =
      entry -> entry.refuse(ErrorCause.TXN_CONFLICT.message());

  private final Knobs knobs;
  private final Engine engine;
  private final SessionTable sessions;
  private final TransactionWorkspace drafts;
  private final Versions versions = new Versions();
  private final TxnRecords records;
  private final DueKeys dueKeys;
  private final TtlReset ttlReset;
  private final CurrentEntry current;

  private final KeyEntries keys;
  private final Transactions transactions;
  private final TxnStepEntries txnSteps;
  private final LeaseStepEntries leaseSteps;
  private final LongTxnEntries longTxns;
  private final TickEntries ticks = new TickEntries(this);
  private final JumpEntries jumps;
  private final CheckEntries checks;
  private final SalvageEntries salvages;
  private final EntryHandler openings = this::openSession;
  private final EntryHandler closings = this::closeSession;

  /** Null unless this group stores the MVCC keyspaces. */
  private @Nullable RevisionEntries history;

  public StateMachine(
      long group, Engine engine, SessionTable sessions, TransactionWorkspace drafts, Knobs knobs) {
    this.knobs = knobs;
    this.engine = engine;
    this.sessions = sessions;
    this.drafts = drafts;
    records = new TxnRecords(engine, () -> drafts.mayHaveTxnRecords = true);
    dueKeys = new DueKeys(engine, records, knobs);
    ttlReset = new TtlReset(engine, sessions, knobs);
    current = new CurrentEntry(versions, knobs);
    keys = new KeyEntries(engine, sessions, dueKeys);
    LeaseKeys leaseKeys = new LeaseKeys(engine, records);
    transactions = new Transactions(engine, sessions, leaseKeys, drafts);
    leaseSteps = new LeaseStepEntries(group, engine, leaseKeys, drafts);
    txnSteps = new TxnStepEntries(engine, sessions, transactions, records, drafts);
    longTxns =
        new LongTxnEntries(this, new LongTransaction.Target(group, engine, sessions, drafts));
    jumps = new JumpEntries(this, knobs);
    checks = new CheckEntries(engine, knobs);
    salvages = new SalvageEntries(this, group, knobs);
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
    drafts.mayHaveProxies |= LeaseLink.seekProxy(engine, Long.MIN_VALUE, new ValueRef());
  }

  /** Attaches the MVCC keyspaces to this group. */
  public void keep(MvccStore revisions) {
    history = new RevisionEntries(revisions, sessions, versions, drafts);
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
    return current.ticket;
  }

  @Override
  public int workBytes() {
    return current.workBytes;
  }

  /** The payload of RESULTS, from 0 to its position. It is valid until any group's next entry. */
  public ByteBuffer results() {
    return drafts.results;
  }

  /** The error for the client of a refused entry. */
  public String refusal() {
    return current.refusal;
  }

  /** Sets the CHECK listener, and the tests for the CHECK entries that may be skipped. */
  public void onCheck(
      Consumer<PageDigest> listener, LongPredicate hasCheckBehind, LongPredicate isReplayedCheck) {
    checks.onCheck(listener, hasCheckBehind, isReplayedCheck);
  }

  public void onSalvage(Salvage.Arbiter arbiter) {
    salvages.onSalvage(arbiter);
  }

  @Override
  public void purgeStaleValues(SnapshotRecovery recovery, SalvagePolicy.Loss loss) {
    salvages.setPurge(new StaleValuePurge(engine, recovery, loss, knobs));
  }

  public DueKeys dueKeys() {
    return dueKeys;
  }

  public TtlReset ttlReset() {
    return ttlReset;
  }

  /** Whether the entry in progress resets TTLs after an outage. */
  public boolean isResettingTtls() {
    return ttlReset.isRunning(current.rest());
  }

  /** Whether the last command applied had been applied before, so that its old answer was given. */
  public boolean duplicate() {
    return current.duplicate;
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
        ahead.add(buffer, key + 4, buffer.getInt(key), keys.needsValue(code));
      }
      return;
    }
    int end = key + TransactionEntry.clausesBytes(buffer, entry + EntryCodec.bytes(buffer, entry));
    for (int at = key; at < end; at = Clauses.after(buffer, at)) {
      ahead.add(
          buffer, at + 4, buffer.getInt(at), Draft.needsValue(engine, Clauses.kindAt(buffer, at)));
    }
  }

  @Override
  public Outcome prepare(
      long index, ByteBuffer buffer, int entry, int budgetBytes, WriteBackpressure snapshot) {
    current.set(index, buffer, entry, budgetBytes, snapshot);
    if (!salvages.purgeBefore(current)) {
      return Outcome.WAITS;
    }
    if (current.stage() == Stage.NONE) {
      current.begin(handlerOf(current));
    }
    return current.prepare() ? Outcome.READY : Outcome.WAITS;
  }

  private EntryHandler handlerOf(CurrentEntry entry) {
    return switch (entry.kind()) {
      case EntryCodec.COMMAND -> meetsIntent(entry) ? CONFLICT : handlerOfCommand(entry);
      case EntryCodec.NOOP -> ticks;
      case EntryCodec.CONFIGURATION -> NO_EFFECT;
      case EntryCodec.JUMP -> jumps;
      case EntryCodec.CHECK -> checks;
      case EntryCodec.SALVAGE -> salvages;
      case EntryCodec.OPEN_SESSION -> openings;
      case EntryCodec.CLOSE_SESSION -> closings;
      default ->
          throw new IllegalStateException("entry " + entry.index + " has no kind: " + entry.kind());
    };
  }

  private EntryHandler handlerOfCommand(CurrentEntry entry) {
    return switch (LogEntry.operation(entry.buffer, entry.payload())) {
      case ClientCommand.TXN -> transactions;
      case ClientCommand.TXN_STEP ->
          LeaseStep.isAt(entry.buffer, entry.payload()) ? leaseSteps : txnSteps;
      case ClientCommand.LONG_TXN -> longTxns;
      case ClientCommand.HISTORY_WRITE -> Objects.requireNonNull(history);
      default -> keys;
    };
  }

  private boolean meetsIntent(CurrentEntry entry) {
    return records.hasIntents()
        && records.intentOn(KeySet.ofEntry(entry.buffer, entry.payload(), entry.payloadBytes()))
            != null;
  }

  @Override
  public Outcome apply(long index, ByteBuffer buffer, int entry) {
    Check.that(index == current.index, "the prepared entry is applied", index);
    if (current.isFinishing() || current.handler().appliesInPrepare()) {
      return current.apply();
    }
    current.workBytes = EntryCodec.bytes(buffer, entry) + (history == null ? 0 : history.end());
    long beforeMillis = sessions.logTimeMillis();
    sessions.expire(current.logTimeMillis());
    if (current.endsOutage()) {
      ttlReset.note(index, beforeMillis, current.logTimeMillis());
    }
    Outcome outcome = current.apply();
    Check.that(ttlReset.isAhead(), "a pending TTL reset is ahead of log time", index);
    return outcome;
  }

  private Outcome openSession(CurrentEntry entry) {
    return sessions.open(
            LogEntry.sessionOpened(entry.index, entry.buffer, entry.offset),
            LogEntry.window(entry.buffer, entry.payload()),
            LogEntry.timeToLiveMillis(entry.buffer, entry.payload()),
            LogEntry.sessionsAtMost(entry.buffer, entry.payload()))
        ? Outcome.OPENED
        : Outcome.TOO_MANY_SESSIONS;
  }

  private Outcome closeSession(CurrentEntry entry) {
    boolean wasOpen = sessions.close(LogEntry.session(entry.buffer, entry.payload()));
    return wasOpen ? Outcome.OK : Outcome.SESSION_EXPIRED;
  }

  /** Continues the MVCC part of a tick or a jump; true if none is left. */
  boolean maintainKeyspaces(CurrentEntry entry) {
    return history == null || history.prepare(entry);
  }

  /** Drops what the MVCC store has cached, and its entry in progress. */
  void forgetKeyspaces() {
    if (history != null) {
      history.revisions.forget();
    }
  }

  @Override
  public @Nullable ByteBuffer begun() {
    return current.stage() == Stage.NONE ? null : current.handler().copyOfEntry();
  }

  @Override
  public boolean isChanging() {
    return current.stage() != Stage.NONE
        && (current.isFinishing()
            || current.handler().isChanging()
            || (history != null && history.revisions.isApplying()));
  }

  @Override
  public void forgetBegun() {
    salvages.setPurge(null);
    forgetKeyspaces();
    current.abandon();
  }

  /** The inline READs of the entry that has just ended with RESULTS, if it has any. */
  public @Nullable TxnReads inlineReads(ByteBuffer buffer, int entry) {
    return history != null && history.equals(current.handler())
        ? history.inlineReads(buffer, entry)
        : null;
  }

  @Override
  public void audit() {
    if (salvages.isPurging()) {
      return;
    }
    records.audit();
    Check.that(records.isEmpty() || drafts.mayHaveTxnRecords, "a node with records scans them");
    if (!isChanging()) {
      LeaseLink.audit(engine);
    }
    if (history != null) {
      boolean isIdle = current.stage() == Stage.NONE;
      Check.that(!isIdle || !history.revisions.isApplying(), "MVCC work ends with its entry");
      history.revisions.audit();
    }
  }
}
