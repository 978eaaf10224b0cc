package io.apexkv.kernel.service;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.Proposal;
import io.apexkv.kernel.raft.ReadSlot;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * One group as its clients see it: writes go into the log and are answered when they are applied,
 * reads are answered between the entries that they must and must not see.
 */
final class GroupService implements Applier.Results {

  private final long number;
  private final Group raft;
  private final Engine engine;
  private final ServiceContext context;
  private final Forwards forwards;
  private final StateMachine machine;
  private final SessionTable sessions;
  private final NewSessions newSessions;
  private final Promises promises;
  private final Congestion congestion;
  private final ExpiryTicks ticks;
  private final WaitingReads waiting = new WaitingReads();
  private final PendingWrites writes = new PendingWrites();
  private final EntryRun entryRun;
  private final Ahead ahead;
  private final Applier applier;
  private final WriteAnswers writeAnswers;
  private final Request answering = new Request();
  private final ReadSlot confirmed = new ReadSlot();
  private final ReadTurns turns;

  /** The {@link Room} that was last refused for want of memory. */
  private long refusedRoom = Room.NONE;

  private boolean deposed;
  private boolean dropped;

  GroupService(Group raft, Engine engine, Slabs slabs, ServiceContext context, Forwards forwards) {
    number = raft.view().group();
    this.raft = raft;
    this.engine = engine;
    this.context = context;
    this.forwards = forwards;
    sessions =
        new SessionTable(
            slabs,
            (session, evicted) ->
                context.traces.add(Trace.SESSION_EXPIRED, number, session, evicted ? 1 : 0));
    machine = new StateMachine(engine, sessions);
    newSessions = new NewSessions(raft, sessions, slabs, context);
    entryRun = new EntryRun(context.log);
    ahead = new Ahead(engine);
    promises = new Promises(engine, sessions, slabs, context);
    congestion = new Congestion(raft, context);
    ticks = new ExpiryTicks(raft, engine, sessions, machine.freshTime(), context);
    Transactions transactions = new Transactions(engine, sessions, slabs, context.draft);
    LongTransaction.Target target =
        new LongTransaction.Target(number, engine, sessions, slabs, context);
    applier = new Applier(raft, machine, transactions, target, waiting, entryRun, ahead, this);
    writeAnswers = new WriteAnswers(context, sessions, newSessions, applier);
    ReadAnswers answers = new ReadAnswers(number, context, engine, sessions, applier);
    turns = new ReadTurns(raft, context, writes, answers);
  }

  long number() {
    return number;
  }

  Group raft() {
    return raft;
  }

  long applied() {
    return applier.applied();
  }

  /** See {@link Versions}. */
  long version() {
    return applier.version();
  }

  boolean isChanging() {
    return applier.isChanging();
  }

  Engine engine() {
    return engine;
  }

  NewSessions newSessions() {
    return newSessions;
  }

  Congestion congestion() {
    return congestion;
  }

  SessionTable sessions() {
    return sessions;
  }

  /** What snapshots see of the group. */
  GroupContents contents(ReplayOrder replayOrder) {
    return new GroupContents(context, raft, engine, sessions, applier, replayOrder);
  }

  /**
   * Appends an entry for a request on the leader; the request is answered now or when applied.
   *
   * @param room the {@link Room} that the entry may need
   */
  void write(Request request, Proposal proposal, long room) {
    if (isStalled(request)) {
      return;
    }
    boolean hasValue = Room.hasValue(room);
    // The log's last room is for deletions, and a transaction can be long though it stores nothing.
    boolean isLong = hasValue || proposal.payloadBytes() > 2 * Limits.MAX_KEY_BYTES;
    if (context.logFull(number, isLong)) {
      context.answers.error(
          request,
          (context.snapshots.waitsForRoom() ? "LOG_FULL" : "BUSY")
              + ": the log reached its budget of "
              + context.config.limits().logBudgetBytes()
              + " bytes; writes go on after the next snapshots. If this lasts, raise --log-budget");
      return;
    }
    List<Integer> fullDisks = raft.fullDisks(context.nowNanos, isLong);
    if (!fullDisks.isEmpty()) {
      boolean takesDeletions = raft.fullDisks(context.nowNanos, false).isEmpty();
      context.answers.error(request, DiskFull.message(fullDisks, takesDeletions));
      return;
    }
    if (room != Room.NONE && !Room.isUpkeep(room) && raft.majorityIsShort()) {
      refusedRoom = Room.withoutSlots(room, context.config.limits().maxValueBytes());
      refuse(
          Trace.MEMORY_FULL,
          Room.bytes(room),
          request,
          "BUSY: most nodes have no memory left for values of group "
              + number
              + "; delete some, or restart these nodes with more --memory");
      return;
    }
    if (!context.admission.mayAccept(Room.bytes(room))) {
      refuse(Trace.BUSY, request.origin, request, "BUSY: too many values wait to be replicated");
      return;
    }
    if (!promises.reserve(room)) {
      refusedRoom = Room.withoutSlots(room, context.config.limits().maxValueBytes());
      refuse(
          Trace.MEMORY_FULL,
          Room.bytes(room),
          request,
          !hasValue && !Room.isUpkeep(room)
              ? NewSessions.NO_MEMORY
              : "BUSY: the memory for values is used up, or promised to what is to be applied");
      return;
    }
    long index = raft.propose(context.nowNanos, context.wallMillis, proposal);
    if (index <= 0) {
      promises.cancel(room);
      refuse(Trace.BUSY, request.origin, request, "BUSY: too many entries wait to be replicated");
      return;
    }
    context.admission.admit(request);
    context.pace.wrote(context.nowNanos, proposal.payloadBytes(), request.ordered());
    writes.add(index, request, room);
    promises.appended(room);
    if (proposal.kind() == EntryCodec.OPEN_SESSION) {
      newSessions.appended();
    }
  }

  /** Whether this leader refused an entry for want of memory, and would do so again now. */
  boolean isRefusing() {
    if (refusedRoom == Room.NONE || !raft.isLeader()) {
      return false;
    }
    if (raft.majorityIsShort() || !promises.reserve(refusedRoom)) {
      return true;
    }
    promises.cancel(refusedRoom);
    refusedRoom = Room.NONE;
    return false;
  }

  /** Whether this leader can answer nobody, since an entry waits for memory; then it says so. */
  private boolean isStalled(Request request) {
    if (raft.view().isStalled()) {
      context.answers.error(
          request,
          "BUSY: node "
              + context.config.node()
              + ", which leads group "
              + number
              + ", has no memory for its next entry; restart it with more --memory");
    }
    return raft.view().isStalled();
  }

  private void refuse(Trace event, long first, Request request, String message) {
    context.traces.add(event, number, first, context.admission.pendingBytes());
    context.answers.error(request, message);
  }

  /**
   * Registers a read on the leader; the request is answered when its turn comes. It sees what its
   * connection wrote before: also an entry that waits to be committed.
   */
  void read(Request request, ByteBuffer buffer, int keyOffset, int keyLength) {
    if (isStalled(request)) {
      return;
    }
    long tick = ticks.indexFor(request, applier.applied(), buffer, keyOffset, keyLength);
    if (tick == ExpiryTicks.REFUSED) {
      context.answers.error(
          request, "BUSY: the key is due to expire, but the log takes no entry now; read again");
      return;
    }
    int slot = keep(request, buffer, keyOffset, keyLength);
    raft.registerRead(Math.max(tick, writes.lastIndexOf(request.origin)), slot);
  }

  /** Admits a read; returns its slot among the {@link PendingReads}. */
  int keep(Request request, ByteBuffer buffer, int keyOffset, int keyLength) {
    long hash = engine.hash(buffer, keyOffset, keyLength);
    context.admission.admit(request);
    return context.reads.add(request, hash, buffer, keyOffset, keyLength);
  }

  /** Serves one of the {@link ReplicaReads} before the next entry is applied. */
  void serveNext(int slot) {
    waiting.add(0, slot);
    raft.visitAgain();
  }

  /** The state is given up, and has not served these reads yet. */
  private void refuseReplicaReads() {
    while (!waiting.isEmpty()) {
      context.reads.request(waiting.firstSlot()).copyTo(answering);
      context.reads.remove(waiting.firstSlot());
      waiting.removeFirst();
      fail("BUSY: this node replaces or drops its replica of group " + number + "; read again");
    }
  }

  /**
   * Applies, serves and answers what has become possible.
   *
   * @param budgetBytes entries and answers at most
   * @param lastIndex the last entry that may be applied now
   * @return the bytes used; at least the budget if there is more to do
   */
  int flush(int budgetBytes, long lastIndex) {
    if (raft.view().isLoading()) {
      entryRun.release(); // others need the log meanwhile, maybe before this state may be loaded
      applier.endLong();
      refuseReplicaReads();
      return 0;
    }
    while (raft.pollRead(confirmed)) {
      Check.that(confirmed.confirmed(), "only confirmed reads are served", confirmed.cookie());
      int slot = (int) confirmed.cookie();
      waiting.add(confirmed.index(), slot);
      ahead.add(context.reads.hash(slot));
    }
    ahead.touch();
    int usedBytes = applier.run(budgetBytes, lastIndex);
    usedBytes = applier.isChanging() ? usedBytes : turns.flush(budgetBytes, usedBytes);
    ticks.flush(applier.applied());
    if (applier.hasMore() || !turns.isEmpty()) {
      raft.visitAgain();
    }
    if (applier.isStalled()) {
      entryRun.release();
    }
    if (applier.isStalled() != raft.view().isStalled()) {
      boolean stalled = applier.isStalled();
      Trace event = stalled ? Trace.REPLICA_STALLED : Trace.REPLICA_GOES_ON;
      context.traces.add(event, number, applier.applied(), 0);
      raft.setStalled(context.nowNanos, stalled);
      settleDeposed();
    }
    return usedBytes;
  }

  /** The engine has fetched a key. */
  void ready(long ticket) {
    if (!dropped) {
      applier.ready(ticket);
      raft.visitAgain();
    }
  }

  /**
   * This node drops its replica of the group: settles what is pending. The keys are left, for
   * {@link Engine#clear}.
   */
  void drop() {
    dropped = true;
    applier.endLong();
    settleDeposed();
    refuseReplicaReads();
    entryRun.release();
    sessions.free();
  }

  /** This node led the group and does no more. */
  void leadershipLost() {
    deposed = true;
  }

  /**
   * After leadership was lost: settles everything pending, before any later request is, in the
   * order in which it came. Nobody can say what becomes of the entries that were appended. The
   * reads have done nothing, and for clients that expect it they are done again elsewhere.
   */
  void settleDeposed() {
    if (!deposed) {
      return;
    }
    deposed = false;
    while (raft.pollRead(confirmed)) {
      waiting.add(0, (int) confirmed.cookie());
    }
    turns.giveBack(waiting);
    ArrayList<Integer> reads = new ArrayList<>();
    while (!waiting.isEmpty()) {
      reads.add(waiting.firstSlot());
      waiting.removeFirst();
    }
    reads.sort(Comparator.comparingLong(slot -> context.reads.request(slot).arrival));
    for (int slot : reads) {
      failWritesBefore(context.reads.request(slot).arrival);
      failRead(slot);
    }
    failWritesBefore(Long.MAX_VALUE);
    newSessions.deposed();
    forwards.recall(number);
  }

  private void failWritesBefore(long arrival) {
    while (writes.firstArrival() < arrival) {
      promises.release(writes.takeFirstReserved());
      writes.removeFirst(answering);
      if (answering.ordered()) {
        forwards.adopt(answering, number, null);
      } else {
        fail("UNKNOWN: leadership was lost before the entry was known to be committed");
      }
    }
  }

  private void failRead(int slot) {
    context.reads.request(slot).copyTo(answering);
    if (answering.ordered()) {
      forwards.adopt(answering, number, context.reads.frame(slot));
    } else {
      fail("NO_LEADER: leadership was lost; read again");
    }
    context.reads.remove(slot);
  }

  private void fail(String message) {
    finish(answering);
    context.answers.error(answering, message);
  }

  @Override
  public void applying(long index) {
    if (writes.firstIndex() == index) {
      promises.release(writes.takeFirstReserved());
    }
  }

  @Override
  public void applied(long index, StateMachine.Outcome outcome, ByteBuffer buffer, int payload) {
    if (machine.duplicate()) {
      context.traces.add(
          Trace.DUPLICATE_ANSWERED,
          number,
          LogEntry.session(buffer, payload),
          LogEntry.number(buffer, payload));
    }
    if (outcome == StateMachine.Outcome.OPENED) {
      context.traces.add(
          Trace.SESSION_OPENED, number, WriteAnswers.sessionOpened(index, buffer, payload), index);
    }
    if (outcome == StateMachine.Outcome.TOO_MANY_SESSIONS) {
      context.traces.add(Trace.SESSION_REFUSED, number, sessions.size(), index);
    }
    if (outcome == StateMachine.Outcome.JUMPED) {
      context.history(number).jumpTo(version());
    }
    if (writes.firstIndex() != index) {
      return;
    }
    writes.removeFirst(answering);
    finish(answering);
    if (EntryCodec.kind(buffer, payload - EntryCodec.HEADER_BYTES) == EntryCodec.COMMAND) {
      context.metrics.put(context.nowNanos - answering.startedNanos);
    }
    writeAnswers.answer(answering, outcome, index, buffer, payload);
  }

  @Override
  public long prefetch(int slot) {
    return engine.prefetch(context.reads.key(slot), 0, context.reads.keyLength(slot));
  }

  @Override
  public int serve(int slot) {
    return turns.serve(slot);
  }

  @Override
  public boolean mayApply(long index) {
    return !turns.holdsUp(index);
  }

  @Override
  public boolean mayChange() {
    return context.snapshots.mayChange(number);
  }

  private void finish(Request request) {
    context.admission.finish(request);
  }
}
