package io.apexkv.etcd.service;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.PinnedRange;
import io.apexkv.client.history.StepResult;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The requests of one {@link EtcdCall} to the cluster, and their retries. A page for which there is
 * no memory is dropped, and {@link Retry} decides what is read again.
 *
 * <pre>
 *   from     to       when
 *   any      Restart  work begins that buffers its reads
 *   Restart  Page     the call writes, or sends a part of its response: neither can be repeated
 * </pre>
 */
final class CallRequests {

  private sealed interface Retry {
    /** The call keeps its memory, and reads the page again. */
    record Page() implements Retry {}

    /** The call keeps only {@code bytesBefore}, and runs the work from its beginning. */
    record Restart(Runnable work, long bytesBefore) implements Retry {}
  }

  private static final Retry PAGE = new Retry.Page();

  private final EtcdCall<?> call;
  private final ServiceContext served;

  /** No read of this call is below this revision. */
  private final long oldestRevision;

  private Retry retry = PAGE;

  /** Reads from before the last restart never complete. */
  private int restarts;

  CallRequests(EtcdCall<?> call, ServiceContext served) {
    this.call = call;
    this.served = served;
    oldestRevision = served.holds().compactRevision();
  }

  /** The keyspace, for reads whose pages stay reserved. */
  HistoryCalls buffered() {
    return new HistoryCalls((request, then) -> fetch(request, then, () -> {}), served.keyspace());
  }

  /** The keyspace, for reads whose pages are discarded, or reserved by the service. */
  HistoryCalls scanning() {
    return new HistoryCalls(this::read, served.keyspace());
  }

  /** The keyspace, for reads that hold one page at a time, and are only as fast as the client. */
  HistoryCalls streaming() {
    return new HistoryCalls(
        (request, then) -> whenDrained(() -> fetch(request, then, call.memory::releaseAnswers)),
        served.keyspace());
  }

  /** Lets the call's reads outlast a compaction; see {@link HistoryHolds}. */
  void holdHistory() {
    holdHistory(oldestRevision);
  }

  void holdHistory(long revision) {
    if (!call.hasEnded()) {
      served.holds().add(call, revision);
    }
  }

  void releaseHistory() {
    served.holds().remove(call);
  }

  /** Continues a streamed response once the client has read enough. Earlier reads are final. */
  void whenDrained(Runnable action) {
    retry = PAGE;
    if (!call.hasEnded()) {
      served.holds().noteProgress(call);
      if (!call.output.isReady()) {
        call.memory.account.dropGrant();
      }
      call.memory.account.setSending(true);
      call.output.whenReady(
          () -> {
            call.memory.account.setSending(false);
            action.run();
          });
    }
  }

  /** Runs an action after a delay, unless the call has ended. */
  void schedule(Duration delay, Runnable action) {
    served.scheduler.schedule(delay, () -> call.run(call.hasEnded() ? () -> {} : action));
  }

  /**
   * Runs work that buffers its reads. If memory runs out before a write, the work discards them,
   * waits, and starts again. So two calls never wait for each other's memory.
   */
  void restartable(Runnable work) {
    retry = new Retry.Restart(work, call.memory.reservedBytes());
    work.run();
  }

  /** Runs a transaction, which must be the call's last write. */
  void transact(HistoryStep step, Consumer<PinnedRange> deferred, Consumer<StepResult> then) {
    Consumer<StepResult> noting =
        result -> {
          if (result.changes() > 0) {
            call.advance(EtcdCall.State.APPLIED);
          }
          then.accept(result);
        };
    restartable(() -> buffered().runDeferringReads(step, deferred, call.then(noting)));
  }

  private void read(ClientRequest request, Completion then) {
    int attempt = restarts;
    call.access.submit(
        request,
        outcome -> {
          if (!call.hasEnded() && attempt == restarts) {
            then.completed(outcome);
          }
        });
  }

  private void write(ClientRequest request, Completion then) {
    retry = PAGE;
    call.advance(EtcdCall.State.ACTIVE);
    call.access.submit(
        request,
        outcome -> {
          call.advance(EtcdCall.State.WRITTEN);
          then.completed(outcome);
        });
  }

  private void fetch(ClientRequest request, Completion then, Runnable onPage) {
    if (request.isWrite()) {
      write(request, then);
      return;
    }
    read(
        request.copyOfHistory(),
        outcome -> {
          onPage.run();
          int bytes = outcome instanceof Outcome.Value page ? page.bytes().length : 0;
          if (call.memory.account.tryReserveResponse(bytes)) {
            then.completed(outcome);
          } else {
            awaitMemory(bytes, () -> fetch(request, then, onPage));
          }
        });
  }

  private void awaitMemory(long pageBytes, Runnable readAgain) {
    call.memory.requireWithinLimit(pageBytes);
    switch (retry) {
      case Retry.Page() -> call.memory.await(pageBytes, pageBytes, readAgain);
      case Retry.Restart(Runnable work, long bytesBefore) -> {
        long buffered = Math.max(0, call.memory.reservedBytes() - bytesBefore);
        call.memory.release(buffered);
        restarts++;
        call.memory.await(buffered + pageBytes, 2 * (buffered + pageBytes), work);
      }
    }
  }
}
