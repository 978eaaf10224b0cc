package io.apexkv.kernel.service;

import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Slabs;

/** The memory that a group's leader has promised to entries that are not applied yet. */
final class Promises {

  private final Engine engine;
  private final SessionTable sessions;
  private final Slabs slabs;
  private final Admission admission;

  /** The transaction that is being appended, if a {@link Room} has slots. */
  private final TransactionEntry transaction;

  /** For each transaction with slots, in log order: how many it has, and their sizes. */
  private final LongQueue slots = new LongQueue();

  Promises(Engine engine, SessionTable sessions, Slabs slabs, ServiceContext context) {
    this.engine = engine;
    this.sessions = sessions;
    this.slabs = slabs;
    admission = context.admission;
    transaction = context.transactionEntry;
  }

  /** Promises room to the next entry; false, and nothing is promised, if there is too little. */
  boolean reserve(long room) {
    if (!reserveValues(room)) {
      return false;
    }
    if (Room.sessionBytes(room) == 0 || sessions.promise(Room.sessionBytes(room))) {
      admission.accepted(Room.bytes(room));
      return true;
    }
    cancelValues(room);
    return false;
  }

  private boolean reserveValues(long room) {
    if (!Room.hasSlots(room)) {
      int keyLength = Room.keyLength(room);
      return keyLength == 0 || engine.reserve(keyLength, Room.valueLength(room));
    }
    boolean isUpkeep = Room.isUpkeep(room);
    if (!isUpkeep && (!engine.prepare() || !engine.reserveKeys(transaction.slots()))) {
      return false;
    }
    for (int i = 0; i < transaction.slots(); i++) {
      int bytes = transaction.slotBytes(i);
      if (!(isUpkeep ? slabs.promiseForUpkeep(bytes) : slabs.promise(bytes))) {
        withdrawSlots(room, i);
        return false;
      }
    }
    return true;
  }

  /** The entry that was promised room last is in the log now. */
  void appended(long room) {
    if (Room.hasSlots(room)) {
      slots.addLast(transaction.slots());
      for (int i = 0; i < transaction.slots(); i++) {
        slots.addLast(transaction.slotBytes(i));
      }
    }
  }

  /** The entry that was promised room last does not enter the log. */
  void cancel(long room) {
    cancelValues(room);
    releaseSession(room);
  }

  /** The oldest entry that has a promise is applied next, or never by this leader. */
  void release(long room) {
    if (Room.hasSlots(room)) {
      releaseKeys(room, (int) slots.first());
      for (long left = slots.removeFirst(); left > 0; left--) {
        slabs.withdraw((int) slots.removeFirst());
      }
    } else {
      cancelValues(room);
    }
    releaseSession(room);
  }

  private void cancelValues(long room) {
    if (Room.keyLength(room) != 0) {
      engine.release(Room.keyLength(room), Room.valueLength(room));
    } else if (Room.hasSlots(room)) {
      withdrawSlots(room, transaction.slots());
    }
  }

  /** Withdraws the transaction's keys, and so many of its slots. */
  private void withdrawSlots(long room, int count) {
    releaseKeys(room, transaction.slots());
    for (int i = 0; i < count; i++) {
      slabs.withdraw(transaction.slotBytes(i));
    }
  }

  /** Upkeep adds no keys, so it was promised none. */
  private void releaseKeys(long room, int count) {
    if (!Room.isUpkeep(room)) {
      engine.releaseKeys(count);
    }
  }

  private void releaseSession(long room) {
    admission.accepted(-Room.bytes(room));
    if (Room.sessionBytes(room) != 0) {
      sessions.withdraw(Room.sessionBytes(room));
    }
  }
}
