package io.apexkv.client.history;

import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Reads a {@link RangeQuery} page by page. The first page fixes the revision of all. */
final class RangePaginator {

  private final HistoryCalls calls;
  private final RangeQuery query;
  private final HistoryCallback<RangeResult> then;
  private final ClauseBuilder clause;
  private final List<KeyVersion> versions = new ArrayList<>();

  private Consumer<List<KeyVersion>> pages = versions::addAll;

  /** The keyspace's newest revision when the read began; 0 before its first answer. */
  private long revision;

  private long rows;
  private long count;
  private long bytes;

  RangePaginator(HistoryCalls calls, RangeQuery query, HistoryCallback<RangeResult> then) {
    this.calls = calls;
    this.query = query;
    this.then = then;
    clause = encode(RevisionClause.RANGE, query);
  }

  /** A RANGE, or a transaction's READ. */
  static ClauseBuilder encode(int kind, RangeQuery query) {
    return new ClauseBuilder(kind)
        .amount(query.limit())
        .keys(query.keys())
        .number(query.revision())
        .position(RevisionClause.WHOLE)
        .option(RevisionClause.DETAILS, query.withValues())
        .option(RevisionClause.COUNTS, query.counts() || query.limit() == 0);
  }

  void begin() {
    calls.send(clause.amount(query.limit() - rows), then.after(this::take));
  }

  /** Passes each page to a consumer, instead of collecting it for the result. */
  void stream(Consumer<List<KeyVersion>> consumer) {
    pages = consumer;
    begin();
  }

  /** Makes the read see the first {@code position} changes of a revision. */
  void pinRevision(long newest, int position) {
    revision = newest;
    clause.option(RevisionClause.BEGUN, true);
    if (query.revision() == 0) {
      clause.number(newest).position(position);
    }
  }

  /** Takes a page, and requests the next page if there is one. */
  void take(HistoryReply page) {
    if (revision == 0) {
      pinRevision(page.revision(), RevisionClause.WHOLE);
    }
    count += page.number();
    bytes += page.payload().capacity();
    if (bytes > query.mostBytes()) {
      then.failed(
          HistoryFailure.failed(
              "TOO_LARGE: the keys take over "
                  + query.mostBytes()
                  + " bytes; read them with a limit"));
      return;
    }
    List<KeyVersion> found = new ArrayList<>();
    boolean hasMore = false;
    for (RevisionRow row : page.rows()) {
      hasMore = row.kind() == RevisionRow.REST;
      if (hasMore) {
        clause.key(row.key().toArray());
      } else {
        found.add(KeyVersion.of(row));
      }
    }
    rows += found.size();
    pages.accept(found);
    if (hasMore) {
      begin();
    } else {
      then.succeeded(new RangeResult(revision, versions, count));
    }
  }
}
