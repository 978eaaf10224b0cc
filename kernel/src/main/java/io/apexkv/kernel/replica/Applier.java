package io.apexkv.kernel.replica;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.log.EntryRef;
import io.apexkv.kernel.state.EntryMachine;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.WriteBackpressure;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;

/**
 * Applies the committed entries of one group in log order, to its {@link EntryMachine}. It serves
 * each confirmed read exactly between the entries that it must and must not see: with index i,
 * after entry i and before entry i + 1. Only {@link FairReadScheduler} may answer one later.
 *
 * <p>While the engine fetches a key for an entry, nothing behind it moves, so results never depend
 * on the order in which a disk answers. A read of a key on disk holds nothing up ({@link
 * AsyncReads}).
 */
final class Applier implements WriteBackpressure {

  /** The pending writes, which wait for their entries. */
  interface Writes {

    /** An entry was applied. It begins at an offset, with its header. */
    void applied(long index, Outcome outcome, ByteBuffer buffer, int entry);
  }

  /** The reads that wait, the one with the lowest index first. */
  interface Reads {
    /** The index that the first read waits for; {@link Long#MAX_VALUE} if none waits. */
    long firstIndex();

    /** Makes the first read's key resident: {@link Engine#READY} or a ticket. */
    long prefetchFirst();

    /** Serves the first read; returns the bytes of its answer. */
    int serveFirst();

    /** Whether deferred reads must be answered before this entry. */
    boolean holdUp(long index);
  }

  private final KernelClock clock;
  private final Group group;
  private final EntryMachine machine;
  private final Snapshots snapshots;
  private final Slabs slabs;
  private final Knobs knobs;
  private final long number;
  private final EntryRun entryRun;
  private final Ahead ahead;
  private final EntryRef entry = new EntryRef();
  private final EntryRef next = new EntryRef();

  private long applied;

  /** The last entry whose key was prefetched. */
  private long touched;

  /** The last entry before the newest batch of {@link #readAppended}. */
  private long batchAfter;

  private long awaitedTicket = Engine.READY;

  Applier(
      KernelClock clock,
      Group group,
      EntryMachine machine,
      LogView log,
      Snapshots snapshots,
      Slabs slabs,
      Knobs knobs) {
    this.clock = clock;
    this.slabs = slabs;
    this.knobs = knobs;
    this.group = group;
    this.machine = machine;
    this.snapshots = snapshots;
    number = group.view().group();
    entryRun = new EntryRun(log);
    ahead = new Ahead(machine.engine());
  }

  Group raft() {
    return group;
  }

  EntryMachine machine() {
    return machine;
  }

  /** Index of the last entry applied; it only grows, one by one but for {@link #beginBehind}. */
  long applied() {
    return applied;
  }

  /** The client-visible version of the last applied entry. */
  long version() {
    return machine.versions().at(applied);
  }

  /** Resumes applying after {@code index}, which the state already includes. */
  void beginBehind(long index) {
    machine.loaded();
    machine.forgetBegun();
    machine.engine().applied(index);
    applied = index;
    touched = index;
    awaitedTicket = Engine.READY;
  }

  /** Frees the log reader for other groups while the state is discarded or a snapshot loads. */
  void release() {
    entryRun.release();
    machine.forgetBegun();
  }

  /** The engine has fetched what this ticket stands for. */
  void ready(long ticket) {
    if (ticket == awaitedTicket) {
      awaitedTicket = Engine.READY;
    }
  }

  /**
   * Runs until it is done, has to wait, or exhausts the budget. {@link #endFlush} has to follow.
   *
   * @param budgetBytes the limit on entries and answers, checked before each
   * @param reads null if the group has none
   * @return the bytes used; at least the budget if that stopped it, and it should run again
   */
  int run(int budgetBytes, Writes writes, @Nullable Reads reads) {
    int usedBytes = 0;
    while (awaitedTicket == Engine.READY && usedBytes < budgetBytes) {
      if (reads != null && reads.firstIndex() <= applied && !machine.isChanging()) {
        awaitedTicket = reads.prefetchFirst();
        usedBytes += awaitedTicket == Engine.READY ? reads.serveFirst() : 0;
      } else if (findEntry(reads)) {
        boolean wasChanging = machine.isChanging();
        boolean isApplied = applyEntry(budgetBytes - usedBytes, writes);
        usedBytes +=
            machine.workBytes() + (machine.engine().mayWait() ? Engine.LOOKUP_WORK_BYTES : 0);
        if (!isApplied || wasChanging) { // a snapshot can begin only between such entries
          if (isApplied || canResume()) {
            clock.requestFlush();
          }
          break;
        }
      } else {
        entryRun.release();
        if (entryRun.asked()) {
          // Avoids a deadlock: the group that holds the log reader may be waiting for these pins.
          machine.engine().unpin();
        }
        break;
      }
    }
    if (ahead.readsDisk()) {
      readAppended();
    }
    return usedBytes;
  }

  /** A disk read, a snapshot, a memtable flush and a long transaction each cause a flush later. */
  private boolean canResume() {
    return awaitedTicket == Engine.READY
        && machine.begun() == null
        && !machine.engine().isSweeping()
        && mayChange();
  }

  /** Points {@link #entry} at the next one, if it may be applied and is in memory. */
  private boolean findEntry(@Nullable Reads reads) {
    ByteBuffer begun = machine.begun();
    if (begun != null) {
      entry.set(begun, 0);
      return true;
    }
    return applied != group.view().commitIndex()
        && (reads == null || !reads.holdUp(applied + 1))
        && mayChange()
        && entryRun.find(group, applied + 1, entry);
  }

  @Override
  public boolean mayChange() {
    return snapshots.mayChange(number) && !slabs.awaitsRelief();
  }

  /** Applies the entry that was found; false if it has to wait. */
  private boolean applyEntry(int budgetBytes, Writes writes) {
    long index = applied + 1;
    Check.that(index <= group.view().commitIndex(), "only committed entries are applied", index);
    touchNext();
    Outcome outcome = machine.prepare(index, entry.buffer(), entry.offset(), budgetBytes, this);
    awaitedTicket = machine.ticket();
    if (outcome == Outcome.READY) {
      outcome = machine.apply(index, entry.buffer(), entry.offset());
    }

    if (outcome == Outcome.WAITS) {
      if (machine.begun() != null) {
        entryRun.release(); // the machine has a copy
      }
      return false;
    }
    machine.engine().unpin();
    machine.engine().applied(index);
    applied = index;
    group.applied(index, EntryCodec.bytes(entry.buffer(), entry.offset()));
    writes.applied(index, outcome, entry.buffer(), entry.offset());
    entryRun.next();
    return true;
  }

  /**
   * Prefetches the keys of this entry and the next ones, once each, so that cache misses overlap.
   */
  private void touchNext() {
    if (touched > applied) {
      return;
    }
    long end = Math.min(group.view().commitIndex(), applied + ahead.keys(knobs));
    touched = applied + 1;
    machine.addKey(ahead, entry.buffer(), entry.offset());
    next.set(entry.buffer(), entry.offset());
    while (touched < end && !ahead.isFull(knobs) && findFollowing()) {
      machine.addKey(ahead, next.buffer(), next.offset());
      touched++;
    }
    ahead.touch();
  }

  /** Advances {@link #next} past the last prefetched entry; false if the next is not in memory. */
  private boolean findFollowing() {
    if (touched - applied >= entryRun.count()) {
      return group.entryInTail(touched + 1, next);
    }
    next.set(next.buffer(), next.offset() + EntryCodec.bytes(next.buffer(), next.offset()));
    return true;
  }

  /**
   * Starts the disk reads of appended entries, so that they overlap with the log write and with
   * replication. At most two batches of keys are unapplied. If another leader replaces an entry,
   * its key is only read later.
   */
  private void readAppended() {
    if (ahead.pollTablesChanged()) { // or each entry would wait for its own reads of the new table
      touched = applied;
      batchAfter = applied;
    }
    if (applied >= batchAfter) {
      batchAfter = touched;
      ahead.touch();
    }
    long end = Math.min(group.view().lastIndex(), applied + ahead.keys(knobs));
    while (touched < end && !ahead.isFull(knobs) && group.entryInTail(touched + 1, next)) {
      machine.addKey(ahead, next.buffer(), next.offset());
      touched++;
    }
  }

  /** Asks for another flush if work is left. */
  void endFlush(@Nullable Reads reads) {
    if (awaitedTicket != Engine.READY && machine.engine().isBlocked()) {
      entryRun.release(); // other groups need the log reader
    }
    boolean hasWork =
        applied < group.view().commitIndex() || (reads != null && reads.firstIndex() <= applied);
    if (hasWork && awaitedTicket == Engine.READY && !entryRun.asked()) {
      group.visitAgain();
    }
  }
}
