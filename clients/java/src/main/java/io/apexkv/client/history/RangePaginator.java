package io.apexkv.client.history;

import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.kernel.wire.RevisionRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Reads a {@link RangeQuery} page by page. The first page fixes the revision of all. */
final class RangePaginator {

  /** One request lists as many bytes as this many keys of the greatest length have. */
  private static final int MAX_LONG_KEYS = 16;

  private final HistoryCalls calls;
  private final RangeQuery query;
  private final HistoryCallback<RangeResult> then;
  private final ClauseBuilder clause;
  private final List<KeyVersion> versions = new ArrayList<>();

  private Consumer<List<SizedVersion>> pages = page -> versions.addAll(SizedVersion.versions(page));
  private LongSupplier pageBytes = () -> Long.MAX_VALUE;

  /** The mean size of the last page's rows. */
  private long rowBytes = Long.MAX_VALUE;

  /** Whether the request in flight has a lower limit than the query, to shorten its page. */
  private boolean isShortened;

  private boolean areSizesRefused;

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
    long maxBytes = pageBytes.getAsLong();
    boolean asksSizes = maxBytes == 0 && query.withValues() && !areSizesRefused;
    long maxRows = Math.max(1, maxBytes / rowBytes);
    isShortened = maxBytes > 0 && maxBytes < Long.MAX_VALUE && maxRows < query.limit() - rows;
    clause
        .amount(isShortened ? maxRows : query.limit() - rows)
        .option(RevisionClause.COUNTS, (query.counts() || query.limit() == 0) && !isShortened)
        .option(RevisionClause.DETAILS, query.withValues() && !asksSizes)
        .option(RevisionClause.SIZES, asksSizes);
    calls.send(
        clause, HistoryCallback.of(this::take, asksSizes ? this::retryWithValues : then::failed));
  }

  private void retryWithValues(HistoryFailure failure) {
    areSizesRefused =
        ErrorCause.LEVEL_TOO_LOW.matches(failure.message())
            || ErrorWord.UNSUPPORTED.matches(failure.message());
    if (areSizesRefused) {
      begin();
    } else {
      then.failed(failure);
    }
  }

  /** Passes each page to a consumer, instead of collecting it for the result. */
  void stream(LongSupplier maxBytes, Consumer<List<SizedVersion>> consumer) {
    pageBytes = maxBytes;
    pages = consumer;
    begin();
  }

  /** See {@link PinnedRange#addValues}. */
  void addValues(List<SizedVersion> all) {
    List<Integer> listed = new ArrayList<>();
    int maxBytes =
        (Integer.BYTES + RevisionRequest.MAX_KEY_BYTES) * Math.min(all.size(), MAX_LONG_KEYS);
    ByteBuffer keys = ByteBuffer.allocate(maxBytes);
    for (int i = 0; i < all.size(); i++) {
      byte[] key = all.get(i).version().key();
      if (all.get(i).missingBytes() > 0 && keys.remaining() >= Integer.BYTES + key.length) {
        listed.add(i);
        keys.putInt(key.length).put(key);
      }
    }
    if (listed.isEmpty()) {
      then.succeeded(new RangeResult(revision, versions, all.size()));
      return;
    }
    clause.option(RevisionClause.LISTED, true).body(Arrays.copyOf(keys.array(), keys.position()));
    calls.send(clause, then.after(page -> takeValues(page, all, listed)));
  }

  private void takeValues(HistoryReply page, List<SizedVersion> all, List<Integer> listed) {
    List<RevisionRow> found = page.rows();
    for (int i = 0; i < listed.size(); i++) {
      SizedVersion row = i < found.size() ? SizedVersion.of(found.get(i)) : null;
      if (row == null
          || !Arrays.equals(row.version().key(), all.get(listed.get(i)).version().key())) {
        then.failed(HistoryFailure.unknown("a key of the read's revision is gone"));
        return;
      } else if (found.get(i).kind() == RevisionRow.REST) {
        break;
      }
      all.set(listed.get(i), row);
    }
    addValues(all);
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
    bytes += page.payload().capacity();
    if (bytes > query.mostBytes()) {
      then.failed(
          HistoryFailure.failed(
              "TOO_LARGE: the keys take over "
                  + query.mostBytes()
                  + " bytes; read them with a limit"));
      return;
    }
    List<SizedVersion> found = new ArrayList<>();
    boolean hasMore = false;
    for (RevisionRow row : page.rows()) {
      hasMore = row.kind() == RevisionRow.REST;
      if (hasMore) {
        clause.key(row.key().toArray());
      } else {
        found.add(SizedVersion.of(row));
      }
    }
    if (isShortened && page.number() > found.size()) {
      hasMore = true;
      clause.key(query.keys().after(found.getLast().version().key()).key());
    }
    count += isShortened ? found.size() : page.number();
    rows += found.size();
    rowBytes = found.isEmpty() ? rowBytes : page.payload().capacity() / found.size();
    pages.accept(found);
    if (hasMore) {
      begin();
    } else {
      then.succeeded(new RangeResult(revision, versions, count));
    }
  }
}
