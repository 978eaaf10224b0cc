package io.apexkv.kernel.replica;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.PendingReads;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.ReadSlot;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.watch.ReadSet;
import io.apexkv.kernel.wire.ReadStep;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;

/**
 * A group's linearizable reads: each waits for Raft's confirmation, and then for its read index.
 */
public final class GroupReads implements Applier.Reads {
  private static final String NO_TICK =
      "BUSY: the key is due to expire, but the log takes no entry now; read again";

  final KeyLocks locks;
  private final Applier applier;

  private final KernelClock clock;
  private final ExpiryTicks ticks;
  private final PendingWrites writes;
  private final PendingReads reads;
  private final ReadExecutor readAnswers;
  private final Admission admission;
  private final Answers answers;
  private final Group raft;
  private final Engine engine;
  private final FairReadScheduler turns;
  private final ReadDependencies dependencies;
  private final Ahead ahead;
  private final WaitingReads waiting = new WaitingReads();
  private final ReadSlot confirmed = new ReadSlot();

  GroupReads(
      Applier applier,
      KeyLocks locks,
      KernelClock clock,
      ExpiryTicks ticks,
      PendingWrites writes,
      PendingReads reads,
      ReadExecutor readAnswers,
      Admission admission,
      Answers answers) {
    this.applier = applier;
    this.locks = locks;
    this.clock = clock;
    this.ticks = ticks;
    this.writes = writes;
    this.reads = reads;
    this.readAnswers = readAnswers;
    this.admission = admission;
    this.answers = answers;
    raft = applier.raft();
    engine = applier.machine().engine();
    turns = new FairReadScheduler(applier, writes, reads, readAnswers, admission, locks);
    dependencies = new ReadDependencies(raft, writes, reads, readAnswers.scans, readAnswers.knobs);
    ahead = new Ahead(engine);
  }

  /**
   * Registers a read on the leader; the request is answered when its turn comes. It sees what its
   * connection wrote before, and every write before a receipt: also entries that wait to be
   * committed.
   */
  public void add(Request request, ByteBuffer buffer, int keyOffset, int keyLength) {
    long tick = ticks.indexFor(request, applier.applied(), buffer, keyOffset, keyLength);
    if (tick == ExpiryTicks.REFUSED) {
      answers.error(request, NO_TICK);
      return;
    }
    if (request.getsReceipt && request.isGet()) { // a reserved GET has had its promise before
      request.getsReceipt =
          tryPromise(request, buffer, keyOffset, keyLength) || request.isReserved();
    }
    int slot = keep(request, buffer, keyOffset, keyLength);
    if (request.getsReceipt) {
      writes.promise();
      answers.receipt(request);
    }
    register(Math.max(tick, dependencies.indexFor(slot)), slot);
  }

  /**
   * The space that a peer's GET of a key will need for its answer; -1 if it cannot be promised.
   *
   * @param writtenBytes the size of the largest write that may come before the GET
   */
  public int promisable(Request from, ByteBuffer key, int writtenBytes) {
    int largestBytes = Math.max(writtenBytes, writes.largestBytes());
    return readAnswers.promisable(from, engine, key, 0, key.capacity(), largestBytes);
  }

  /** Sets {@link Request#promisedBytes} of a GET; false if its answer may find no space. */
  public boolean tryPromise(Request get, ByteBuffer key, int offset, int length) {
    int bytes = readAnswers.promisable(get, engine, key, offset, length, writes.largestBytes());
    get.promisedBytes = Math.max(get.isReserved() ? get.promisedBytes : 0, bytes);
    return bytes >= 0;
  }

  private void register(long index, int slot) {
    raft.registerRead(clock.nowNanos(), Math.max(index, writes.promisedIndex()), slot);
  }

  /** Registers a step of a cross-partition read. Its VALIDATE confirms leadership for all steps. */
  public void addStep(Request request, ReadStep step, ReadSet set, ByteBuffer frame, int payload) {
    boolean seesExpiry = step.code() == ReadStep.VALIDATE;
    long tickIndex = ticks.indexForStep(request, applier.applied(), set, seesExpiry);
    if (tickIndex == ExpiryTicks.REFUSED) {
      answers.error(request, NO_TICK);
      return;
    }
    int slot = keep(request, frame, payload, ReadStep.CLAUSES);
    // A hold cannot stop the appended writes. Each would cost a cut another round.
    boolean drains = set.span != null && step.hold() != ReadStep.Hold.NONE && set.hasStale();
    long index = drains ? raft.view().lastIndex() : tickIndex;
    if (step.code() != ReadStep.COLLECT || !raft.leadsUpToDate()) {
      register(index, slot);
    } else {
      waiting.add(Math.max(index, raft.view().commitIndex()), slot);
      raft.visitAgain();
      clock.requestFlush();
    }
  }

  /** Admits a read; returns its slot among the {@link PendingReads}. */
  public int keep(Request request, ByteBuffer buffer, int keyOffset, int keyLength) {
    long hash = engine.hash(buffer, keyOffset, keyLength);
    admission.admit(request);
    return reads.add(request, hash, buffer, keyOffset, keyLength);
  }

  /**
   * Serves a read that needs no leader, before the next entry is applied. An MVCC read does not
   * wait for the end of a long entry either, because it sees only finished revisions.
   */
  public void serveNext(int slot) {
    if (reads.request(slot).isMvcc() && !raft.mayJump()) {
      readAnswers.answer(slot, applier);
      return;
    }
    waiting.add(0, slot);
    raft.visitAgain();
  }

  public boolean meetsIntent(int slot) {
    return readAnswers.meetsIntent(slot, applier.machine());
  }

  /** Takes the reads that Raft has confirmed. */
  void takeConfirmed() {
    while (raft.pollRead(confirmed)) {
      Check.that(confirmed.confirmed(), "only confirmed reads are served", confirmed.cookie());
      Check.that(
          confirmed.index() <= raft.view().lastIndex(),
          "a read waits for an entry of the log",
          confirmed.index());
      int slot = (int) confirmed.cookie();
      if (mayPassEntries(slot)) {
        readAnswers.answer(slot, applier);
      } else {
        waiting.add(confirmed.index(), slot);
        ahead.add(reads.hash(slot));
      }
    }
    ahead.touch();
  }

  /**
   * An MVCC read need not wait for a long deletion, or any other committed entry of this term, as
   * long as no replica has applied it. Then no client has seen the entry.
   */
  private boolean mayPassEntries(int slot) {
    Request request = reads.request(slot);
    return request.isMvcc()
        && raft.leadsUpToDate()
        && raft.isAheadOfFollowers()
        && !raft.mayJump()
        && writes.lastIndexOf(request.origin) <= applier.applied();
  }

  @Override
  public long firstIndex() {
    return waiting.firstIndex();
  }

  @Override
  public long prefetchFirst() {
    return turns.admit(waiting.firstSlot());
  }

  @Override
  public int serveFirst() {
    return turns.serve(removeFirst());
  }

  @Override
  public boolean holdUp(long index) {
    return turns.holdsUp(index);
  }

  FairReadScheduler turns() {
    return turns;
  }

  private int removeFirst() {
    int slot = waiting.firstSlot();
    waiting.removeFirst();
    return slot;
  }

  /** Fails all waiting reads, because the state is being discarded. */
  void refuseAll() {
    readAnswers.revisionReads.refuseAll(applier);
    long number = raft.view().group();
    while (!waiting.isEmpty()) {
      fail(
          removeFirst(),
          "BUSY: this node replaces or drops its replica of group " + number + "; read again");
    }
  }

  /**
   * Settles all reads and writes in arrival order after leadership is lost. Reads had no effect, so
   * they are retried elsewhere for clients that expect it, unless a receipt has fixed their place.
   */
  void failAll(GroupWrites between, RequestRerouter rerouter) {
    readAnswers.revisionReads.refuseAll(applier);
    while (raft.pollRead(confirmed)) {
      waiting.add(0, (int) confirmed.cookie());
    }
    turns.giveBack(waiting);
    ArrayList<Integer> slots = new ArrayList<>();
    while (!waiting.isEmpty()) {
      slots.add(removeFirst());
    }
    slots.sort(Comparator.comparingLong(slot -> reads.request(slot).arrival));
    for (int slot : slots) {
      between.failBefore(reads.request(slot).arrival, rerouter);
      failRead(slot, rerouter);
    }
    between.failBefore(Long.MAX_VALUE, rerouter);
  }

  private void failRead(int slot, RequestRerouter rerouter) {
    if (reads.request(slot).ordered() && !reads.request(slot).getsReceipt) {
      rerouter.adopt(reads.request(slot), raft.view().group(), reads.frame(slot));
      reads.remove(slot);
    } else {
      fail(slot, reads.request(slot).leadershipLostError());
    }
  }

  private void fail(int slot, String message) {
    admission.finish(reads.request(slot));
    answers.error(reads.request(slot), message);
    reads.remove(slot);
  }

  void audit() {
    waiting.audit();
    turns.audit();
    locks.audit();
  }
}
