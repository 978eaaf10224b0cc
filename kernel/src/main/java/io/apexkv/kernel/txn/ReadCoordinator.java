package io.apexkv.kernel.txn;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.NodeState;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.route.HeldRequests;
import io.apexkv.kernel.state.TransactionEntry;
import io.apexkv.kernel.watch.ReadSets;
import io.apexkv.kernel.watch.ReadSpan;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.ReadStep;
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;

/**
 * The {@link CrossPartitionRead}s of this node's clients: their timeouts, memory and answers. A
 * read has no durable state, so any node can coordinate it.
 */
public final class ReadCoordinator {
  public static final String OVERLOADED =
      "BUSY: too many cross-partition reads are in flight; try again";

  private static final int PURPOSE_ID = 0x2FC2;

  private static final int CLAUSE_BYTES = 96;

  /** A plan reserves this for each part. Results of that size need no further memory. */
  private static final int PART_BYTES = 1024;

  final StepCalls calls;
  final KernelClock clock;
  final HoldTurns turns;

  /** After this time, a part gets a step only to keep its hold. */
  final long refreshNanos;

  private final Config config;
  private final Placement placement;
  private final long seed;
  private final Lifecycle life;
  private final Admission admission;
  private final Answers answers;
  private final LongResults longResults;
  private final int maxResultBytes;
  private final LongMap<CrossPartitionRead> reads = new LongMap<>();

  /** The read that may exceed the limit on results, so that some large read always finishes. */
  private @Nullable CrossPartitionRead large;

  private long planBytes;
  private long resultBytes;
  private long begun;
  private long wakeNanos = Long.MAX_VALUE;

  public ReadCoordinator(
      Config config,
      long seed,
      KernelClock clock,
      Lifecycle life,
      StepCalls calls,
      ReadSets sets,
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
    refreshNanos = sets.holdNanos() / 4;
    turns = new HoldTurns(clock, sets.drainNanos(), sets.holdNanos());
    longResults = new LongResults(config, clock, admission, answers);
    maxResultBytes = TransactionEntry.maxResultBytes(config.limits().maxValueBytes());
  }

  /** Runs a client's read-only transaction, whose first key is in this group. */
  public void begin(Request request, GroupService group, Clauses clauses) {
    if (!answers.refuses(request, sizeProblem(request, clauses))) {
      begin(request, group, id -> new ReadPlan(clauses, placement, id), this::sendResults);
    }
  }

  /**
   * Runs a cut, at the leader of the first partition.
   *
   * @param onCut answers the client; it gets the two numbers of {@link ReadStep#COLLECT_SPAN} for
   *     each partition
   */
  public void cut(
      Request request, GroupService group, ReadSpan span, BiConsumer<Request, long[]> onCut) {
    begin(
        request,
        group,
        id -> new ReadPlan(span, placement, id),
        (asked, results) -> onCut.accept(asked, numbersOf(results)));
  }

  private long[] numbersOf(ByteBuffer results) {
    long[] numbers = new long[2 * placement.partitions()];
    int first = 2; // after the status and the result's code
    Arrays.setAll(
        numbers,
        i -> results.getLong(first + i / 2 * ResultCodes.NUMBER_BYTES + i % 2 * Long.BYTES));
    return numbers;
  }

  private void begin(
      Request request,
      GroupService group,
      LongFunction<ReadPlan> planOfId,
      BiConsumer<Request, ByteBuffer> onResults) {
    if (answers.refuses(request, rejectionReason(request))) {
      return;
    }
    long id = Streams.draw(seed, PURPOSE_ID, life.bootId(), config.node(), ++begun);
    long timeoutNanos = HeldRequests.timeoutNanos(group, request);
    CrossPartitionRead read =
        new CrossPartitionRead(this, id, planOfId.apply(id), request, timeoutNanos, onResults);
    admission.admit(read.request);
    reads.put(id, read);
    planBytes += planBytes(read);
    wakeAt(request.startedNanos + timeoutNanos);
    read.beginRound();
  }

  private @Nullable String sizeProblem(Request request, Clauses clauses) {
    int maxFrameBytes = 2 * config.limits().maxValueBytes() + Limits.MAX_KEY_BYTES;
    int maxBytes = Math.min(ClientFrame.MAX_PAYLOAD_BYTES, maxFrameBytes) - ReadStep.CLAUSES;
    if (clauses.count() > ReadStep.MAX_CLAUSES || request.bytes > maxBytes) {
      return "TOO_LARGE: a read across partitions has at most "
          + ReadStep.MAX_CLAUSES
          + " clauses and "
          + maxBytes
          + " bytes; split it";
    }
    return null;
  }

  private @Nullable String rejectionReason(Request request) {
    if (life.state() == NodeState.STOPPING) {
      return life.refusal();
    }
    if (!life.isRecovered()) {
      return ErrorCause.MAP_LOADING.message(); // no timer runs yet; the Redis port retries BUSY
    }
    boolean hasHeap = config.knobs().allows(Knob.READ_PLAN_BYTES, planBytes);
    return hasHeap && admission.hasRoom(request) ? null : OVERLOADED;
  }

  private static long planBytes(CrossPartitionRead read) {
    return read.request.bytes
        + (long) read.plan.clauses() * CLAUSE_BYTES
        + (long) read.plan.parts.size() * PART_BYTES;
  }

  /** Answers a LONG_READ without a payload. */
  public void sendNextPiece(Request request) {
    longResults.sendNext(request);
  }

  boolean mayExtend(Request request) {
    return request.command == ClientCommand.LONG_READ
        && life.state() != NodeState.STOPPING
        && !admission.hasLeft(request.origin);
  }

  /** Counts collected results; negative bytes release them. */
  void count(CrossPartitionRead read, long bytes) {
    read.resultBytes += bytes;
    resultBytes += bytes;
  }

  boolean mayKeepResults(CrossPartitionRead read) {
    long sharedBytes = resultBytes - (large == null ? 0 : large.resultBytes);
    return read.resultBytes <= (long) read.plan.parts.size() * PART_BYTES
        || config.knobs().allows(Knob.READ_TXN_BYTES, sharedBytes + longResults.bytes())
        || takeLargeTurn(read);
  }

  /** Whether a read may exceed the limit on results, until {@link #endLargeTurn}. */
  boolean takeLargeTurn(CrossPartitionRead read) {
    if (large == null && longResults.bytes() <= ReadStep.MAX_VALUE_BYTES && isNext(read)) {
      large = read;
    }
    return read.equals(large);
  }

  /** Whether no older read waits for memory. */
  private boolean isNext(CrossPartitionRead read) {
    int i = reads.first();
    while (!reads.valueAt(i).equals(read) && !reads.valueAt(i).waitsForMemory) {
      i = reads.next(i);
    }
    return reads.valueAt(i).equals(read);
  }

  void endLargeTurn(CrossPartitionRead read) {
    large = read.equals(large) ? null : large;
  }

  void answer(CrossPartitionRead read, ByteBuffer results) {
    remove(read);
    read.onResults.accept(read.request, results);
  }

  /** A leader does not know its key count yet. The scan for it may outlast any timeout. */
  void answerStillCounting(CrossPartitionRead read) {
    remove(read);
    answers.empty(read.request, ClientAnswer.NOT_FOUND);
  }

  private void sendResults(Request request, ByteBuffer results) {
    if (request.command != ClientCommand.LONG_READ && results.capacity() > maxResultBytes) {
      answers.error(
          request,
          "TOO_LARGE: a transaction returns at most " + maxResultBytes + " bytes; split it");
      return;
    }
    admission.metrics().got(request);
    if (request.command == ClientCommand.LONG_READ) {
      longResults.sendFirst(request, results);
    } else {
      answers.results(request, results, 0, results.capacity());
    }
  }

  void fail(CrossPartitionRead read, String error) {
    remove(read);
    answers.error(read.request, error);
  }

  private void remove(CrossPartitionRead read) {
    Check.that(reads.remove(read.id) != null, "a read ends once");
    Check.that(read.resultBytes == 0, "an ended read has released its results", read.resultBytes);
    admission.finish(read.request);
    planBytes -= planBytes(read);
    endLargeTurn(read);
  }

  void wakeAt(long nanos) {
    wakeNanos = Math.min(wakeNanos, nanos);
  }

  /** Retries and times out what is due. */
  public void flush() {
    longResults.flush();
    if (clock.nowNanos() >= wakeNanos) {
      wakeNanos = Long.MAX_VALUE;
      for (int i = reads.first(); i >= 0; i = reads.next(i)) {
        reads.valueAt(i).tick();
      }
    }
  }

  public long nextDeadlineNanos() {
    long nanos = reads.isEmpty() ? Long.MAX_VALUE : wakeNanos;
    return Math.max(clock.nowNanos(), Math.min(nanos, longResults.nextDeadlineNanos()));
  }

  public long reservedBytes() {
    return planBytes + resultBytes + longResults.bytes();
  }

  /** Checks the reserved memory and the timer against the reads. */
  public void audit() {
    long otherBytes = planBytes + resultBytes;
    int cutsWithTurn = 0;
    for (int i = reads.first(); i >= 0; i = reads.next(i)) {
      reads.valueAt(i).audit(wakeNanos);
      cutsWithTurn += reads.valueAt(i).hasTurn ? 1 : 0;
      otherBytes -= planBytes(reads.valueAt(i)) + reads.valueAt(i).resultBytes;
    }
    Check.that(otherBytes == 0, "the memory of reads adds up", otherBytes);
    Check.that(large == null || reads.containsKey(large.id), "the large turn ends with its read");
    turns.audit(cutsWithTurn);
    longResults.audit();
  }
}
