package io.apexkv.kernel.replica;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.PendingReads;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.mvcc.MvccReader;
import io.apexkv.kernel.mvcc.MvccStore;
import io.apexkv.kernel.mvcc.TxnReads;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Executes the confirmed and the stale reads of MVCC keyspaces, on any replica of their group. Only
 * a few run at a time, because each builds its answer on the heap. A read of changes that finds
 * none is <i>parked</i> (a long poll), until an entry may have added some or it times out. So is a
 * read of leases that must not see a partial entry. A transaction's {@link TxnReads} run here too.
 */
public final class RevisionReads {

  private static final long MILLI = 1_000_000;

  private static final class Active {
    final MvccReader reader;
    int slot;

    Active(MvccReader reader) {
      this.reader = reader;
    }
  }

  private final Knobs knobs;
  private final KernelClock clock;
  private final PendingReads reads;
  private final Admission admission;
  private final Answers answers;
  private final DamagedReads damaged;
  private final int pageBytes;
  private final int maxValueBytes;
  private final ArrayDeque<Active> active = new ArrayDeque<>();
  private final ArrayDeque<Active> unused = new ArrayDeque<>();

  /** By slot: the finished transactions whose responses wait for their inline READs. */
  private final Map<Integer, TxnReads> transactions = new TreeMap<>();

  // Slots that wait for a reader. The two kinds take turns, so that neither starves the other.
  private final LongQueue fresh = new LongQueue();
  private final LongQueue woken = new LongQueue();
  private boolean isTurnOfWoken;

  /** Pairs of slot and deadline. */
  private final LongQueue parked = new LongQueue();

  private long firstEndNanos = Long.MAX_VALUE;
  private long seenEntries;

  /** The replica that confirmed the reads. */
  private @Nullable Applier source;

  /** Whether the source has taken a read that only a leader can finish. */
  private boolean needsLeader;

  private int leftBytes;

  RevisionReads(
      Limits limits,
      KernelClock clock,
      PendingReads reads,
      Admission admission,
      Answers answers,
      DamagedReads damaged,
      Knobs knobs) {
    this.damaged = damaged;
    this.knobs = knobs;
    this.clock = clock;
    this.reads = reads;
    this.admission = admission;
    this.answers = answers;
    maxValueBytes = limits.maxValueBytes();
    pageBytes = Math.min(knobs.get(Knob.MVCC_PAGE_BYTES), maxValueBytes);
  }

  /** Takes a read that has no entry left to wait for. */
  void add(int slot, Applier from) {
    source = from;
    needsLeader |= RevisionRequest.needsLeader(reads.key(slot), 0);
    if (reads.request(slot).command == ClientCommand.HISTORY_WRITE) {
      Objects.requireNonNull(from.machine().revisions())
          .pinRevision(reads.key(slot), reads.keyLength(slot));
    }
    fresh.addLast(slot);
  }

  /** Takes an admitted write that was applied, and answers it after its inline READs. */
  void addAfterWrite(Request request, TxnReads inline, Applier from) {
    source = from;
    int slot = reads.add(request, 0, inline.results(), 0, 0);
    transactions.put(slot, inline);
    fresh.addLast(slot);
  }

  /** Resumes all reads, after the entries of a flush. */
  public void flush() {
    Applier from = source;
    if (from == null) {
      return;
    }
    boolean isLeader = from.raft().isLeader();
    if (from.raft().view().isLoading() || (!isLeader && (needsLeader || from.raft().mayJump()))) {
      refuseAll(from);
      return;
    }
    MvccStore revisions = Objects.requireNonNull(from.machine().revisions());
    long nowMillis = isLeader ? from.raft().time().stamp(clock.nowNanos(), clock.wallMillis()) : 0;
    wake(revisions.entries());
    leftBytes = knobs.get(Knob.APPLY_BYTES);
    for (int left = active.size(); left > 0; left--) {
      resume(active.removeFirst(), nowMillis);
    }
    while (leftBytes > 0 && mayBegin()) {
      Active next =
          unused.isEmpty() ? new Active(revisions.newReader(pageBytes)) : unused.removeLast();
      isTurnOfWoken = fresh.isEmpty() || (!isTurnOfWoken && !woken.isEmpty());
      next.slot = (int) (isTurnOfWoken ? woken : fresh).removeFirst();
      TxnReads inline = transactions.get(next.slot);
      if (inline == null) {
        next.reader.start(reads.key(next.slot), reads.keyLength(next.slot));
      } else {
        inline.startNext(next.reader);
      }
      leftBytes -= Engine.LOOKUP_WORK_BYTES;
      resume(next, nowMillis);
    }
    if (mayBegin()) {
      clock.requestFlush();
    }
  }

  public long nextDeadlineNanos() {
    return firstEndNanos;
  }

  /** Fails all reads, because the replica has lost leadership or discards its state. */
  void refuseAll(Applier from) {
    if (!from.equals(source)) {
      return;
    }
    source = null;
    needsLeader = false;
    wake(seenEntries + 1);
    active.forEach(each -> fresh.addLast(each.slot));
    active.clear();
    unused.clear();
    while (!fresh.isEmpty() || !woken.isEmpty()) {
      int slot = (int) (fresh.isEmpty() ? woken : fresh).removeFirst();
      if (transactions.containsKey(slot)) {
        answerTransaction(slot);
      } else {
        fail(slot, reads.request(slot).leadershipLostError());
      }
    }
  }

  private boolean mayBegin() {
    return !(fresh.isEmpty() && woken.isEmpty())
        && knobs.allows(Knob.MVCC_CONCURRENT_READS, active.size());
  }

  private void wake(long entries) {
    long byNanos = entries == seenEntries ? clock.nowNanos() : Long.MAX_VALUE;
    seenEntries = entries;
    if (firstEndNanos > byNanos) {
      return;
    }
    firstEndNanos = Long.MAX_VALUE;
    for (int left = parked.size() / 2; left > 0; left--) {
      long slot = parked.removeFirst();
      long endNanos = parked.removeFirst();
      if (endNanos <= byNanos) {
        woken.addLast(slot);
      } else {
        park(slot, endNanos);
      }
    }
  }

  private void park(long slot, long endNanos) {
    parked.addLast(slot);
    parked.addLast(endNanos);
    firstEndNanos = Math.min(firstEndNanos, endNanos);
  }

  private void resume(Active read, long nowMillis) {
    State state = step(read.reader, nowMillis);
    while (state == State.END && startsInlineRead(read)) {
      if (leftBytes <= 0) {
        clock.requestFlush();
        active.addLast(read);
        return;
      }
      state = step(read.reader, nowMillis);
    }
    if (state == State.WAIT && !read.reader.awaitsEntry()) {
      if (read.reader.hasYielded()) {
        clock.requestFlush();
      }
      active.addLast(read);
      return;
    }
    if (state == State.WAIT) {
      park(read.slot, Long.MAX_VALUE);
    } else if (transactions.containsKey(read.slot)) {
      answerTransaction(read.slot);
    } else if (state == State.FAILED) {
      damaged.failed(read.slot);
    } else {
      answerOrPark(read.slot, read.reader);
    }
    read.reader.clear();
    unused.addLast(read);
  }

  private State step(MvccReader reader, long nowMillis) {
    int doneBytes = reader.workBytes();
    State state = reader.resume(nowMillis);
    leftBytes -= reader.workBytes() - doneBytes;
    return state;
  }

  /** Takes the reader's answer for a transaction, and starts the next inline READ if it has one. */
  private boolean startsInlineRead(Active read) {
    TxnReads inline = transactions.get(read.slot);
    if (inline != null) {
      int bytes = inline.results().position() + Integer.BYTES + read.reader.answer().position();
      return knobs.allows(Knob.MVCC_INLINE_BYTES, bytes)
          && bytes <= maxValueBytes
          && inline.add(read.reader.answer())
          && inline.startNext(read.reader);
    }
    inline = read.reader.inlineReads();
    if (inline == null) {
      return false;
    }
    admission.metrics().got(reads.request(read.slot));
    transactions.put(read.slot, inline);
    return inline.startNext(read.reader);
  }

  /** The transaction has run, so it succeeds even if its READs have failed. */
  private void answerTransaction(int slot) {
    ByteBuffer results = Objects.requireNonNull(transactions.remove(slot)).results();
    admission.finish(reads.request(slot));
    answers.results(reads.request(slot), results, 0, results.position());
    reads.remove(slot);
  }

  private void answerOrPark(int slot, MvccReader reader) {
    Request request = reads.request(slot);
    long endNanos = request.startedNanos + reader.postpone() * MILLI;
    if (endNanos > clock.nowNanos()) {
      park(slot, endNanos);
      return;
    }
    if (reader.isRangeRead()) {
      admission.metrics().got(request);
    }
    request.startedNanos = clock.nowNanos(); // a wait for changes is no sign of a queue
    admission.finish(request);
    int bytes = reader.answer().position();
    if (request.command == ClientCommand.HISTORY_WRITE) {
      answers.results(request, reader.answer(), 0, bytes);
    } else if (answers.begin(request, ClientFrame.HEADER_BYTES + bytes)) {
      Bytes.copy(
          reader.answer(), 0, answers.buffer(), answers.offset() + ClientFrame.HEADER_BYTES, bytes);
      answers.endRead(request, ClientAnswer.ROWS, bytes);
    }
    reads.remove(slot);
  }

  private void fail(int slot, String message) {
    admission.finish(reads.request(slot));
    answers.error(reads.request(slot), message);
    reads.remove(slot);
  }

  void audit() {
    long firstNanos = Long.MAX_VALUE;
    for (int i = 1; i < parked.size(); i += 2) {
      firstNanos = Math.min(firstNanos, parked.get(i));
    }
    Check.that(firstNanos == firstEndNanos, "the timer is that of the first parked read");
    int queued = active.size() + fresh.size() + woken.size() + parked.size() / 2;
    Check.that(
        transactions.size() <= queued && (source != null || queued == 0),
        "each MVCC read is queued at its replica",
        queued);
  }
}
