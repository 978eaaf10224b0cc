package io.apexkv.etcd.service;

import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.ArrayList;
import java.util.List;

/**
 * A Range that filters, or sorts with a limit. It streams the range's keys and keeps only the
 * candidates, and then reads their values. So memory and value reads follow the answer.
 */
final class SelectiveRange {

  /** A point read costs about as much as this many keys of a scan. */
  private static final int KEYS_PER_POINT_READ = 16;

  private static final int CONCURRENT_POINT_READS = 8;

  private final RangeRequest request;
  private final RangeQuery query;
  private final EtcdCall<RangeResponse> call;
  private final HistoryCalls calls;
  private final long limit;
  private final List<KeyVersion> kept = new ArrayList<>();
  private long keptBytes;

  // Point reads.
  private int requested;
  private int inFlight;
  private boolean isCompacted;

  SelectiveRange(RangeRequest request, RangeQuery query, EtcdCall<RangeResponse> call) {
    this.request = request;
    this.query = query;
    this.call = call;
    calls = call.keyspace();
    limit = EtcdRanges.limit(request);
  }

  void begin() {
    if (query.withValues() && request.getSortTarget() != RangeRequest.SortTarget.VALUE) {
      calls.stream(query.keysOnly(), this::select, call.then(this::addValues));
    } else {
      readInOnePass();
    }
  }

  private void readInOnePass() {
    kept.clear();
    keptBytes = 0;
    calls.stream(query, this::select, call.then(this::answer));
  }

  private void select(List<KeyVersion> page) {
    for (KeyVersion each : page) {
      if (EtcdRanges.passes(request, each)) {
        kept.add(each);
        keptBytes += EtcdKeys.bytesOf(each);
      }
    }
    if (kept.size() > 2 * limit) {
      sortAndTrim();
    }
    call.releaseAnswers();
    call.reserve(keptBytes);
  }

  /** Keeps one key beyond the limit, which shows that there are more. */
  private void sortAndTrim() {
    kept.sort(EtcdRanges.order(request));
    while (kept.size() > limit + 1) {
      keptBytes -= EtcdKeys.bytesOf(kept.removeLast());
    }
  }

  private void addValues(RangeResult scanned) {
    sortAndTrim();
    if (kept.size() > CONCURRENT_POINT_READS + scanned.count() / KEYS_PER_POINT_READ) {
      readInOnePass();
    } else {
      readValues(scanned);
    }
  }

  private void readValues(RangeResult scanned) {
    while (!isCompacted
        && inFlight < CONCURRENT_POINT_READS
        && requested < Math.min(kept.size(), limit)) {
      inFlight++;
      readValue(requested++, scanned);
    }
    if (inFlight == 0 && isCompacted) {
      readInOnePass(); // a single read survives a compaction, unlike separate ones
    } else if (inFlight == 0) {
      answer(scanned);
    }
  }

  private void readValue(int index, RangeResult scanned) {
    Runnable next =
        () -> {
          inFlight--;
          readValues(scanned);
        };
    calls.range(
        RangeQuery.of(KeyInterval.of(kept.get(index).key()))
            .at(query.revision() == 0 ? scanned.revision() : query.revision()),
        HistoryCallback.of(
            found -> {
              kept.set(index, found.versions().getFirst());
              next.run();
            },
            failure -> {
              if (failure.reason() == HistoryFailure.Reason.COMPACTED) {
                isCompacted = true;
                next.run();
              } else {
                call.fail(failure);
              }
            }));
  }

  private void answer(RangeResult scanned) {
    RangeResult found = new RangeResult(scanned.revision(), kept, scanned.count());
    call.answer(
        EtcdRanges.response(request, found).setHeader(call.header(found.revision())).build());
  }
}
