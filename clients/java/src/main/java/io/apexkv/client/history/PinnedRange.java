package io.apexkv.client.history;

import io.apexkv.kernel.wire.RevisionClause;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A range read that can be repeated with the same result. Once pinned, it counts as in flight, so
 * it also works within the grace period after a compaction.
 *
 * @param revision the keyspace's revision when the read began; 0 if it is not pinned yet
 * @param position how many changes of that revision the read sees
 */
public record PinnedRange(RangeQuery query, long revision, int position) {

  /** A read that is not pinned yet. */
  public static PinnedRange of(RangeQuery query) {
    return new PinnedRange(query, 0, RevisionClause.WHOLE);
  }

  /** Pins the read to the revision of its result. */
  public PinnedRange pin(RangeResult result) {
    return new PinnedRange(query, result.revision(), position);
  }

  /** The highest revision to which the history may be collected while this pinned read runs. */
  public long oldestNeeded() {
    if (query.revision() != 0) {
      return query.revision();
    }
    return position == RevisionClause.WHOLE ? revision : revision - 1;
  }

  /** Another query of the same state. */
  public PinnedRange with(RangeQuery newQuery) {
    return new PinnedRange(newQuery, revision, position);
  }

  /** See {@link HistoryCalls#stream}. */
  public void stream(
      HistoryCalls calls, Consumer<List<KeyVersion>> pages, HistoryCallback<RangeResult> then) {
    stream(calls, () -> Long.MAX_VALUE, page -> pages.accept(SizedVersion.versions(page)), then);
  }

  /**
   * Like {@link HistoryCalls#stream}, for a caller that is short of memory.
   *
   * @param pageBytes about how large the next page may be. With 0, its values may be left out.
   */
  public void stream(
      HistoryCalls calls,
      LongSupplier pageBytes,
      Consumer<List<SizedVersion>> pages,
      HistoryCallback<RangeResult> then) {
    paginator(calls, then).stream(pageBytes, pages);
  }

  /** Replaces each row of this pinned read that lacks its value. The result has no versions. */
  public void addValues(
      HistoryCalls calls, List<SizedVersion> rows, HistoryCallback<RangeResult> then) {
    paginator(calls, then).addValues(rows);
  }

  private RangePaginator paginator(HistoryCalls calls, HistoryCallback<RangeResult> then) {
    RangePaginator paginator = new RangePaginator(calls, query, then);
    if (revision != 0) {
      paginator.pinRevision(revision, position);
    }
    return paginator;
  }
}
