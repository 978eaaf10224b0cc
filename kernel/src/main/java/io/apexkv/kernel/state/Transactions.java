package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.session.KeptResults;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.ColdItems;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LeaseEnd;
import io.apexkv.kernel.store.Records;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.wire.Clauses;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;

/**
 * Applies the transactions of a group, each completely or not at all. All that may have to wait
 * comes first, and changes nothing that anybody can see:
 *
 * <ol>
 *   <li>{@link #prefetch} makes the keys resident.
 *   <li>{@link #draft} computes the new items and the results. If a key joins a lease that has some
 *       on disk, these are {@linkplain #counting counted}, and the steps begin again.
 *   <li>{@link #giveToSnapshot} saves the old items, if a snapshot needs them.
 *   <li>{@link #takeRoom} takes all memory.
 *   <li>{@link #commit} cannot fail, but may leave a {@linkplain #end rest}. Or else {@link
 *       #giveRoomBack}.
 * </ol>
 *
 * <p>After a wait the steps begin again, because other groups have used the {@link Draft}.
 */
final class Transactions {

  private final Engine engine;
  private final SessionTable sessions;
  private final Slabs slabs;
  private final Draft draft;
  private final LeaseKeys leaseKeys;
  private final Ahead ahead;

  /** The entry whose keys are being fetched, and how many of them are resident. */
  private long fetchedIndex;

  private int fetchedKeys;

  /** Counts the keys of the lease that a key of the next entry joins; null unless it has to. */
  private @Nullable KeySteps counting;

  private @Nullable KeySteps rest;

  // What the last draft needs; a stalled replica asks for it again when the entry has left memory.
  private long session;
  private long number;
  private long lowestUnanswered;
  private int items;
  private int count;
  private int leaseWorkBytes;

  /** By clause, a bit each: whether it deletes a cold key, whose tombstone needs a slot. */
  private long tombstones;

  // By slot: first those of the items, in the order of their clauses, and then that of the results.
  private long[] hashes = new long[0];
  private int[] neededBytes = new int[0];
  private int[] promisedBytes = new int[0];
  private long[] slots = new long[0];

  Transactions(Engine engine, SessionTable sessions, Slabs slabs, Draft draft) {
    this.engine = engine;
    this.sessions = sessions;
    this.slabs = slabs;
    this.draft = draft;
    leaseKeys = new LeaseKeys(engine);
    ahead = new Ahead(engine);
  }

  /** Takes up the flags in the header of the next entry. */
  void flags(int flags) {
    draft.leases().prepare(flags, counting == null ? 0 : counting.keys());
  }

  /** What has to be done before the next draft; null if nothing has. */
  @Nullable
  KeySteps counting() {
    return counting;
  }

  /** Whether the draft is void, because {@link #counting} has begun. */
  boolean beginsCounting() {
    DraftLeases leases = draft.leases();
    if (counting != null || leases.countedKeys() == 0) {
      return false;
    }
    counting =
        leaseKeys.coldCount(leases.guarded(), LeaseEnd.expiresAtMillis(leases.guardedEndMillis()));
    return counting != null;
  }

  /** Ends the entry, or gives it up. Returns the changes that a commit has left, or null. */
  @Nullable
  KeySteps end() {
    KeySteps left = rest;
    counting = null;
    rest = null;
    return left;
  }

  /** Takes up an entry; returns {@link Engine#READY}, or a ticket to wait for. */
  long prefetch(long index, ByteBuffer entry, int payload, int length) {
    Clauses clauses = draft.parse(entry, payload, length);
    session = LogEntry.session(entry, payload);
    number = LogEntry.number(entry, payload);
    lowestUnanswered = LogEntry.lowestUnanswered(entry, payload);
    fetchedKeys = index == fetchedIndex ? fetchedKeys : 0;
    if (index != fetchedIndex) {
      beginReads(clauses);
    }
    fetchedIndex = index;
    for (; fetchedKeys < clauses.count(); fetchedKeys++) {
      long ticket =
          engine.prefetch(entry, clauses.keyOffset(fetchedKeys), clauses.keyLength(fetchedKeys));
      if (ticket != Engine.READY) {
        return ticket;
      }
    }
    return pinAll(clauses);
  }

  /** The keys of one transaction wait for the disk together. */
  private void beginReads(Clauses clauses) {
    for (int i = 1; engine.cold() != null && i < clauses.count(); i++) {
      ahead.add(clauses.buffer(), clauses.keyOffset(i), clauses.keyLength(i));
    }
  }

  /** A key may have left memory while the entry waited for later ones. */
  private long pinAll(Clauses clauses) {
    ColdItems cold = engine.cold();
    long ticket = Engine.READY;
    for (int i = 0; cold != null && ticket == Engine.READY && i < clauses.count(); i++) {
      ticket = cold.pin(clauses.buffer(), clauses.keyOffset(i), clauses.keyLength(i));
    }
    return ticket;
  }

  /** Computes what the entry would do, and what it needs. */
  void draft(long version, long logTimeMillis) {
    draft.make(engine, version, logTimeMillis);
    count = 0;
    leaseWorkBytes = 0;
    tombstones = 0;
    for (int i = 0; i < draft.clauses().count(); i++) {
      if (draft.changes(i) && draft.item(i) != Draft.ABSENT) {
        need(draft.hash(i), Items.slotBytes(draft.items(), draft.item(i)), draft.promisedBytes(i));
      } else if (draft.changes(i) && isCold(i)) {
        int bytes = Items.bytes(draft.clauses().keyLength(i), 0);
        need(draft.hash(i), bytes, bytes);
        tombstones |= 1L << i;
      }
    }
    items = count;
    int resultsBytes = KeptResults.slotBytes(draft.resultsLength());
    if (session != 0 && resultsBytes > 0 && !draft.isOutgrown()) {
      need(0, resultsBytes, KeptResults.slotBytes(draft.resultsBound()));
    }
  }

  private boolean isCold(int clause) {
    Clauses clauses = draft.clauses();
    return engine.isCold(
        draft.hash(clause), clauses.buffer(), clauses.keyOffset(clause), clauses.keyLength(clause));
  }

  private void need(long hash, int bytes, int promised) {
    if (count == slots.length) {
      int capacity = 2 * count + 2;
      hashes = Arrays.copyOf(hashes, capacity);
      neededBytes = Arrays.copyOf(neededBytes, capacity);
      promisedBytes = Arrays.copyOf(promisedBytes, capacity);
      slots = new long[capacity];
    }
    hashes[count] = hash;
    neededBytes[count] = bytes;
    promisedBytes[count++] = promised;
  }

  /** Gives a snapshot the items that will change; false if it has no room for all of them yet. */
  boolean giveToSnapshot(SnapshotRoom snapshot) {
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
    long lease = draft.leases().changed();
    return lease == Items.NO_LEASE || leaseKeys.giveToSnapshot(lease, snapshot);
  }

  /** Takes all memory that the draft needs; false, and none is taken, if there is too little. */
  boolean takeRoom() {
    if (!sessions.makeRoom(session, number, lowestUnanswered)) {
      return false;
    }
    for (int i = 0; i < count; i++) {
      slots[i] = slabs.take(neededBytes[i], promisedBytes[i]);
      if (slots[i] == Records.NONE) {
        free(i);
        return false;
      }
    }
    if (!engine.hasRoomForKeys(hashes, items)) {
      giveRoomBack();
      return false;
    }
    return true;
  }

  /** Whether {@link #takeRoom} would succeed now, for the last draft of this group. */
  boolean hasRoom() {
    boolean hasRoom = takeRoom();
    free(hasRoom ? count : 0);
    return hasRoom;
  }

  /** The transaction is not applied. */
  void giveRoomBack() {
    free(count);
  }

  private void free(int taken) {
    for (int i = taken - 1; i >= 0; i--) {
      slabs.free(slots[i]);
    }
  }

  /** Makes the draft the state. One that is outgrown leaves no trace, so that it can be retried. */
  Outcome commit() {
    if (draft.isOutgrown()) {
      return Outcome.OUTGROWN;
    }
    Clauses clauses = draft.clauses();
    int next = 0;
    for (int i = 0; i < clauses.count(); i++) {
      if (draft.changes(i) && draft.item(i) == Draft.ABSENT) {
        if ((tombstones & 1L << i) != 0) {
          Objects.requireNonNull(engine.cold()).lendSlot(slots[next++]);
        }
        engine.delete(draft.hash(i), clauses.buffer(), clauses.keyOffset(i), clauses.keyLength(i));
      } else if (draft.changes(i)) {
        engine.store(slots[next++], draft.hash(i), draft.items(), draft.item(i));
      }
    }
    changeLease(draft.leases().changed(), draft.leases().changedEndMillis());
    if (session != 0) {
      long slot = count > items ? slots[items] : Records.NONE;
      sessions.rememberResults(session, number, slot, draft.results(), draft.resultsLength());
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
      rest = leaseKeys.coldChange(lease, oldMillis, endMillis);
    }
    if (lease != Items.NO_LEASE && rest == null) {
      leaseWorkBytes =
          endMillis == DraftLeases.REVOKED
              ? leaseKeys.revoke(lease)
              : leaseKeys.renew(lease, endMillis);
    }
  }

  /** The work of the last transaction, in bytes of entries that would take as long. */
  int workBytes() {
    return draft.workBytes() + leaseWorkBytes;
  }
}
