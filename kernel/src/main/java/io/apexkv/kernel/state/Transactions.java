package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LeaseEnd;
import io.apexkv.kernel.store.WriteBackpressure;
import io.apexkv.kernel.wire.Clauses;
import java.nio.ByteBuffer;

/**
 * Applies the transactions of a group, each completely or not at all. All that may have to wait
 * comes first, and changes nothing that anybody can see:
 *
 * <ol>
 *   <li>{@link #prefetch} makes the keys resident.
 *   <li>{@link #draft} computes the new items and the results. If a key joins a lease that has some
 *       on disk, these are {@linkplain #counting counted}, and the steps begin again.
 *   <li>{@link #giveToSnapshot} saves the old items, if a snapshot needs them.
 *   <li>{@link #commit} cannot fail, but may leave a {@linkplain #end rest}.
 * </ol>
 *
 * <p>After a wait the steps begin again, because other groups have used the {@link Draft}.
 */
final class Transactions {

  private final Engine engine;
  private final SessionTable sessions;
  private final Draft draft;
  private final LeaseKeys leaseKeys;
  private final Ahead ahead;

  /** The entry whose keys are being fetched, and how many of them are resident. */
  private long fetchedIndex;

  private int fetchedKeys;
  private long readAheadIndex;

  /** Counts the keys of the lease that a key of the next entry joins; null unless it has to. */
  private @Nullable IncrementalKeyTask counting;

  private @Nullable IncrementalKeyTask rest;

  // State of the last draft.
  private long session;
  private long number;

  Transactions(Engine engine, SessionTable sessions, Draft draft) {
    this.engine = engine;
    this.sessions = sessions;
    this.draft = draft;
    leaseKeys = new LeaseKeys(engine);
    ahead = new Ahead(engine);
  }

  /** Sets the flags from the next entry's header. */
  void flags(int flags) {
    draft.leases().prepare(flags, counting == null ? 0 : counting.keys());
  }

  /** What has to be done before the next draft; null if nothing has. */
  @Nullable
  IncrementalKeyTask counting() {
    return counting;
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

  /** Finishes or abandons the entry. Returns the changes that a commit has left, or null. */
  @Nullable
  IncrementalKeyTask end() {
    IncrementalKeyTask left = rest;
    counting = null;
    rest = null;
    return left;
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

  /** Computes what the entry would do. */
  void draft(long version, long logTimeMillis) {
    draft.make(engine, version, logTimeMillis, sessions.pendingTtlReset());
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
    return true;
  }

  /** Applies the draft. A draft that exceeds its bounds has no effect, so it can be retried. */
  Outcome commit() {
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

  /** The results of the draft, from 0 to the position. */
  ByteBuffer results() {
    return draft.results();
  }

  private void changeLease(long lease, long endMillis) {
    if (lease != Items.NO_LEASE) {
      long oldMillis = LeaseEnd.expiresAtMillis(draft.leases().changedOldEndMillis());
      rest = leaseKeys.change(lease, oldMillis, endMillis);
    }
  }

  /** The work of the last transaction, in bytes of entries that would take as long. */
  int workBytes() {
    return draft.workBytes();
  }
}
