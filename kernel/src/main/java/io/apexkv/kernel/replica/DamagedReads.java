package io.apexkv.kernel.replica;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Connection;
import io.apexkv.kernel.clients.PendingReads;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ClientCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The reads that have met a corrupt block. A leader repeats them when the repair is done. They fail
 * with {@link ErrorCause#DATA_LOST} if there is no intact copy, and otherwise with a retryable
 * error.
 *
 * <p>A repeated read sees a later state. That is linearizable, but it must not overtake the later
 * requests of its connection. So if there are any, its result must be known to be unchanged.
 */
final class DamagedReads {
  private static final String RETRY =
      "BUSY: a table of this node is damaged, and the key may be in it; read again";

  private static final class Attempt {
    @Nullable Applier source;

    /** The group's version at the first attempt. */
    long version;

    boolean isRepeated;

    /** Whether the result of a GET counts only if the key has not changed since then. */
    boolean needsOldItem;
  }

  private final KernelClock clock;
  private final PendingReads reads;
  private final Admission admission;
  private final Answers answers;
  private final long timeoutNanos;

  private final long pollNanos;

  /** By slot. */
  private final List<Attempt> attempts = new ArrayList<>();

  private final LongQueue waiting = new LongQueue();

  DamagedReads(
      Timing timing, KernelClock clock, PendingReads reads, Admission admission, Answers answers) {
    this.clock = clock;
    this.reads = reads;
    this.admission = admission;
    this.answers = answers;
    timeoutNanos = timing.leaderWaitNanos();
    pollNanos = timing.heartbeatNanos();
  }

  /** Notes the first attempt of a read. */
  void begin(int slot, Applier source) {
    while (attempts.size() <= slot) {
      attempts.add(new Attempt());
    }
    Attempt attempt = attempts.get(slot);
    attempt.source = source;
    attempt.version = source.version();
    attempt.isRepeated = false;
    attempt.needsOldItem = false;
  }

  private boolean isRepeated(int slot) {
    return attempts.get(slot).isRepeated;
  }

  /** Takes over a read that has failed. */
  void failed(int slot) {
    if (isRepeated(slot) && !source(slot).machine().engine().isRepairing()) {
      fail(slot);
    } else {
      waiting.addLast(slot);
    }
  }

  /** Fails a repeated GET whose result may be too new; returns whether it did. */
  boolean rejects(int slot, @Nullable ValueRef item) {
    Attempt attempt = attempts.get(slot);
    boolean rejects = attempt.needsOldItem && (item == null || item.changed() > attempt.version);
    if (rejects) {
      fail(slot);
    }
    return rejects;
  }

  /** Repeats or fails the reads whose wait is over. */
  void flush(ReadExecutor executor) {
    for (int left = waiting.size(); left > 0; left--) {
      int slot = (int) waiting.removeFirst();
      Applier source = source(slot);
      Engine engine = source.machine().engine();
      if (!serves(source) || clock.nowNanos() - reads.request(slot).startedNanos >= timeoutNanos) {
        fail(slot);
      } else if (engine.isRepairing()
          || source.machine().isChanging()
          || executor.prefetch(slot, engine) != Engine.READY) {
        waiting.addLast(slot);
      } else if (prepareRepeat(slot)) {
        executor.execute(slot, source);
      } else {
        fail(slot);
      }
    }
  }

  private boolean prepareRepeat(int slot) {
    Request request = reads.request(slot);
    Attempt attempt = attempts.get(slot);
    Connection connection = request.ordered() ? admission.connection(request.origin) : null;
    boolean isInOrder =
        attempt.version == source(slot).version()
            || request.command == ClientCommand.HISTORY_READ
            || (connection != null && connection.orderedRequests == request.answerNumber);
    attempt.isRepeated = true;
    attempt.needsOldItem = !isInOrder;
    return isInOrder || request.isGet();
  }

  private void fail(int slot) {
    Request request = reads.request(slot);
    Applier source = source(slot);
    Engine engine = source.machine().engine();
    String lost =
        request.isGet()
            ? LostKeys.errorOf(engine, reads.key(slot), 0, reads.keyLength(slot))
            : engine.isRepairing() ? null : LostKeys.errorOfAny(engine);
    admission.finish(request);
    answers.error(request, lost == null ? RETRY : lost);
    reads.remove(slot);
  }

  private Applier source(int slot) {
    return Objects.requireNonNull(attempts.get(slot).source);
  }

  private static boolean serves(Applier source) {
    return source.raft().isLeader() && !source.raft().view().isLoading();
  }

  long nextDeadlineNanos() {
    return waiting.isEmpty() ? Long.MAX_VALUE : clock.nowNanos() + pollNanos;
  }
}
