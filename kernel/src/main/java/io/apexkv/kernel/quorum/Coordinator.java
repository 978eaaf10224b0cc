package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.quorum.storage.CopyAnswer;
import io.apexkv.kernel.quorum.storage.LocalLog;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.quorum.storage.Stamp;
import io.apexkv.kernel.quorum.storage.StoredKey;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Function;

/**
 * Takes calls to their quorum. Any node coordinates the requests that it gets.
 *
 * <ul>
 *   <li>A <b>write</b> has got its stamp here. It goes to all copies, and is done after W of them.
 *   <li>A <b>read</b> takes the highest stamp of R copies. If fewer than R have it, the read first
 *       writes it back.
 * </ul>
 *
 * An operation may arrive any number of times, so a call just asks again when in doubt ({@link
 * CallPlan}). Inputs only change a call; it acts in {@link #flush}.
 */
final class Coordinator implements Copies.AnswerSink {
  /** Servers that seem away may be heard again soon: calls wait for so many election timeouts. */
  static final int TIMEOUTS_WITHOUT_QUORUM = 2;

  private final Knobs knobs;
  private final Config config;
  private final KernelClock clock;
  private final StampClock stamps;
  private final PlacementView copyMap;
  private final RowWriter out;
  private final ByteBuffer scratch;
  private final KeptFrames kept;
  private final Copies local;
  private final CallPlan plan;
  private final LocalLog log;
  private final CallSender sender;
  private final KeyLanes lanes = new KeyLanes(this::start);
  private final Timing timing;

  /** By id: those that run. */
  private final LongMap<QuorumCall> calls = new LongMap<>();

  /** Those to which something happened. */
  private final ArrayDeque<QuorumCall> due = new ArrayDeque<>();

  /** Reads whose turn has come. They run as soon as there is room for their values. */
  private final ArrayDeque<QuorumCall> newReads = new ArrayDeque<>();

  /** Writes whose turn has come while this server frees memory. Others probably do so too. */
  private final ArrayDeque<QuorumCall> newWrites = new ArrayDeque<>();

  private final ArrayDeque<QuorumCall> free = new ArrayDeque<>();
  private long readBytes;
  private long reads;
  private long writes;
  private long sloppy;
  private long repairs;
  private long failed;

  Coordinator(
      Config config,
      KernelClock clock,
      StampClock stamps,
      PlacementView copyMap,
      RowWriter out,
      ByteBuffer scratch,
      KeptFrames kept,
      CallPlan plan,
      LocalLog log,
      Function<Copies.AnswerSink, Copies> copies) {
    knobs = config.knobs();
    this.config = config;
    this.clock = clock;
    this.stamps = stamps;
    this.copyMap = copyMap;
    this.out = out;
    this.scratch = scratch;
    this.kept = kept;
    local = copies.apply(this);
    this.plan = plan;
    this.log = log;
    sender = new CallSender(copyMap, out, kept, this::recycle);
    timing = config.timing();
  }

  /** This server's side as a copy. */
  Copies local() {
    return local;
  }

  KeyspaceReport.Counts counts() {
    return new KeyspaceReport.Counts(reads, writes, sloppy, repairs, failed);
  }

  /**
   * Begins a call with the operation at the beginning of the scratch.
   *
   * @param lane see {@link KeyLanes#enter}; 0 for none
   * @return false, and the listener hears nothing, if there is no room
   */
  boolean begin(CallListener listener, int cookie, long lane) {
    ByteBuffer op = scratch;
    int frame = kept.isNearlyFull() ? KeptFrames.NONE : kept.add(op, 0, RegisterOp.bytes(op, 0));
    if (frame == KeptFrames.NONE) {
      return false;
    }
    QuorumCall call = free.isEmpty() ? new QuorumCall() : free.removeLast();
    Check.that(call.isIdle(), "a pooled call is not in use");
    call.listener = listener;
    call.cookie = cookie;
    call.kind = RegisterOp.kind(op, 0);
    call.keyspace = StoredKey.keyspace(op, RegisterOp.key(0));
    call.partition = StoredKey.partition(op, RegisterOp.key(0));
    call.frame = frame;
    call.headBytes = RegisterOp.headBytes(op, 0);
    call.time = RegisterOp.time(op, 0);
    call.origin = RegisterOp.origin(op, 0);
    call.isStampOnly = call.isRead() && !RegisterOp.needsValue(op, 0);
    call.isSent = false;
    call.unrefused = 0;
    call.refuser = 0;
    call.beganNanos = clock.nowNanos();
    if (lane == 0) {
      start(call);
    } else {
      lanes.enter(call, lane);
    }
    return true;
  }

  /** As {@link #begin}, for a read of a client's key that needs no lane. */
  boolean beginRead(
      CallListener listener, int cookie, int keyspace, byte[] key, boolean needsValue) {
    RegisterOp.putRead(scratch, keyspace, key, needsValue);
    boolean hasBegun = begin(listener, cookie, 0);
    if (hasBegun) {
      local.expect(scratch, 0);
    }
    return hasBegun;
  }

  // Answers.

  /** Takes ASK_ANSWER; false if it is malformed. */
  boolean accept(int peer, boolean isNumbered, ByteBuffer buffer, int body, int end) {
    for (int row = body; row < end; ) {
      int op = row + Copies.ANSWER_HEAD_BYTES;
      if (!RegisterOp.isWhole(buffer, op, end - op, config.limits().maxValueBytes())
          || (buffer.get(op - 1) & 0xFF) >= CopyAnswer.ALL.length) {
        return false;
      }
      take(peer, isNumbered, buffer.getLong(row), CopyAnswer.ALL[buffer.get(op - 1)], buffer, op);
      row = op + RegisterOp.bytes(buffer, op);
    }
    return true;
  }

  @Override
  public void answered(int server, long id, CopyAnswer answer, ByteBuffer buffer, int op) {
    take(server, true, id, answer, buffer, op);
  }

  /** An answer, which may be the repetition of an earlier one unless {@code comesOnce}. */
  private void take(
      int server, boolean comesOnce, long id, CopyAnswer answer, ByteBuffer buffer, int op) {
    QuorumCall call = calls.get(id);
    PreferenceLists lists = call == null ? null : call.lists;
    if (call == null || lists == null) {
      return;
    }
    long from = lists.setOf(server);
    Canvass role = RegisterOp.kind(buffer, op).isForStandIn() ? call.standIns : call.copies;
    boolean isRead = call.kind == RegisterOp.Kind.READ;
    CopyAnswer result = isRead ? read(call, lists, from, answer, buffer, op) : answer;
    if (result.isRefusal()) {
      role.refused |= from;
      call.unrefused -= comesOnce ? 1 : 0;
      call.rejecting |= answer.isRejection() && role == call.copies ? from : 0;
      if (!isFutile(call)) {
        call.refusal = result;
        call.refuser = result == answer ? server : config.node();
      }
    } else {
      role.asked |= from;
      role.answered |= from;
    }
    touch(call);
  }

  /** Keeps the higher of a read's result and an answer. Returns what that answer counts as. */
  private CopyAnswer read(
      QuorumCall call,
      PreferenceLists lists,
      long from,
      CopyAnswer answer,
      ByteBuffer buffer,
      int op) {
    boolean isCopy = !RegisterOp.kind(buffer, op).isForStandIn();
    long time = RegisterOp.time(buffer, op);
    int origin = RegisterOp.origin(buffer, op);
    if (answer == CopyAnswer.LACKS && isCopy && (lists.old(call.partition) & from) != 0) {
      call.absentUpTo = Math.max(call.absentUpTo, time);
    }
    int order = Stamp.compare(time, origin, call.time, call.origin);
    if (answer != CopyAnswer.HAS || order < 0) {
      return answer;
    }
    if (order > 0 && !call.isStampOnly) {
      boolean hasKey = from == lists.self || hasKeyOf(call, buffer, op);
      int frame = hasKey ? kept.add(buffer, op, RegisterOp.bytes(buffer, op)) : KeptFrames.NONE;
      if (frame == KeptFrames.NONE) {
        return CopyAnswer.NO_ROOM;
      }
      kept.remove(call.frame);
      call.frame = frame;
      readBytes += kept.length(frame);
    }
    if (order > 0) {
      call.time = time;
      call.origin = origin;
      call.holders = 0;
      call.sawHint = !isCopy;
      stamps.see(time);
    }
    call.holders |= isCopy ? from : 0;
    return answer;
  }

  /** Whether a peer's answer has the key that was asked for. It may be written back. */
  private boolean hasKeyOf(QuorumCall call, ByteBuffer buffer, int op) {
    boolean isHint = RegisterOp.kind(buffer, op).isForStandIn();
    call.copy(kept, scratch, 0, call.headBytes);
    StoredKey.putArea(scratch, RegisterOp.key(0), isHint ? StoredKey.HINT : StoredKey.COPY);
    int keyLength = RegisterOp.keyLength(scratch, 0);
    return RegisterOp.keyLength(buffer, op) == keyLength
        && Bytes.equal(scratch, RegisterOp.key(0), buffer, RegisterOp.key(op), keyLength);
  }

  // The flush.

  /** Time has passed, or the map has changed: the next flush looks at every call. */
  void touchAll() {
    for (int i = calls.first(); i >= 0; i = calls.next(i)) {
      touch(calls.valueAt(i));
    }
  }

  private void touch(QuorumCall call) {
    if (!call.isDue) {
      call.isDue = true;
      due.addLast(call);
    }
  }

  private void start(QuorumCall call) {
    if (call.isRead()) {
      newReads.addLast(call);
    } else if (!newWrites.isEmpty() || waitsForMemory(call)) {
      newWrites.addLast(call);
    } else {
      touch(call);
    }
  }

  private boolean waitsForMemory(QuorumCall call) {
    return log.awaitsMemory(kept.length(call.frame))
        && clock.nowNanos() - call.beganNanos < timing.patienceNanos() / 4;
  }

  /** Whether {@link #flush} has something to do at once. */
  boolean hasMore() {
    int largestBytes = RegisterOp.MAX_HEAD_BYTES + config.limits().maxValueBytes();
    return !newReads.isEmpty() && (calls.isEmpty() || kept.fits(largestBytes));
  }

  void flush() {
    while (!newWrites.isEmpty() && !waitsForMemory(newWrites.getFirst())) {
      touch(newWrites.removeFirst());
    }
    long endBytes = readBytes + knobs.get(Knob.QUORUM_READ_BYTES);
    while (!due.isEmpty()
        || (hasMore() && knobs.hasLeft(Knob.QUORUM_READ_BYTES, endBytes - readBytes))) {
      QuorumCall call = due.isEmpty() ? newReads.removeFirst() : due.removeFirst();
      call.isDue = false;
      advance(call);
    }
    sender.flush();
    local.flush();
  }

  private void advance(QuorumCall call) {
    Check.that(call.listener != null, "an ended call does not advance");
    PreferenceLists lists = copyMap.placed().get(call.keyspace);
    long ageNanos = clock.nowNanos() - call.beganNanos;
    if (lists == null || (call.id == 0 && ageNanos >= timing.patienceNanos() / 2)) {
      fail(call, lists == null ? CallErrors.dropped(call) : CallErrors.neverRan());
      return;
    }
    if (call.id == 0) {
      call.runsSinceNanos = clock.nowNanos();
      call.retryAtNanos = clock.nowNanos() + 1;
      call.askedNanos = clock.nowNanos();
    }
    if (lists != call.lists) {
      call.restart(lists);
      rename(call);
    }
    if (isFutile(call)) {
      fail(call, CallErrors.noQuorum(call, lists));
      return;
    }
    if (concludes(call, lists)) {
      return;
    }
    boolean isHopeless = plan.ask(call, lists) ? isRejected(call, lists) : isHopeless(call, lists);
    boolean isLate = isHopeless || plan.isOverdue(call, lists, call.runsSinceNanos);
    if (isLate && call.kind == RegisterOp.Kind.REPAIR && lists.keyspace.settings().isSloppy()) {
      succeed(call, true);
    } else if (isHopeless
        || out.isExpired(clock.nowNanos(), call.beganNanos, timing.patienceNanos())) {
      boolean reachesEnough = Long.bitCount(lists.reachable) >= lists.keyspace.settings().write();
      boolean isClock = reachesEnough && plan.isStampInDoubt(call, lists);
      fail(call, isClock ? CallErrors.WRONG_CLOCK : CallErrors.noQuorum(call, lists));
    } else {
      askLocal(call, call.copies, lists);
      askLocal(call, call.standIns, lists);
      sender.add(call);
    }
  }

  /**
   * Whether a call that reaches too few servers gives up. A write that was sent waits for answers.
   */
  private boolean isHopeless(QuorumCall call, PreferenceLists lists) {
    long sinceNanos = Math.min(call.beganNanos, lists.reachableSinceNanos);
    return (call.isRead() || !call.isSent)
        && clock.nowNanos() - sinceNanos >= TIMEOUTS_WITHOUT_QUORUM * timing.electionTimeoutNanos();
  }

  /**
   * Whether a write would lose against a stamp from the future, even if W other servers took it.
   */
  private static boolean isFutile(QuorumCall call) {
    return call.refuser != 0 && call.refusal == CopyAnswer.BEHIND;
  }

  /**
   * Whether so many copies have rejected a write, for an election timeout, that the rest is too
   * few. If nobody has taken it, it waits a while for the last refusals: then it has surely failed.
   */
  private boolean isRejected(QuorumCall call, PreferenceLists lists) {
    long rejecting = call.rejecting & ~call.copies.answered;
    boolean mayBeRefused =
        call.unrefused > 0 && (call.copies.answered | call.standIns.answered) == 0;
    long waitNanos = timing.electionTimeoutNanos() + (mayBeRefused ? timing.overdueNanos() : 0);
    return rejecting != 0
        && !call.isRead()
        && clock.nowNanos() - call.runsSinceNanos >= waitNanos
        && !lists.isMet(
            call.partition, ~rejecting, call.standIns.asked, lists.keyspace.settings().write());
  }

  /** Ends a call if it has the answers that it needs. */
  private boolean concludes(QuorumCall call, PreferenceLists lists) {
    int needed = call.needed(lists.keyspace.settings());
    long answered = call.copies.answered;
    if (!lists.isMet(call.partition, answered, call.standIns.answered, needed)) {
      return false;
    }
    boolean isSloppy = !lists.isMet(call.partition, answered, 0, needed);
    if (call.kind != RegisterOp.Kind.READ) {
      succeed(call, isSloppy);
    } else if (call.time == 0 && (answered & lists.old(call.partition)) == 0) {
      fail(call, CallErrors.noQuorum(call, lists)); // stand-ins can't know that a key is absent
    } else if (call.time <= call.absentUpTo) {
      call.time = call.absentUpTo; // it was deleted, and the tombstone is forgotten
      call.origin = Stamp.ABSENT;
      succeed(call, isSloppy);
    } else if (isSloppy || call.sawHint) {
      succeed(call, true);
    } else if (lists.isMet(call.partition, call.holders, 0, needed)) {
      succeed(call, false);
    } else if (call.isStampOnly) {
      call.isStampOnly = false; // read repair needs the value
      call.restart(lists);
      rename(call);
    } else {
      repairs++;
      call.beginRepair();
      rename(call);
    }
    return call.listener == null;
  }

  /** Gives a call a new id: answers to its earlier questions are ignored. */
  private void rename(QuorumCall call) {
    calls.remove(call.id);
    call.id = out.nextId();
    calls.put(call.id, call);
  }

  private void askLocal(QuorumCall call, Canvass role, PreferenceLists lists) {
    if ((role.unsent & lists.self) != 0) {
      role.unsent &= ~lists.self;
      call.putOp(kept, scratch, 0, lists.keyspace.epoch(), role == call.standIns);
      call.sent();
      local.ask(config.node(), call.id, scratch, 0);
    }
  }

  private void succeed(QuorumCall call, boolean isSloppy) {
    Check.that(isSloppy || call.hasQuorum(), "R or W copies confirm a strict answer");
    boolean hasValue = call.isRead() && !Stamp.isTombstone(call.origin);
    call.copy(kept, scratch, 0, hasValue ? kept.length(call.frame) : call.headBytes);
    reads += call.isRead() ? 1 : 0;
    writes += call.kind == RegisterOp.Kind.WRITE ? 1 : 0;
    sloppy += isSloppy ? 1 : 0;
    end(call).succeeded(call.cookie, scratch, isSloppy);
  }

  private void fail(QuorumCall call, String error) {
    failed += call.kind == RegisterOp.Kind.DELIVERY ? 0 : 1;
    end(call).failed(call.cookie, error);
  }

  /** Copies that have not got a write yet will find it when they compare. */
  private CallListener end(QuorumCall call) {
    CallListener listener = Objects.requireNonNull(call.listener);
    calls.remove(call.id);
    kept.remove(call.frame);
    lanes.leave(call);
    call.listener = null;
    call.id = 0;
    call.lists = null;
    call.copies.clear();
    call.standIns.clear();
    recycle(call);
    return listener;
  }

  private void recycle(QuorumCall call) {
    if (call.listener == null && !call.isSending) {
      free.addLast(call);
    }
  }

  /** Checks the running calls, their lanes, and this server's side as a copy. */
  void audit() {
    for (int i = calls.first(); i >= 0; i = calls.next(i)) {
      QuorumCall call = calls.valueAt(i);
      Check.that(call.id == calls.keyAt(i), "only answers to a call's last question reach it");
      Check.that(
          call.isSending || (call.copies.unsent | call.standIns.unsent) == 0,
          "an unsent question waits for room");
      Check.that(
          !call.isRead() || (call.holders & ~call.copies.answered) == 0,
          "a read counts only the holders that have answered it");
      Check.that(
          call.kind != RegisterOp.Kind.DELIVERY || call.standIns.asked == 0,
          "a hint goes only to copies");
      call.copies.audit();
      call.standIns.audit();
    }
    lanes.audit();
    local.audit();
  }
}
