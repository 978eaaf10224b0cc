package io.apexkv.kernel.replica;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.PendingReads;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.state.EntryMachine;
import io.apexkv.kernel.state.MultiGet;
import io.apexkv.kernel.state.ReadEvaluator;
import io.apexkv.kernel.state.ReadPage;
import io.apexkv.kernel.state.TransactionEntry;
import io.apexkv.kernel.state.TxnRecords;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeyCounter;
import io.apexkv.kernel.watch.ReadSet;
import io.apexkv.kernel.watch.ReadSets;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ReadStep;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Objects;

/**
 * Answers the read-only transactions of all groups. One whose keys are in memory is answered at its
 * turn. Any other takes a snapshot then, and leaves the group's queue, so nothing waits for it.
 */
final class TransactionReads {
  // In place of a key count.
  static final long COUNTING = -1;
  static final long DAMAGED = -2;

  /** A lookup in memory takes about as long as to apply an entry of this size. */
  private static final int KEY_WORK_BYTES = 256;

  /** A page from a slow disk ends early, so that its read shows progress and keeps its holds. */
  private static final int PAGES_PER_TIMEOUT = 16;

  private record Read(
      int slot,
      Engine engine,
      Clauses clauses,
      MultiGet snapshot,
      long stateMillis,
      long dateOffsetMillis,
      @Nullable ReadPage page) {}

  private final Knobs knobs;
  private final KernelClock clock;
  private final PendingReads reads;
  private final Admission admission;
  private final Answers answers;
  private final DamagedReads damaged;
  private final MultiGet.Pool pool;
  private final int maxResultBytes;
  private final long timeoutNanos;

  // Reused, so that a TXN of keys in memory needs no new objects.
  private final Clauses shortClauses = new Clauses();
  private final ReadEvaluator shortEvaluator = new ReadEvaluator(shortClauses);

  /** The reads with lookups to start, in round-robin order. */
  private final ArrayDeque<Read> starting = new ArrayDeque<>();

  /** The reads that wait for their last lookups. */
  private final ArrayDeque<Read> finishing = new ArrayDeque<>();

  TransactionReads(
      Config config,
      KernelClock clock,
      PendingReads reads,
      Admission admission,
      Answers answers,
      DamagedReads damaged) {
    this.damaged = damaged;
    this.clock = clock;
    this.reads = reads;
    this.admission = admission;
    this.answers = answers;
    knobs = config.knobs();
    pool = new MultiGet.Pool(knobs, Knob.READ_TXN_BYTES);
    maxResultBytes = TransactionEntry.maxResultBytes(config.limits().maxValueBytes());
    timeoutNanos = config.timing().leaderWaitNanos();
  }

  /** Whether a pending read with this command is a transaction. */
  static boolean handles(int command) {
    return command == ClientCommand.TXN || command == ClientCommand.READ_TXN;
  }

  /** Begins a read of the group's current state; returns its work so far, in bytes. */
  int begin(int slot, Applier applier) {
    Engine engine = applier.machine().engine();
    long stateMillis = applier.machine().sessions().logTimeMillis();

    boolean isShort = reads.request(slot).command == ClientCommand.TXN;
    Clauses clauses = parse(slot, isShort ? shortClauses : Clauses.forBytes(reads.keyLength(slot)));
    int workBytes = clauses.count() * KEY_WORK_BYTES;
    long offsetMillis =
        clauses.hasDates() ? applier.raft().time().dateOffsetMillis(clock.nowNanos()) : 0;
    if (!MultiGet.mayWait(engine, clauses)) {
      ReadEvaluator evaluator = isShort ? shortEvaluator : new ReadEvaluator(clauses);
      return workBytes
          + answer(
              slot, evaluator.evaluate(engine, null, stateMillis, offsetMillis, maxResultBytes));
    }
    clauses = isShort ? parse(slot, new Clauses()) : clauses;
    MultiGet snapshot = MultiGet.ofSnapshot(engine, clauses, pool, maxResultBytes);
    return workBytes
        + start(new Read(slot, engine, clauses, snapshot, stateMillis, offsetMillis, null));
  }

  /** Like {@link #begin}, for a step of a cross-partition read. */
  int beginStep(int slot, Applier applier, ReadSets sets) {
    EntryMachine state = applier.machine();
    ReadStep step = ReadStep.decode(reads.key(slot), 0);
    ReadSet set = sets.find(step.id());
    if (set == null) {
      return fail(slot, "BUSY: the leader has dropped the read's keys; read again");
    }
    boolean countsKeys = set.span != null && set.span.countsKeys();
    long keys = countsKeys ? countKeys(state) : 0;
    if (keys == DAMAGED) {
      damaged.failed(slot);
      return 0;
    }
    if (keys == COUNTING) {
      return answer(slot, emptyPage(ReadStep.PARTIAL));
    }
    TxnRecords records = Objects.requireNonNull(state.txnRecords());
    boolean mayFail = step.failsOnIntent(set.clauses.count()) && records.hasIntents();
    set.lockedKey = mayFail ? records.lowestLocked(ReadPage.keysOf(set)) : null;
    if (set.lockedKey != null) {
      return fail(slot, ErrorCause.TXN_CONFLICT.message());
    }
    long logTimeMillis = state.sessions().logTimeMillis();
    int status = set.begin(step, logTimeMillis);
    if (status != ReadStep.UNCHANGED && set.span == null) {
      return beginPage(slot, state.engine(), new ReadPage(set, status), logTimeMillis);
    }
    if (status == ReadStep.UNCHANGED && step.closes(set.clauses.count())) {
      sets.close(step.id());
    }
    if (set.span == null) {
      return answer(slot, emptyPage(status));
    }
    set.takeSpan();
    long number = countsKeys ? keys : AtomicScans.backlogMillis(state);
    return answer(slot, ReadPage.ofSpan(status, applier.version(), number));
  }

  /** The number of a group's keys, {@link #COUNTING} or {@link #DAMAGED}. */
  long countKeys(EntryMachine state) {
    KeyCounter counter = state.hasRevisions() ? state.engine().keyCounter(knobs) : null;
    if (counter == null) {
      return state.engine().visibleSize();
    }
    return switch (counter.poll()) {
      case WAIT -> COUNTING;
      case FAILED -> DAMAGED;
      default -> counter.keys();
    };
  }

  private static ByteBuffer emptyPage(int status) {
    return ByteBuffer.allocate(ReadStep.PAGE_HEAD_BYTES).put((byte) status).putShort((short) 0);
  }

  private int beginPage(int slot, Engine engine, ReadPage page, long logTimeMillis) {
    int workBytes = page.clauses().count() * KEY_WORK_BYTES;
    if (!MultiGet.mayWait(engine, page.clauses())) {
      return workBytes
          + answer(slot, page.evaluate(engine, null, logTimeMillis, knobs, maxResultBytes));
    }
    MultiGet snapshot = MultiGet.ofSnapshot(engine, page.clauses(), pool, maxResultBytes);
    return workBytes
        + start(new Read(slot, engine, page.clauses(), snapshot, logTimeMillis, 0, page));
  }

  private int start(Read read) {
    if (!read.snapshot.hasKeysLeft()) {
      return finish(read);
    }
    starting.addLast(read);
    return Engine.LOOKUP_WORK_BYTES;
  }

  private Clauses parse(int slot, Clauses clauses) {
    String problem = clauses.parse(reads.key(slot), 0, reads.keyLength(slot), Integer.MAX_VALUE);
    Check.that(problem == null, "a pending transaction is well formed");
    return clauses;
  }

  /** Answers completed reads, and starts further lookups; returns whether more work is ready. */
  boolean flush() {
    long leftBytes = knobs.get(Knob.LOOKUP_BYTES);
    for (int left = finishing.size(); left > 0 && leftBytes > 0; left--) {
      leftBytes -= finish(finishing.removeFirst());
    }
    while (leftBytes > 0 && !starting.isEmpty() && pool.admitsLookup()) {
      Read read = starting.removeFirst();
      leftBytes -= read.snapshot.resume();
      if (read.page != null && ageNanos(read) >= timeoutNanos / PAGES_PER_TIMEOUT) {
        read.snapshot.stop();
      }
      if (!read.snapshot.hasKeysLeft()) {
        leftBytes -= finish(read);
      } else if (reads.request(read.slot).command == ClientCommand.READ_TXN
          && ageNanos(read) >= timeoutNanos) {
        read.snapshot.close();
        fail(read.slot, "TOO_LARGE: the disk is too slow to read so many keys in time; split them");
      } else {
        starting.addLast(read);
      }
    }
    return leftBytes <= 0;
  }

  private long ageNanos(Read read) {
    return clock.nowNanos() - reads.request(read.slot).startedNanos;
  }

  /** Answers a read without keys left, unless lookups are in flight; returns the answer's bytes. */
  private int finish(Read read) {
    MultiGet.State state = read.snapshot.state();
    if (state == MultiGet.State.READING) {
      finishing.addLast(read);
      return 0;
    }
    if (read.page != null) {
      clock.requestFlush(); // the coordinator may be this node
      if (read.page.isSuperseded()) {
        read.snapshot.close();
        return fail(read.slot, "BUSY: a later step of the read has begun");
      }
    }
    int bytes =
        switch (state) {
          case DONE, TOO_LARGE -> answer(read.slot, evaluate(read));
          case OUT_OF_MEMORY ->
              read.page != null
                  ? answer(read.slot, evaluate(read))
                  : fail(read.slot, "BUSY: too many transactions wait for the disk; read again");
          default -> {
            damaged.failed(read.slot);
            yield 0;
          }
        };
    read.snapshot.close();
    return bytes;
  }

  private @Nullable ByteBuffer evaluate(Read read) {
    if (read.page != null) {
      return read.page.evaluate(
          read.engine, read.snapshot, read.stateMillis, knobs, maxResultBytes);
    }
    return read.snapshot.state() == MultiGet.State.TOO_LARGE
        ? null
        : new ReadEvaluator(read.clauses)
            .evaluate(
                read.engine,
                read.snapshot,
                read.stateMillis,
                read.dateOffsetMillis,
                maxResultBytes);
  }

  private int answer(int slot, @Nullable ByteBuffer results) {
    if (results == null) {
      return fail(
          slot, "TOO_LARGE: a transaction returns at most " + maxResultBytes + " bytes; split it");
    }
    Request request = reads.request(slot);
    admission.finish(request);
    if (request.command != ClientCommand.TXN_STEP) {
      admission.metrics().got(request);
    }
    int bytes = results.position();
    if (answers.begin(request, ClientFrame.HEADER_BYTES + bytes)) {
      Bytes.copy(results, 0, answers.buffer(), answers.offset() + ClientFrame.HEADER_BYTES, bytes);
      answers.endRead(request, ClientAnswer.RESULTS, bytes);
    }
    reads.remove(slot);
    return ClientFrame.HEADER_BYTES + bytes;
  }

  private int fail(int slot, String message) {
    admission.finish(reads.request(slot));
    answers.error(reads.request(slot), message);
    reads.remove(slot);
    return ClientFrame.HEADER_BYTES + message.length();
  }
}
