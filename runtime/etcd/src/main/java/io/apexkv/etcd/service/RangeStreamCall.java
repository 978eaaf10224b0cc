package io.apexkv.etcd.service;

import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.PinnedRange;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.SizedVersion;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeRequest.SortOrder;
import io.etcd.jetcd.api.RangeRequest.SortTarget;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseOp;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;

/**
 * etcd's RangeStream RPC: one message for each page of keys, and a last one with the count and the
 * last key. Kubernetes stops reading once it has its limit of keys, so the count must not come
 * later.
 */
final class RangeStreamCall {

  private final EtcdCall<ResponseOp> call;
  private long keys;
  private List<KeyVersion> lastKey = List.of();

  RangeStreamCall(EtcdCall<ResponseOp> call) {
    this.call = call;
  }

  void take(RangeRequest request) {
    RangeQuery query =
        EtcdRanges.query(request)
            .counting()
            .limit(request.getCountOnly() ? 0 : EtcdRanges.limit(request));
    requireSupport(
        request.getSortOrder() == SortOrder.NONE
            || (request.getSortOrder() == SortOrder.ASCEND
                && request.getSortTarget() == SortTarget.KEY),
        "custom sort orders");
    requireSupport(!EtcdRanges.filters(request), "revision filters");
    call.requests.holdHistory();
    PinnedRange.of(request.getKeysOnly() ? query.keysOnly() : query).stream(
        call.requests.streaming(),
        call.memory::pageBytes,
        page -> send(request, SizedVersion.versions(page)),
        call.answering(
            found ->
                chunk(
                    EtcdRanges.summary(
                            call.header(found.revision()),
                            found.count(),
                            !request.getCountOnly() && found.count() > keys)
                        .toBuilder()
                        .mergeFrom(EtcdRanges.part(request, lastKey))
                        .build())));
  }

  private void send(RangeRequest request, List<KeyVersion> page) {
    if (!page.isEmpty()) {
      keys += page.size();
      List<KeyVersion> earlier = new ArrayList<>(lastKey);
      earlier.addAll(page);
      lastKey = List.of(earlier.removeLast());
      if (!earlier.isEmpty()) {
        call.send(chunk(EtcdRanges.part(request, earlier)));
      }
    }
  }

  private static ResponseOp chunk(RangeResponse part) {
    return ResponseOp.newBuilder().setResponseRange(part).build();
  }

  private static void requireSupport(boolean isSupported, String feature) {
    EtcdErrors.require(
        isSupported,
        Status.UNIMPLEMENTED.withDescription("RangeStream does not support " + feature));
  }
}
