package io.apexkv.kernel.service;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.raft.EntryRef;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Applies committed entries in log order, and serves each confirmed read exactly between the
 * entries that it must and must not see: with index i, after entry i and before entry i + 1. Only
 * {@link ReadTurns} may answer one later.
 *
 * <p>One thing at a time: while the engine fetches a key, for a read or an entry, nothing behind it
 * moves, so results never depend on the order in which a disk answers.
 */
final class Applier {

  /** Where applied entries and reads have their effect outside the state machine. */
  interface Results {
    /** An entry is applied next: what was promised to it is needed now, and not before. */
    void applying(long index);

    /** An entry was applied. */
    void applied(long index, StateMachine.Outcome outcome, ByteBuffer buffer, int payload);

    /** A read's turn has come and its key is resident: answer it; returns the answer's bytes. */
    int serve(int readSlot);

    /** False while reads that were put off must be answered before this entry. */
    boolean mayApply(long index);

    /** Makes a read's key resident: {@link Engine#READY} or a ticket. */
    long prefetch(int readSlot);

    /** Whether the state may change now: a snapshot may have to save a part of it first. */
    boolean mayChange();
  }

  private final Group group;
  private final StateMachine machine;
  private final Transactions transactions;
  private final LongTransaction.Target target;
  private final WaitingReads reads;
  private final EntryRun entryRun;
  private final Results results;
  private final Ahead ahead;
  private final EntryRef entry = new EntryRef();
  private final EntryRef next = new EntryRef();
  private long applied;

  /** The last entry whose key was touched. */
  private long touched;

  private long awaitedTicket = Engine.READY;
  private boolean stalled;

  /** Whether the entry that was found last is a transaction. */
  private boolean isTransaction;

  /** The next entry, if it is a long transaction that has begun. */
  private @Nullable LongTransaction running;

  Applier(
      Group group,
      StateMachine machine,
      Transactions transactions,
      LongTransaction.Target target,
      WaitingReads reads,
      EntryRun entryRun,
      Ahead ahead,
      Results results) {
    this.group = group;
    this.machine = machine;
    this.transactions = transactions;
    this.target = target;
    this.reads = reads;
    this.entryRun = entryRun;
    this.ahead = ahead;
    this.results = results;
  }

  /** The state is that after an entry; those behind it are applied from now on. */
  void beginBehind(long index) {
    endLong();
    applied = index;
    touched = index;
    awaitedTicket = Engine.READY;
    stalled = false;
  }

  /** Index of the last entry applied; it only grows, one by one but for {@link #beginBehind}. */
  long applied() {
    return applied;
  }

  /** The version of that entry: how far the state is for clients. */
  long version() {
    return versions().at(applied);
  }

  Versions versions() {
    return machine.versions();
  }

  /** Whether there is no memory for the next entry; {@link #run} tries it again. */
  boolean isStalled() {
    return stalled;
  }

  /** Whether {@link #run} may go on the next time, though nothing happens until then. */
  boolean hasMore() {
    boolean isWaiting = awaitedTicket != Engine.READY || entryRun.asked();
    boolean hasWork = applied < group.view().commitIndex() || reads.firstIndex() <= applied;
    return !isWaiting && hasWork;
  }

  /** The engine has fetched what this ticket stands for. */
  void ready(long ticket) {
    if (ticket == awaitedTicket) {
      awaitedTicket = Engine.READY;
    }
  }

  /**
   * Goes on until all is done, something must be waited for, or the budget is used up.
   *
   * @param budgetBytes entries and answers at most, counted before each
   * @param lastIndex the last entry whose turn has come; see {@link ReplayOrder}
   * @return the bytes used; at least the budget if it stopped for that, and so wants to run again
   */
  int run(int budgetBytes, long lastIndex) {
    int used = 0;
    while (awaitedTicket == Engine.READY && used < budgetBytes) {
      if (reads.firstIndex() <= applied && !isChanging()) {
        used += serveRead();
      } else if (running != null) {
        used += goOn(running, budgetBytes - used);
        if (running != null) {
          entryRun.release();
          return used;
        }
      } else if (applied == group.view().commitIndex()) {
        entryRun.release();
        return used;
      } else if (isDue(lastIndex) && mayHaveRoom() && results.mayChange() && findEntry()) {
        touchNext();
        int entryBytes = EntryCodec.bytes(entry.buffer(), entry.offset());
        if (beginsLong()) {
          continue;
        }
        if (!applyEntry()) {
          return used;
        }
        used += entryBytes + (isTransaction ? transactions.workBytes() : machine.workBytes());
      } else {
        entryRun.release();
        return used;
      }
    }
    return used;
  }

  private boolean isDue(long lastIndex) {
    return applied < lastIndex && results.mayApply(applied + 1);
  }

  private boolean beginsLong() {
    ByteBuffer buffer = entry.buffer();
    int payload = entry.offset() + EntryCodec.HEADER_BYTES;
    if (EntryCodec.kind(buffer, entry.offset()) == EntryCodec.COMMAND
        && LogEntry.operation(buffer, payload) == ClientCommand.LONG_TXN) {
      running = new LongTransaction(target, versions().at(applied + 1), buffer, entry.offset());
    }
    return running != null;
  }

  private int goOn(LongTransaction transaction, int budgetBytes) {
    int usedBytes = transaction.run(budgetBytes, results);
    awaitedTicket = transaction.ticket();
    stalled = transaction.isStalled();
    if (transaction.isDone()) {
      results.applying(applied + 1);
      ByteBuffer buffer = transaction.entry();
      finish(applied + 1, StateMachine.Outcome.LONG_ENDED, buffer, EntryCodec.HEADER_BYTES);
      endLong();
    }
    return usedBytes;
  }

  /** Answers the long transaction that has just been applied. */
  void answerLong(Request request) {
    Objects.requireNonNull(running).answer(request);
  }

  /** Forgets a long transaction: it is done, or the state is given up. */
  void endLong() {
    if (running != null) {
      running.end();
      running = null;
    }
  }

  /** Whether a long transaction has made only a part of its changes. Nobody may see this state. */
  boolean isChanging() {
    return running != null && running.isChanging();
  }

  /** Whether the next entry is worth being read again, if it was found to have no room. */
  private boolean mayHaveRoom() {
    return !stalled || (isTransaction ? transactions.hasRoom() : machine.hasRoom());
  }

  /** Serves the read whose turn it is, if its key is resident; returns the bytes of the answer. */
  private int serveRead() {
    int slot = reads.firstSlot();
    awaitedTicket = results.prefetch(slot);
    if (awaitedTicket != Engine.READY) {
      return 0;
    }
    reads.removeFirst();
    return results.serve(slot);
  }

  /** Points {@link #entry} at the next one to apply, or asks for it. */
  private boolean findEntry() {
    return entryRun.find(group, applied + 1, entry);
  }

  /** Lets this entry and the next ones wait for memory together, each once. */
  private void touchNext() {
    if (touched > applied) {
      return;
    }
    long end = Math.min(group.view().commitIndex(), applied + Ahead.KEYS);
    touched = applied + 1;
    addKey(entry);
    next.set(entry.buffer(), entry.offset());
    while (touched < end && findFollowing()) {
      addKey(next);
      touched++;
    }
    ahead.touch();
  }

  private void addKey(EntryRef of) {
    ByteBuffer buffer = of.buffer();
    if (EntryCodec.kind(buffer, of.offset()) == EntryCodec.COMMAND) {
      int key = of.offset() + EntryCodec.HEADER_BYTES + LogEntry.OPERATION_PARTS;
      ahead.add(buffer, key + 4, buffer.getInt(key));
    }
  }

  /** Moves {@link #next} on to the entry behind the last touched one, if that is in memory. */
  private boolean findFollowing() {
    if (touched - applied >= entryRun.count()) {
      return group.entryInTail(touched + 1, next);
    }
    next.set(next.buffer(), next.offset() + EntryCodec.bytes(next.buffer(), next.offset()));
    return true;
  }

  /** Applies the entry that was found; false if it has to wait, for its key or for memory. */
  private boolean applyEntry() {
    ByteBuffer buffer = entry.buffer();
    int kind = EntryCodec.kind(buffer, entry.offset());
    int payload = entry.offset() + EntryCodec.HEADER_BYTES;
    int payloadBytes = EntryCodec.payloadBytes(buffer, entry.offset());
    long index = applied + 1;
    Check.that(index <= group.view().commitIndex(), "only committed entries are applied", index);
    isTransaction =
        kind == EntryCodec.COMMAND && LogEntry.operation(buffer, payload) == ClientCommand.TXN;
    if (isTransaction) {
      return applyTransaction(index, buffer, payload, payloadBytes);
    }
    stalled = !machine.hasRoom(kind, buffer, payload, payloadBytes);
    if (stalled) {
      return false;
    }
    awaitedTicket = machine.prefetch(kind, buffer, payload, payloadBytes);
    long logTimeMillis = EntryCodec.logTimeMillis(buffer, entry.offset());
    int flags = EntryCodec.flags(buffer, entry.offset());
    if (awaitedTicket != Engine.READY
        || machine.waitsForSnapshot(kind, flags, logTimeMillis, results)) {
      return false;
    }
    results.applying(index);
    StateMachine.Outcome outcome =
        flags == EntryCodec.ENDS_OUTAGE
            ? machine.endOutage(index, kind, logTimeMillis, buffer, payload)
            : machine.apply(index, kind, logTimeMillis, buffer, payload, payloadBytes);
    finish(index, outcome, buffer, payload);
    return true;
  }

  private boolean applyTransaction(long index, ByteBuffer buffer, int payload, int payloadBytes) {
    stalled = false;
    transactions.flags(EntryCodec.flags(buffer, entry.offset()));
    awaitedTicket = transactions.prefetch(index, buffer, payload, payloadBytes);
    if (awaitedTicket != Engine.READY) {
      return false;
    }
    long logTimeMillis = EntryCodec.logTimeMillis(buffer, entry.offset());
    transactions.draft(versions().at(index), logTimeMillis);
    if (!transactions.giveToSnapshot(results)) {
      return false;
    }
    results.applying(index);
    stalled = !transactions.takeRoom();
    if (!stalled) {
      finish(index, machine.apply(transactions, logTimeMillis, buffer, payload), buffer, payload);
    }
    return !stalled;
  }

  private void finish(long index, StateMachine.Outcome outcome, ByteBuffer buffer, int payload) {
    applied = index;
    group.applied(index);
    results.applied(index, outcome, buffer, payload);
    if (!entryRun.isEmpty()) {
      entryRun.next();
    }
  }
}
