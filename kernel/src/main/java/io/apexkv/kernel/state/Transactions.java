package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.LeaseEnd;
import io.apexkv.kernel.store.WriteBackpressure;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;

/**
 * Applies the transactions of a group, each completely or not at all. All that may have to wait
 * comes first, and changes nothing that anybody can see:
 *
 * <ol>
 *   <li>{@link #prefetch} makes the keys resident.
 *   <li>The {@link Draft} computes the new items and the results. If a key joins a lease that has
 *       some on disk, these are counted, and the steps begin again.
 *   <li>{@link #giveToSnapshot} saves the old items, if a snapshot needs them.
 *   <li>{@link #commit} cannot fail, but may leave a rest: the keys of a lease.
 * </ol>
 *
 * <p>After a wait the steps begin again, because other groups have used the {@link Draft}.
 */
final class Transactions implements EntryHandler {

  private final Engine engine;
  private final SessionTable sessions;
  private final TransactionWorkspace workspace;
  private final Draft draft;
  private final LeaseKeys leaseKeys;
  private final Ahead ahead;

  /** The entry whose keys are being fetched, and how many of them are resident. */
  private long fetchedIndex;

  private int fetchedKeys;
  private long readAheadIndex;

  /** Counts the keys of the lease that a key of the next entry joins; null unless it has to. */
  private @Nullable IncrementalKeyTask counting;

  /** What the last commit has left. */
  private @Nullable IncrementalKeyTask rest;

  /** A copy of the results while the rest runs, because other groups will use the draft. */
  private ByteBuffer resultsOfRest = KeySpan.OPEN;

  // State of the last draft.
  private long session;
  private long number;

  Transactions(
      Engine engine, SessionTable sessions, LeaseKeys leaseKeys, TransactionWorkspace workspace) {
    this.engine = engine;
    this.sessions = sessions;
    this.workspace = workspace;
    draft = workspace.draft;
    this.leaseKeys = leaseKeys;
    ahead = new Ahead(engine);
  }

  @Override
  public boolean prepare(CurrentEntry entry) {
    if (!resumeCounting(entry)) {
      return false;
    }
    entry.ticket = prefetch(entry.index, entry.buffer, entry.payload(), entry.payloadBytes());
    if (entry.ticket != Engine.READY) {
      return false;
    }
    draft.make(engine, entry.version(), entry.logTimeMillis(), sessions.pendingTtlReset());
    return !beginsCounting() && giveToSnapshot(entry.snapshot);
  }

  @Override
  public Outcome apply(CurrentEntry entry) {
    long lowest = LogEntry.lowestUnanswered(entry.buffer, entry.payload());
    int admission = session == 0 ? SessionTable.NEW : sessions.admit(session, number, lowest);
    Outcome outcome;
    if (admission == SessionTable.NEW) {
      outcome = commit();
      workspace.results = draft.results();
    } else {
      outcome = entry.notApplied(admission);
    }
    entry.workBytes += draft.workBytes();
    return runRest(entry, outcome);
  }

  /** Ends an entry. Returns WAITS if its commit has left keys, and then {@link #finish} follows. */
  Outcome runRest(CurrentEntry entry, Outcome outcome) {
    boolean isDone = entry.run(rest);
    abandon();
    if (!isDone) {
      int bytes = workspace.results.position();
      resultsOfRest = KeySpan.copyOf(workspace.results, 0, bytes).position(bytes);
    }
    return isDone ? outcome : Outcome.WAITS;
  }

  @Override
  public Outcome finish(CurrentEntry entry) {
    workspace.results = resultsOfRest;
    return Outcome.RESULTS;
  }

  @Override
  public void abandon() {
    counting = null;
    rest = null;
  }

  /** Prepares the draft's leases for an entry; false while {@link #counting} continues. */
  boolean resumeCounting(CurrentEntry entry) {
    if (counting != null && !entry.resume(counting)) {
      return false;
    }
    int flags = EntryCodec.flags(entry.buffer, entry.offset);
    draft.leases().prepare(flags, counting == null ? 0 : counting.keys());
    return true;
  }

  /** Whether the draft is void, because {@link #counting} has begun. */
  boolean beginsCounting() {
    DraftLeases leases = draft.leases();
    if (counting != null || leases.countedKeys() == 0) {
      return false;
    }
    counting =
        leaseKeys.count(leases.guarded(), LeaseEnd.expiresAtMillis(leases.guardedEndMillis()));
    return counting != null;
  }

  /**
   * Parses an entry and fetches its keys; returns {@link Engine#READY}, or a ticket to wait for.
   */
  long prefetch(long index, ByteBuffer entry, int payload, int length) {
    Clauses clauses = draft.parse(entry, payload, length);
    session = LogEntry.session(entry, payload);
    number = LogEntry.number(entry, payload);
    fetchedKeys = index == fetchedIndex ? fetchedKeys : 0;

    fetchedIndex = index;
    for (; fetchedKeys < clauses.count(); fetchedKeys++) {
      long ticket =
          engine.prefetch(
              entry,
              clauses.keyOffset(fetchedKeys),
              clauses.keyLength(fetchedKeys),
              needsValue(fetchedKeys));
      if (ticket != Engine.READY) {
        readAhead(index, clauses);
        return ticket;
      }
    }
    return engine.mayWait() ? pinAll(clauses) : Engine.READY;
  }

  /** Starts the remaining reads once, in case the applier's were dropped or evicted. */
  private void readAhead(long index, Clauses clauses) {
    for (int i = fetchedKeys + 1; index != readAheadIndex && i < clauses.count(); i++) {
      ahead.add(clauses.buffer(), clauses.keyOffset(i), clauses.keyLength(i), needsValue(i));
    }
    readAheadIndex = index;
  }

  private boolean needsValue(int clause) {
    return Draft.needsValue(engine, draft.clauses().kind(clause));
  }

  /** A key may have left memory while the entry waited for later ones. */
  private long pinAll(Clauses clauses) {
    long ticket = Engine.READY;
    for (int i = 0; ticket == Engine.READY && i < clauses.count(); i++) {
      ticket =
          engine.pin(clauses.buffer(), clauses.keyOffset(i), clauses.keyLength(i), needsValue(i));
    }
    return ticket;
  }

  /** Passes the items that will change to a snapshot; false if its buffer is full. */
  boolean giveToSnapshot(WriteBackpressure snapshot) {
    Clauses clauses = draft.clauses();
    for (int i = 0; engine.isSweeping() && i < clauses.count(); i++) {
      if (draft.changes(i)) {
        if (!snapshot.mayChange()) {
          return false;
        }
        engine.giveToSweep(
            draft.hash(i), clauses.buffer(), clauses.keyOffset(i), clauses.keyLength(i));
      }
    }
    draft.reserve();
    return true;
  }

  /** Applies the draft. A draft that exceeds its bounds has no effect, so it can be retried. */
  Outcome commit() {
    draft.consume();
    if (draft.isOutgrown()) {
      return Outcome.OUTGROWN;
    }
    Clauses clauses = draft.clauses();
    for (int i = 0; i < clauses.count(); i++) {
      if (draft.changes(i) && draft.item(i) == Draft.ABSENT) {
        engine.delete(draft.hash(i), clauses.buffer(), clauses.keyOffset(i), clauses.keyLength(i));
      } else if (draft.changes(i)) {
        engine.store(draft.hash(i), draft.items(), draft.item(i));
      }
    }
    changeLease(draft.leases().changed(), draft.leases().changedEndMillis());
    if (session != 0) {
      sessions.rememberResults(session, number, draft.results(), draft.resultsLength());
    }
    return Outcome.RESULTS;
  }

  private void changeLease(long lease, long endMillis) {
    if (lease != Items.NO_LEASE) {
      long oldMillis = LeaseEnd.expiresAtMillis(draft.leases().changedOldEndMillis());
      rest = leaseKeys.change(lease, oldMillis, endMillis);
    }
  }
}
