package io.apexkv.etcd.service;

import com.google.protobuf.ByteString;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.Arrays;
import java.util.LinkedHashMap;

/**
 * Range. Each page of a list tells how many keys are left, and counting them for each would take
 * quadratic time. At one revision that number never changes, so it is kept for the next page.
 */
final class RangeService {

  private static final int MOST_LISTS = 1024;

  private record Rest(int keyspace, long revision, ByteString key, ByteString end) {

    Rest(int keyspace, long revision, byte[] key, byte[] end) {
      this(keyspace, revision, EtcdKeys.wrap(key), EtcdKeys.wrap(end));
    }
  }

  /** The oldest first. */
  private final LinkedHashMap<Rest, Long> counts = new LinkedHashMap<>();

  void range(RangeRequest request, EtcdCall<RangeResponse> call) {
    RangeQuery query = EtcdRanges.query(request);
    HistoryCalls calls = call.keyspace();
    KeyInterval keys = query.keys();
    Long known =
        query.revision() == 0
            ? null
            : counts.get(new Rest(calls.keyspace(), query.revision(), keys.key(), keys.end()));
    calls.range(
        known == null ? query.counting() : query,
        call.answering(
            read -> {
              RangeResult found =
                  known == null ? read : new RangeResult(read.revision(), read.versions(), known);
              if (found.hasMore() && EtcdRanges.isPlain(request)) {
                keepRest(calls.keyspace(), query, found);
              }
              return EtcdRanges.response(request, found)
                  .setHeader(call.header(found.revision()))
                  .build();
            }));
  }

  /** Clients go on at the last key with a byte 0 behind it. */
  private void keepRest(int keyspace, RangeQuery query, RangeResult found) {
    byte[] last = found.versions().getLast().key();
    long revision = query.revision() == 0 ? found.revision() : query.revision();
    counts.put(
        new Rest(keyspace, revision, Arrays.copyOf(last, last.length + 1), query.keys().end()),
        found.count() - found.versions().size());
    if (counts.size() > MOST_LISTS) {
      counts.pollFirstEntry();
    }
  }
}
