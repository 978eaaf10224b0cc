package io.apexkv.client.history;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * A cursor that delivers each change of a key range once, in order. The cluster keeps no state for
 * it, so it survives any restart, and a slow reader blocks nobody. Request one batch at a time.
 */
public final class ChangeFeed {

  private final HistoryCalls calls;
  private final KeyInterval keys;
  private final boolean withPrevious;

  /** The changes of a partially received revision. */
  private final ArrayDeque<KeyChange> buffered = new ArrayDeque<>();

  private long bufferedBytes;

  /** The previous version of the next change's key, which arrives before the change. */
  private @Nullable KeyVersion previous;

  // The position of the next change.
  private long revision;
  private int position;

  private boolean hasBegun;

  ChangeFeed(HistoryCalls calls, KeyInterval keys, long revision, boolean withPrevious) {
    this.calls = calls;
    this.keys = keys;
    this.revision = revision;
    this.withPrevious = withPrevious;
  }

  /**
   * Requests the next batch, which may be empty. After a failure, the next call retries that batch.
   *
   * @param waitMillis the long-poll timeout at the leader: 0 to 1,000, and well below the client's
   *     per-attempt timeout
   */
  public void next(long waitMillis, HistoryCallback<ChangeBatch> then) {
    ClauseBuilder clause =
        new ClauseBuilder(RevisionClause.CHANGES)
            .keys(keys)
            .number(revision)
            .position(position)
            .amount(buffered.isEmpty() ? waitMillis : 0)
            .option(RevisionClause.BEGUN, hasBegun)
            .option(RevisionClause.DETAILS, withPrevious)
            .option(RevisionClause.HAS_PREVIOUS, previous != null);
    calls.send(clause, then.after(page -> then.succeeded(takeOrRewind(page))));
  }

  /** The approximate size of the partially received revision. */
  long bufferedBytes() {
    return bufferedBytes;
  }

  /** A new feed at a revision that this feed has begun, so the grace period applies to it too. */
  ChangeFeed rewoundTo(long begun) {
    ChangeFeed again = new ChangeFeed(calls, keys, begun, withPrevious);
    again.hasBegun = true;
    return again;
  }

  /** Removes and returns the changes of the partially received revision. */
  List<KeyChange> takeBuffered() {
    List<KeyChange> changes = List.copyOf(buffered);
    buffered.clear();
    bufferedBytes = 0;
    return changes;
  }

  /** If the heap is full, the next request starts again at the first undelivered revision. */
  private ChangeBatch takeOrRewind(HistoryReply page) {
    long undelivered = revision;
    try {
      return take(page);
    } catch (VirtualMachineError exhausted) {
      buffered.clear();
      previous = null;
      revision = undelivered;
      position = 0;
      throw exhausted;
    }
  }

  private ChangeBatch take(HistoryReply page) {
    for (RevisionRow row : page.rows()) {
      if (row.kind() == RevisionRow.PREVIOUS) {
        previous = KeyVersion.of(row);
      } else {
        buffered.addLast(new KeyChange(KeyVersion.of(row), previous));
        previous = null;
      }
    }
    hasBegun = true;
    revision = page.number();
    position = page.position();
    List<KeyChange> whole = new ArrayList<>();
    while (!buffered.isEmpty() && buffered.getFirst().version().revision() < revision) {
      whole.add(buffered.removeFirst());
    }
    bufferedBytes =
        (whole.isEmpty() ? bufferedBytes : 0)
            + (buffered.isEmpty() ? 0 : page.payload().capacity());
    return new ChangeBatch(
        whole, Math.min(revision - 1, page.revision()), page.revision(), page.compactRevision());
  }
}
