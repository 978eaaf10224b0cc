package io.apexkv.kernel.txn;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.txn.StepCalls.Reply;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.ReadStep;
import io.apexkv.kernel.wire.ReadStep.Hold;
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;

/**
 * One read across partitions, in rounds of parallel {@link ReadStep}s. It collects until it has all
 * results, and then validates. If every leader finds its keys unchanged in one round, all results
 * held when that round began.
 *
 * <p>After a conflict, its steps also hold the keys. Holds give progress, but safety needs none.
 *
 * <p>A <i>cut</i> is such a read of a key range. It holds its keys only in {@link HoldTurns}.
 */
final class CrossPartitionRead {
  private static final long MIN_BACKOFF_NANOS = 1_000_000;
  private static final long MAX_BACKOFF_NANOS = 20_000_000;
  private static final int MAX_EXPIRED_ROUNDS = 4;

  /** A read that loses its results, as to a new leader, makes progress this many times. */
  private static final int MAX_PASSES = 4;

  private static final String TIMED_OUT =
      "BUSY: the read did not finish, because a partition has no stable leader or its keys kept"
          + " changing; try again";

  final long id;
  final Request request = new Request();
  final ReadPlan plan;

  /** The heap of the collected results. */
  long resultBytes;

  boolean waitsForMemory;
  boolean hasTurn;

  /** Answers the client with the payload of RESULTS. */
  final BiConsumer<Request, ByteBuffer> onResults;

  private final ReadCoordinator coordinator;
  private final StepCalls calls;
  private final KernelClock clock;
  private final long timeoutNanos;
  private long deadlineNanos;
  private long retryNanos = Long.MAX_VALUE;
  private String timeoutError = TIMED_OUT;
  private int pagedResults;
  private int expiredRounds;
  private boolean ignoresExpiry;
  private boolean holdsKeys;
  private boolean hasUsedUpTurn;
  private boolean hasWaitedForMemory;
  private boolean hasEnded;

  // The current round.
  private int round;
  private int code;
  private int unanswered;
  private int validParts;
  private int expiredParts;
  private boolean backsOff;
  private boolean lacksLeader;

  CrossPartitionRead(
      ReadCoordinator coordinator,
      long id,
      ReadPlan plan,
      Request asked,
      long timeoutNanos,
      BiConsumer<Request, ByteBuffer> onResults) {
    this.onResults = onResults;
    this.coordinator = coordinator;
    this.id = id;
    this.plan = plan;
    this.timeoutNanos = timeoutNanos;
    asked.copyTo(request);
    deadlineNanos = request.startedNanos + timeoutNanos;
    calls = coordinator.calls;
    clock = coordinator.clock;
  }

  /** Times out or retries, if that is due. */
  void tick() {
    if (clock.nowNanos() >= deadlineNanos) {
      fail(timeoutError);
    } else if (clock.nowNanos() >= retryNanos) {
      beginRound();
    }
    coordinator.wakeAt(Math.min(deadlineNanos, retryNanos));
  }

  void beginRound() {
    Check.that(unanswered == 0 && !hasEnded, "a round begins after the last one has ended");
    if (waitsForMemory) {
      awaitMemory();
    }
    hasUsedUpTurn |= hasTurn && coordinator.turns.isOver();
    if (waitsForMemory || !reachesAll() || (hasTurn && hasUsedUpTurn)) {
      startOver();
      return;
    }
    if (needsTurn() && clock.nowNanos() - request.startedNanos > timeoutNanos / 3) {
      // It would time out in the middle of a turn, and waste it.
      fail(hasUsedUpTurn ? timeoutError : ErrorCause.AWAITS_TURN.message());
      return;
    }
    if (needsTurn() && coordinator.turns.admits(request.startedNanos)) {
      coordinator.turns.join();
      hasTurn = true;
    }
    retryNanos = Long.MAX_VALUE;
    round++;
    validParts = 0;
    backsOff = false;
    lacksLeader = false;
    expiredParts = 0;
    boolean isValidating = plan.isComplete();
    int validation = ignoresExpiry ? ReadStep.VALIDATE_WRITES : ReadStep.VALIDATE;
    code = isValidating ? validation : ReadStep.COLLECT;
    Hold hold = holdsKeys && !needsTurn() ? Hold.FIRM : Hold.NONE;
    boolean drains = hold != Hold.NONE && drains();
    for (ReadPart part : plan.parts) {
      boolean needsRefresh = clock.nowNanos() - part.sentNanos >= coordinator.refreshNanos;
      boolean changesHold = part.hold != hold || part.drains != drains;
      if (isValidating || !part.isComplete() || changesHold || needsRefresh) {
        part.hold = hold;
        part.drains = drains;
        send(part);
      }
      if (part.isLocked && hold == Hold.FIRM) {
        hold = Hold.YIELDING; // the intent's owner locks its partitions in ascending order
      }
    }
  }

  /** A cut cannot succeed while it meets an intent, so only PREPAREs need to wait then. */
  private boolean drains() {
    for (ReadPart part : plan.parts) {
      if (plan.span != null && part.isLocked) {
        return true;
      }
    }
    return false;
  }

  private boolean needsTurn() {
    return holdsKeys && plan.span != null && !hasTurn;
  }

  /** The reads before it end or time out, so its first wait needs no timeout. */
  private void awaitMemory() {
    if (!hasWaitedForMemory) {
      extendDeadline();
    }
    waitsForMemory = !coordinator.takeLargeTurn(this);
    hasWaitedForMemory |= !waitsForMemory;
  }

  private boolean reachesAll() {
    for (ReadPart part : plan.parts) {
      if (!calls.reaches(part.group)) {
        return false;
      }
    }
    return true;
  }

  private void send(ReadPart part) {
    part.sentNanos = clock.nowNanos();
    part.isOpen = true;
    unanswered++;
    boolean sendsSpan = plan.span != null && code == ReadStep.COLLECT;
    calls.send(
        part.frame(sendsSpan ? ReadStep.COLLECT_SPAN : code, round),
        reply -> answered(part, reply));
  }

  private void answered(ReadPart part, Reply reply) {
    if (hasEnded) {
      return;
    }
    part.isLocked = ErrorCause.TXN_CONFLICT.matches(reply.error());
    if (part.isLocked) {
      backsOff |= part.hold != Hold.NONE;
    } else if (reply.code() == ClientAnswer.ERROR) {
      refused(reply.error());
    } else if (reply.code() != ClientAnswer.RESULTS) {
      clear(part);
    } else if (!waitsForMemory) {
      take(part, reply.payload());
    }
    if (--unanswered == 0 && !hasEnded) {
      endRound();
    }
  }

  private void refused(String error) {
    if (PreparePhase.isLeaderChange(error)) {
      lacksLeader = true;
    } else if (ErrorWord.BUSY.matches(error) && !ErrorCause.KEY_BLOCKED.matches(error)) {
      backsOff = true;
      timeoutError = error;
    } else {
      fail(error);
    }
  }

  private void take(ReadPart part, ByteBuffer page) {
    int status = page.get(0);
    if (plan.span != null && status == ReadStep.PARTIAL) {
      end();
      coordinator.answerStillCounting(this);
      return;
    }
    int before = part.resultBytes();
    if (part.add(page, code, round) && plan.collected() == plan.clauses()) {
      holdsKeys = true;
    }
    boolean isWholeCut = plan.span != null && plan.parts.size() == 1; // one page is one moment
    validParts += code != ReadStep.COLLECT && (status == ReadStep.UNCHANGED || isWholeCut) ? 1 : 0;
    expiredParts += code == ReadStep.VALIDATE && status == ReadStep.EXPIRED ? 1 : 0;
    if (status == ReadStep.PARTIAL) {
      int count = page.getShort(1);
      backsOff |= count == 0; // the leader lacks memory
      pagedResults += count;
      if (count > 0 && pagedResults <= MAX_PASSES * plan.clauses()) {
        extendDeadline();
      }
    }
    coordinator.count(this, part.resultBytes() - before);
    if (resultBytes > ReadStep.MAX_VALUE_BYTES + (long) plan.clauses() * ResultCodes.ITEM_BYTES) {
      fail("TOO_LARGE: a read across partitions returns at most 16 MiB; split it");
    } else if (part.resultBytes() > before && !coordinator.mayKeepResults(this)) {
      waitsForMemory = true;
      timeoutError = ReadCoordinator.OVERLOADED;
      plan.parts.forEach(this::clear);
    }
  }

  /** Like the GETs that it replaces, a long read times out only if it makes no progress. */
  private void extendDeadline() {
    if (coordinator.mayExtend(request)) {
      deadlineNanos = clock.nowNanos() + timeoutNanos;
    }
  }

  private void endRound() {
    if (validParts == plan.parts.size()) {
      ByteBuffer results = plan.merge();
      end();
      coordinator.answer(this, results);
      return;
    }
    holdsKeys |= plan.waitsOnlyForIntents();
    for (ReadPart part : plan.parts) {
      if (!part.isOpen) {
        clear(part);
      }
    }
    expiredRounds += expiredParts > 0 ? 1 : 0;
    ignoresExpiry = isStarvedByExpiry();
    if (lacksLeader) {
      startOver();
    } else if (needsTurn() && !coordinator.turns.admits(request.startedNanos)) {
      retryAt(coordinator.turns.nextNanos());
    } else if (backsOff) {
      backOff();
    } else {
      beginRound();
    }
  }

  /**
   * No hold stops expiry, so a wide read may never find a round without one. It then keeps the
   * expiries of a round without writes, and the next round confirms that there still was no write.
   */
  private boolean isStarvedByExpiry() {
    return plan.clauses() > Clauses.MOST
        && expiredRounds >= MAX_EXPIRED_ROUNDS
        && validParts + expiredParts == plan.parts.size();
  }

  /** A read that cannot finish soon must not delay the requests of healthy partitions. */
  private void startOver() {
    closeParts();
    coordinator.endLargeTurn(this);
    holdsKeys = false;
    backOff();
  }

  private void backOff() {
    long ageNanos = clock.nowNanos() - request.startedNanos;
    retryAt(clock.nowNanos() + ageNanos / 16);
  }

  private void retryAt(long nanos) {
    long nowNanos = clock.nowNanos();
    retryNanos = Math.clamp(nanos, nowNanos + MIN_BACKOFF_NANOS, nowNanos + MAX_BACKOFF_NANOS);
    coordinator.wakeAt(retryNanos);
  }

  private void fail(String error) {
    end();
    coordinator.fail(this, error);
  }

  private void end() {
    hasEnded = true;
    closeParts();
  }

  private void closeParts() {
    for (ReadPart part : plan.parts) {
      if (part.isOpen) {
        calls.send(part.frame(ReadStep.CLOSE, round), _ -> {});
      }
      part.isOpen = false;
      clear(part);
    }
    if (hasTurn) {
      coordinator.turns.leave();
      hasTurn = false;
    }
  }

  private void clear(ReadPart part) {
    coordinator.count(this, -part.resultBytes());
    part.clear();
  }

  /** The coordinator will look at this read at the given time. */
  void audit(long wakeNanos) {
    Check.that((unanswered > 0) != (retryNanos < Long.MAX_VALUE), "a read awaits steps or a retry");
    Check.that(wakeNanos <= Math.min(deadlineNanos, retryNanos), "a read is woken in time");
    long otherBytes = resultBytes;
    for (ReadPart part : plan.parts) {
      part.audit();
      otherBytes -= part.resultBytes();
    }
    Check.that(otherBytes == 0, "a read's results add up", otherBytes);
  }
}
