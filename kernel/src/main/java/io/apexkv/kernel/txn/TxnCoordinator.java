package io.apexkv.kernel.txn;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.state.TxnRecords;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.TxnDecision;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * The cross-partition transactions that this node coordinates: their clients, timeouts and memory.
 * {@link LinkPhase}, {@link QueuePhase}, {@link PreparePhase} and {@link CommitPhase} have the
 * protocol.
 */
public final class TxnCoordinator {

  static final String NOT_RUN =
      "BUSY: the transaction did not run, because a partition has no stable leader or its keys"
          + " stayed locked; try again";
  static final String IN_DOUBT =
      "UNKNOWN: the transaction may have committed; under a session, send it again";

  private static final String OVERLOADED =
      "BUSY: too many cross-partition transactions are in flight";
  private static final long TICK_NANOS = 10_000_000;
  private static final int PURPOSE_ID = 0x2FC1;

  /** The limit on clauses and results, which are on the heap up to three times. */
  private static final long MAX_BYTES = 16 << 20;

  /** What each participant adds to that. */
  private static final int PARTICIPANT_BYTES = 512;

  /** What each clause of a wide transaction adds: its place in the {@link KeyQueues}. */
  private static final int CLAUSE_BYTES = 192;

  final StepCalls calls;
  final KeyQueues queues = new KeyQueues();

  // Counters for the TxnReport.
  long committed;
  long conflicts;

  private final Config config;
  private final Placement placement;
  private final KernelClock clock;
  private final Lifecycle life;
  private final Admission admission;
  private final Answers answers;
  private final long seed;

  private final LongMap<PendingTxn> byAttempt = new LongMap<>();
  private final LongMap<PendingTxn> byCommand = new LongMap<>();
  private long reservedBytes;
  private long attempts;
  private long nextTickNanos = Long.MIN_VALUE;

  public TxnCoordinator(
      Config config,
      long seed,
      KernelClock clock,
      Lifecycle life,
      StepCalls calls,
      Admission admission,
      Answers answers) {
    this.config = config;
    this.seed = seed;
    this.clock = clock;
    this.life = life;
    this.calls = calls;
    this.admission = admission;
    this.answers = answers;
    placement = config.placement();
  }

  /**
   * Runs a client's transaction, whose first key is in a group that this node leads.
   *
   * @param maySlice whether the cluster's level has slices
   */
  public void begin(
      Request request,
      GroupService group,
      TxnDecision.Command command,
      Clauses clauses,
      boolean maySlice,
      boolean namesLeases) {
    PendingTxn earlier = byCommand.get(command.hash());
    if (earlier != null
        && earlier.command.session() == command.session()
        && earlier.group == group.number()) {
      addWaiter(earlier, request);
      return;
    }
    PendingTxn txn = new PendingTxn(group, command);
    txn.namesLeases = namesLeases;
    txn.maySlice = maySlice;
    TxnPlan plan =
        new TxnPlan(clauses, placement, maySlice ? new Slicer(config, new BitSet()) : null);
    int bytes = request.bytes + PARTICIPANT_BYTES * plan.groups.length;
    bytes += CLAUSE_BYTES * Math.max(0, clauses.count() - Clauses.MOST);
    // The rest of MAX_BYTES is left for results, so that admitted transactions can finish.
    int limitBytes = Math.max(bytes, config.knobs().get(Knob.TXN_COORDINATOR_BYTES));
    if (!reserve(txn, bytes, limitBytes)) {
      config.knobs().reached(Knob.TXN_COORDINATOR_BYTES);
      answers.error(request, OVERLOADED);
      return;
    }
    addWaiter(txn, request);
    txn.phase =
        clauses.indexOf(ClauseKind.PUT_LEASED) < 0
            ? new QueuePhase(this, txn, plan)
            : new LinkPhase(this, txn, clauses, placement);
    txn.phase.tick();
  }

  /** Finishes a stored decision, unless that is in progress. */
  void resume(GroupService group, long id, TxnDecision decision) {
    PendingTxn txn = new PendingTxn(group, decision.command());
    int bytes = decision.resultBytes() + PARTICIPANT_BYTES * decision.groups().length;
    if (!byAttempt.containsKey(id) && reserve(txn, bytes, MAX_BYTES)) {
      register(txn, id);
      txn.mayCommit = true;
      txn.phase = new CommitPhase(this, txn, decision, null);
      txn.phase.tick();
    }
  }

  /** Whether an attempt may still append its DECIDE, or is being finished. */
  public boolean isRunning(long id) {
    PendingTxn txn = byAttempt.get(id);
    return txn != null && txn.isLedHere();
  }

  /** Ends a transaction's current attempt, and gives it the id of the next one. */
  void beginAttempt(PendingTxn txn) {
    Check.that(!txn.mayCommit, "no attempt follows a DECIDE");
    remove(byAttempt, txn.id, txn);
    register(txn, Streams.draw(seed, PURPOSE_ID, life.bootId(), config.node(), ++attempts));
  }

  private void register(PendingTxn txn, long id) {
    txn.id = id;
    byAttempt.put(id, txn);
    if (txn.command.hasSession()) {
      byCommand.put(txn.command.hash(), txn);
    }
  }

  /** Returns the error for the client, or null. */
  @Nullable
  String reserveResults(PendingTxn txn, TxnDecision decision) {
    int maxBytes =
        TxnRecords.maxBytes(config.limits().maxValueBytes(), txn.maySlice)
            - TxnRecords.RECEIPT_HEAD_BYTES;
    int bytes = Math.max(decision.resultBytes(), decision.encodedBytes());
    if (bytes > maxBytes) {
      return "TOO_LARGE: a cross-partition transaction returns at most "
          + maxBytes
          + " bytes, this one "
          + bytes
          + "; split it";
    }
    return reserve(txn, decision.resultBytes(), MAX_BYTES) ? null : OVERLOADED;
  }

  /** Replaces a transaction's plan by one with more slices, if their memory is free. */
  void replan(PendingTxn txn, TxnPlan old, TxnPlan plan) {
    int added = Math.max(0, plan.groups.length - old.groups.length);
    if (!reserve(txn, PARTICIPANT_BYTES * added, MAX_BYTES)) {
      end(txn, OVERLOADED);
      return;
    }
    boolean isContended = !txn.contended.isEmpty();
    txn.contended.clear();
    txn.contended.set(0, plan.groups.length, isContended);
    txn.phase = new QueuePhase(this, txn, plan);
    txn.phase.tick();
  }

  private boolean reserve(PendingTxn txn, int bytes, long limitBytes) {
    if (reservedBytes + bytes > limitBytes) {
      return false;
    }
    reservedBytes += bytes;
    txn.reservedBytes += bytes;
    return true;
  }

  private void addWaiter(PendingTxn txn, Request request) {
    Request waiter = new Request();
    request.copyTo(waiter);
    admission.admit(waiter);
    txn.waiters.addLast(waiter);
  }

  private Request removeWaiter(PendingTxn txn) {
    Request waiter = txn.waiters.removeFirst();
    admission.finish(waiter);
    return waiter;
  }

  void answer(PendingTxn txn, ByteBuffer results) {
    while (!txn.waiters.isEmpty()) {
      admission.metrics().put(txn.waiters.getFirst());
      answers.results(removeWaiter(txn), results, 0, results.capacity());
    }
  }

  /** Forgets a transaction. Requests that still wait get the error. It may be called again. */
  void end(PendingTxn txn, String error) {
    while (!txn.waiters.isEmpty()) {
      answers.error(removeWaiter(txn), error);
    }
    remove(byAttempt, txn.id, txn);
    remove(byCommand, txn.command.hash(), txn);
    txn.phase = () -> {};
    txn.leaveQueues();
    reservedBytes -= txn.reservedBytes;
    txn.reservedBytes = 0;
    Check.that(
        !byAttempt.isEmpty() || reservedBytes == 0,
        "only running transactions reserve memory",
        reservedBytes);
    Check.that(!byAttempt.isEmpty() || queues.isEmpty(), "only running transactions queue");
    Check.that(byCommand.size() <= byAttempt.size(), "retries join only running transactions");
  }

  private static void remove(LongMap<PendingTxn> map, long key, PendingTxn txn) {
    if (txn.equals(map.get(key))) {
      map.remove(key);
    }
  }

  /** Retries and times out what is due. */
  public void flush() {
    if (clock.nowNanos() < nextDeadlineNanos()) {
      return;
    }
    nextTickNanos = clock.nowNanos() + TICK_NANOS;
    calls.expire();

    for (int i = byAttempt.first(); i >= 0; i = byAttempt.next(i)) {
      PendingTxn txn = byAttempt.valueAt(i);
      while (txn.hasOverdueWaiter(clock.nowNanos())) {
        boolean mayRun =
            txn.awaitRetry(clock.nowNanos()) || txn.mayCommit || txn.waiters.size() > 1;
        answers.error(removeWaiter(txn), mayRun ? IN_DOUBT : NOT_RUN);
      }
      txn.phase.tick();
    }
  }

  public long nextDeadlineNanos() {
    return byAttempt.isEmpty() && calls.isIdle()
        ? Long.MAX_VALUE
        : Math.max(nextTickNanos, clock.nowNanos());
  }

  /** The size at which a batch of slices ends, so that it fits the buffers of a link. */
  int batchBytes() {
    return config.limits().maxValueBytes() / 2;
  }

  long nowNanos() {
    return clock.nowNanos();
  }

  public long reservedBytes() {
    return reservedBytes;
  }

  /** Checks the indexes, the queues and the reserved memory against the transactions. */
  public void audit() {
    List<KeyQueues.Ticket> tickets = new ArrayList<>();
    long otherBytes = reservedBytes;
    for (int i = byAttempt.first(); i >= 0; i = byAttempt.next(i)) {
      PendingTxn txn = byAttempt.valueAt(i);
      Check.that(txn.id == byAttempt.keyAt(i), "only a transaction's current attempt runs");
      otherBytes -= txn.reservedBytes;
      if (txn.ticket != null) {
        tickets.add(txn.ticket);
      }
    }
    for (int i = byCommand.first(); i >= 0; i = byCommand.next(i)) {
      PendingTxn txn = byCommand.valueAt(i);
      Check.that(txn.equals(byAttempt.get(txn.id)), "a retry finds a transaction that runs");
    }
    Check.that(otherBytes == 0, "the memory of transactions adds up", otherBytes);
    queues.audit(tickets);
  }
}
