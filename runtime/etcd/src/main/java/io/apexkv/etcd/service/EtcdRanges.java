package io.apexkv.etcd.service;

import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeRequest.SortOrder;
import io.etcd.jetcd.api.RangeRequest.SortTarget;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** Translates an etcd RangeRequest into a query, and filters, sorts and limits the result. */
final class EtcdRanges {

  private EtcdRanges() {}

  /** Validates and translates the request. The query does not count keys yet. */
  static RangeQuery query(RangeRequest request) {
    KeyInterval keys = EtcdKeys.interval(request.getKey(), request.getRangeEnd());
    EtcdErrors.require(
        request.getSortOrder() != SortOrder.UNRECOGNIZED
            && request.getSortTarget() != SortTarget.UNRECOGNIZED,
        EtcdErrors.INVALID_SORT);
    RangeQuery query =
        RangeQuery.of(keys).at(Math.max(0, request.getRevision())).limit(keysToRead(request));
    return request.getKeysOnly() && request.getSortTarget() != SortTarget.VALUE
        ? query.keysOnly()
        : query;
  }

  /** Whether the answer has just the first keys, in their order. */
  static boolean isPlain(RangeRequest request) {
    return request.getSortTarget() == SortTarget.KEY
        && request.getSortOrder() != SortOrder.DESCEND
        && !filters(request)
        && !request.getCountOnly();
  }

  /** Whether the whole range must be examined, although the answer may have only a part. */
  static boolean isSelective(RangeRequest request) {
    return keysToRead(request) == Long.MAX_VALUE && (request.getLimit() > 0 || filters(request));
  }

  /** Builds the response, without its header. */
  static RangeResponse.Builder response(RangeRequest request, RangeResult found) {
    List<KeyVersion> versions = found.versions();
    boolean hasMore = found.hasMore();
    if (!isPlain(request)) {
      versions =
          versions.stream().filter(each -> passes(request, each)).sorted(order(request)).toList();
      hasMore = versions.size() > limit(request);
      versions = hasMore ? versions.subList(0, (int) limit(request)) : versions;
    }
    return part(request, versions).toBuilder().setCount(found.count()).setMore(hasMore);
  }

  /** The part of a response that has some of its keys. */
  static RangeResponse part(RangeRequest request, List<KeyVersion> page) {
    RangeResponse.Builder part = RangeResponse.newBuilder();
    for (KeyVersion each : page) {
      KeyValue.Builder message = EtcdKeys.message(each);
      part.addKvs(request.getKeysOnly() ? message.clearValue() : message);
    }
    return part.build();
  }

  /** The part of a streamed response that has everything but its keys. */
  static RangeResponse summary(ResponseHeader header, long count, boolean hasMore) {
    return RangeResponse.newBuilder().setHeader(header).setCount(count).setMore(hasMore).build();
  }

  private static long keysToRead(RangeRequest request) {
    if (request.getCountOnly()) {
      return 0;
    }
    if (isPlain(request)) {
      return limit(request);
    }
    // With a target but no order, etcd sorts only the first keys: one more than the limit.
    return request.getSortOrder() == SortOrder.NONE && !filters(request)
        ? limit(request) + 1
        : Long.MAX_VALUE;
  }

  static long limit(RangeRequest request) {
    return request.getLimit() > 0
        ? Math.min(request.getLimit(), Integer.MAX_VALUE)
        : Integer.MAX_VALUE;
  }

  static boolean filters(RangeRequest request) {
    return request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0;
  }

  static boolean passes(RangeRequest request, KeyVersion version) {
    return isWithin(version.revision(), request.getMinModRevision(), request.getMaxModRevision())
        && isWithin(
            version.created(), request.getMinCreateRevision(), request.getMaxCreateRevision());
  }

  private static boolean isWithin(long revision, long min, long max) {
    return revision >= min && (max == 0 || revision <= max);
  }

  static Comparator<KeyVersion> order(RangeRequest request) {
    SortTarget target = request.getSortTarget();
    int sign = request.getSortOrder() == SortOrder.DESCEND ? -1 : 1;
    return (one, other) ->
        sign
            * switch (target) {
              case VERSION -> Long.compare(one.writes(), other.writes());
              case CREATE -> Long.compare(one.created(), other.created());
              case MOD -> Long.compare(one.revision(), other.revision());
              case VALUE -> Arrays.compareUnsigned(one.value(), other.value());
              case KEY, UNRECOGNIZED -> Arrays.compareUnsigned(one.key(), other.key());
            };
  }
}
