package io.apexkv.client.history;

import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Evaluates the range comparisons of a transaction in paged reads, before it is sent. Each yields a
 * <i>tally</i>, with which the log entry examines only the changes since, instead of the range.
 *
 * <p>A tally never changes the transaction's result. Without one, the entry scans the range.
 */
final class RangeTallies {

  /** To scan so few keys costs the entry less than to replay other clients' changes. */
  private static final int MAX_SCANNED_KEYS = 4;

  /** Pages that only catch up with writers. If they are faster, the entry replays the rest. */
  private static final int MAX_CATCH_UP_PAGES = 256;

  /** How often scans restart because garbage collection has overtaken them. */
  private static final int MAX_RESTARTS = 3;

  private final HistoryCalls calls;
  private final List<ClauseBuilder> steps;
  private final HistoryCallback<List<ClauseBuilder>> then;

  /** The TALLY steps, by the index of their comparison. */
  private final TreeMap<Integer, ClauseBuilder> tallies = new TreeMap<>();

  private final ArrayDeque<Integer> pending = new ArrayDeque<>();
  private boolean isRefreshing;
  private int catchUpPages;
  private int restarts;

  /**
   * @param then receives the steps with their tallies
   */
  RangeTallies(
      HistoryCalls calls, List<ClauseBuilder> steps, HistoryCallback<List<ClauseBuilder>> then) {
    this.calls = calls;
    this.steps = steps;
    this.then = then;
  }

  /** Whether a request may succeed without tallies, because they exceed a size limit. */
  static boolean areRefused(HistoryFailure failure) {
    return failure.reason() == HistoryFailure.Reason.FAILED
        && ErrorWord.TOO_LARGE.matches(failure.message());
  }

  void begin() {
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i).comparesRange()) {
        pending.add(i);
      }
    }
    next();
  }

  private void next() {
    if (pending.isEmpty() && !isRefreshing && tallies.size() > 1) {
      isRefreshing = true; // earlier tallies have aged during the later scans
      pending.addAll(tallies.keySet());
    }
    if (pending.isEmpty()) {
      List<ClauseBuilder> all = new ArrayList<>(steps);
      tallies.descendingMap().forEach((index, tally) -> all.add(index + 1, tally));
      then.succeeded(all);
      return;
    }
    ClauseBuilder comparison = steps.get(pending.element());
    ClauseBuilder tally = tallies.get(pending.element());
    calls.send(
        new ClauseBuilder(RevisionClause.COMPARE)
            .body(tally == null ? List.of(comparison) : List.of(comparison, tally)),
        HistoryCallback.of(this::take, this::fail));
  }

  private void take(HistoryReply page) {
    RevisionRow row = page.rows().get(0);
    boolean hasMoreKeys = page.number() != 0;
    boolean isBehind = row.number(0) <= page.revision();
    if (hasMoreKeys || row.number(2) > MAX_SCANNED_KEYS || tallies.containsKey(pending.element())) {
      byte[] body =
          new ByteRange().set(page.payload(), RevisionAnswer.ROWS_AT, row.bytes()).toArray();
      tallies.put(pending.element(), new ClauseBuilder(RevisionClause.TALLY).body(body));
    }
    if (!hasMoreKeys && (!isBehind || ++catchUpPages > MAX_CATCH_UP_PAGES)) {
      pending.remove();
    }
    next();
  }

  private void fail(HistoryFailure failure) {
    if (failure.reason() == HistoryFailure.Reason.COMPACTED) {
      tallies.remove(pending.element());
      if (++restarts > MAX_RESTARTS) {
        pending.remove();
      }
      next();
    } else if (areRefused(failure)) {
      then.succeeded(steps);
    } else {
      then.failed(failure);
    }
  }
}
