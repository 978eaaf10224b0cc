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
import java.util.function.Consumer;

/**
 * Range. Each page of a list tells how many keys are left, and counting them for each would take
 * quadratic time. At one revision that number never changes, so it is kept for the next page. A
 * client that has come for a second page gets {@link PagesAhead}.
 */
final class RangeService {

  private static final int MOST_LISTS = 1024;

  private record Rest(int keyspace, long revision, ByteString key, ByteString end) {

    Rest(int keyspace, RangeQuery query) {
      this(
          keyspace,
          query.revision(),
          EtcdKeys.wrap(query.keys().key()),
          EtcdKeys.wrap(query.keys().end()));
    }
  }

  private record PageName(Rest rest, long limit, boolean withValues) {

    PageName(int keyspace, RangeQuery query) {
      this(new Rest(keyspace, query), query.limit(), query.withValues());
    }
  }

  /** The oldest first. */
  private final LinkedHashMap<Rest, Long> counts = new LinkedHashMap<>();

  private final PagesAhead<PageName> ahead;

  RangeService(ServedKeyspace served) {
    ahead = new PagesAhead<>(served);
  }

  void range(RangeRequest request, EtcdCall<RangeResponse> call) {
    RangeQuery query = EtcdRanges.query(request);
    HistoryCalls calls = call.keyspace();
    Long known = query.revision() == 0 ? null : counts.get(new Rest(calls.keyspace(), query));
    Consumer<RangeResult> answer =
        read -> {
          RangeResult found =
              known == null ? read : new RangeResult(read.revision(), read.versions(), known);
          if (found.hasMore() && EtcdRanges.isPlain(request)) {
            RangeQuery next = next(query, found);
            keepCount(new Rest(calls.keyspace(), next), found);
            if (known != null) {
              ahead.begin(
                  new PageName(calls.keyspace(), next), next, call.caller, call.heldBytes());
            }
          }
          call.answer(
              EtcdRanges.response(request, found).setHeader(call.header(found.revision())).build());
        };
    if (known == null) {
      calls.range(query.counting(), call.then(answer));
    } else {
      readOn(query, calls, call, answer);
    }
  }

  /** A page that was read ahead needs a short read, for the rights, the floor and the revision. */
  private void readOn(
      RangeQuery query, HistoryCalls calls, EtcdCall<?> call, Consumer<RangeResult> answer) {
    PageName name = new PageName(calls.keyspace(), query);
    Runnable readAll = () -> calls.range(query, call.then(answer));
    if (!ahead.has(name)) {
      readAll.run();
      return;
    }
    calls.range(
        query.limit(1).keysOnly(),
        call.then(
            now ->
                ahead.give(
                    name,
                    call,
                    page -> answer.accept(new RangeResult(now.revision(), page.versions(), 0)),
                    readAll)));
  }

  /** Clients go on at the last key with a byte 0 behind it. */
  private static RangeQuery next(RangeQuery query, RangeResult found) {
    byte[] last = found.versions().getLast().key();
    RangeQuery next =
        RangeQuery.of(new KeyInterval(Arrays.copyOf(last, last.length + 1), query.keys().end()))
            .at(query.revision() == 0 ? found.revision() : query.revision())
            .limit(query.limit());
    return query.withValues() ? next : next.keysOnly();
  }

  private void keepCount(Rest rest, RangeResult found) {
    counts.put(rest, found.count() - found.versions().size());
    if (counts.size() > MOST_LISTS) {
      counts.pollFirstEntry();
    }
  }
}
