package io.apexkv.etcd.service;

import com.google.protobuf.ByteString;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.PinnedRange;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.apexkv.etcd.service.PagedReply.Summary;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.LinkedHashMap;
import java.util.function.Consumer;

/**
 * etcd's Range RPC. Each page reports how many keys remain, and recounting for each page would take
 * quadratic time. The count is fixed at a revision, so it is cached for the next page. Once a
 * client requests a second page, a {@link PagePrefetcher} reads ahead.
 */
final class RangeService {

  private static final int MAX_LISTS = 1024;

  record RemainingRange(int keyspace, long revision, ByteString key, ByteString end) {

    RemainingRange(int keyspace, RangeQuery query) {
      this(
          keyspace,
          query.revision(),
          EtcdKeys.wrap(query.keys().key()),
          EtcdKeys.wrap(query.keys().end()));
    }
  }

  record PageKey(RemainingRange rest, long limit, boolean withValues) {

    PageKey(int keyspace, RangeQuery query) {
      this(new RemainingRange(keyspace, query), query.limit(), query.withValues());
    }
  }

  /** The cached counts, in insertion order. */
  private final LinkedHashMap<RemainingRange, Long> counts = new LinkedHashMap<>();

  private final PagePrefetcher prefetcher;

  RangeService(ServiceContext served) {
    prefetcher = new PagePrefetcher(served);
  }

  void range(RangeRequest request, EtcdCall<RangeResponse> call) {
    RangeQuery query = EtcdRanges.query(request);
    int keyspace = call.keyspace().keyspace();
    boolean isPlain = EtcdRanges.isPlain(request);
    Long known =
        query.revision() == 0 || !isPlain ? null : counts.get(new RemainingRange(keyspace, query));
    RangeResponse.Builder response = RangeResponse.newBuilder();
    Consumer<Summary> onRead =
        read -> {
          long count = known == null ? read.count() : known;
          response.setHeader(call.header(read.revision())).setCount(count);
          KeyVersion last = read.last();
          if (last != null && count > read.keys()) {
            RangeQuery next = next(query, read.revision(), last);
            cacheCount(new RemainingRange(keyspace, next), count - read.keys());
            if (known != null && !request.getSerializable()) { // a prefetch needs the leader
              prefetcher.prefetch(new PageKey(keyspace, next), next, call.caller, read.bytes());
            }
          }
        };
    Runnable readAll =
        () -> {
          PinnedRange range = PinnedRange.of(known == null ? query.counting() : query);
          PagedReply reply = new PagedReply(call);
          reply.add(request, range, response, page -> EtcdRanges.part(request, page), onRead);
          reply.send(response, () -> call.answer(response.build()));
        };
    if (known == null) {
      readAll.run();
    } else {
      Consumer<RangeResult> answer =
          page -> {
            int keys = page.versions().size();
            KeyVersion last = keys == 0 ? null : page.versions().getLast();
            onRead.accept(
                new Summary(page.revision(), known, keys, last, call.memory.reservedBytes()));
            response.mergeFrom(EtcdRanges.part(request, page.versions()));
            call.answer(response.setMore(known > keys).build());
          };
      readNextPage(query, call, answer, readAll);
    }
  }

  /**
   * A prefetched page still needs a short read, for permissions, compaction and current revision.
   */
  private void readNextPage(
      RangeQuery query, EtcdCall<?> call, Consumer<RangeResult> answer, Runnable readAll) {
    HistoryCalls calls = call.keyspace();
    PageKey name = new PageKey(calls.keyspace(), query);

    if (!prefetcher.has(name)) {
      readAll.run();
      return;
    }
    calls.range(
        query.limit(1).keysOnly(),
        call.then(
            now ->
                prefetcher.claim(
                    name,
                    call,
                    page -> answer.accept(new RangeResult(now.revision(), page.versions(), 0)),
                    readAll)));
  }

  /** Predicts the next query: clients continue at the last key plus a zero byte. */
  private static RangeQuery next(RangeQuery query, long revision, KeyVersion last) {
    RangeQuery next =
        RangeQuery.of(query.keys().after(last.key()))
            .at(query.revision() == 0 ? revision : query.revision())
            .limit(query.limit());
    return query.withValues() ? next : next.keysOnly();
  }

  private void cacheCount(RemainingRange rest, long count) {
    counts.put(rest, count);
    if (counts.size() > MAX_LISTS) {
      counts.pollFirstEntry();
    }
  }
}
