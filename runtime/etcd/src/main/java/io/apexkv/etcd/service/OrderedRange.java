package io.apexkv.etcd.service;

import com.google.protobuf.CodedOutputStream;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.apexkv.kernel.base.Nullable;
import io.etcd.jetcd.api.RangeResponse;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A Range in key order, of any size. It is buffered while memory is plentiful. Otherwise it is read
 * twice at one revision: first for its size, with which a gRPC message begins, and then page by
 * page as the client receives it.
 */
final class OrderedRange {

  private static final Status TOO_LARGE =
      Status.RESOURCE_EXHAUSTED.withDescription(
          "apexkv: the call needs over "
              + Integer.MAX_VALUE
              + " bytes; read with a limit, or use RangeStream");

  private final RangeQuery query;
  private final EtcdCall<RangeResponse> call;
  private final HistoryCalls firstPass;
  private final HistoryCalls secondPass;

  /** Null once the response is known to need a second pass. */
  private @Nullable List<KeyVersion> buffered = new ArrayList<>();

  private long keys;
  private long serializedBytes;
  private @Nullable Consumer<RangeResponse> parts;

  OrderedRange(RangeQuery query, EtcdCall<RangeResponse> call) {
    this.query = query;
    this.call = call;
    firstPass = call.keyspaceForScan();
    secondPass = call.keyspaceForStreaming();
  }

  /**
   * @param knownCount the number of keys in the range; null to count them
   * @param whole gets the result if it was buffered; otherwise this object answers the call
   */
  void read(@Nullable Long knownCount, Consumer<RangeResult> whole) {
    firstPass.stream(
        knownCount == null ? query.counting() : query,
        this::collect,
        call.then(
            found -> {
              long count = knownCount == null ? found.count() : knownCount;
              if (buffered == null) {
                stream(found.revision(), count);
              } else {
                whole.accept(new RangeResult(found.revision(), buffered, count));
              }
            }));
  }

  private void collect(List<KeyVersion> page) {
    long bytes = 0;
    for (KeyVersion each : page) {
      bytes += EtcdKeys.bytesOf(each);
    }
    if (buffered == null) {
      measure(page);
    } else {
      buffered.addAll(page);
      if (bytes > 0 && !call.tryBuffer(bytes, keys == 0)) {
        measure(buffered);
        buffered = null;
        call.releaseAnswers();
      }
    }
    keys += page.size();
  }

  private void measure(List<KeyVersion> versions) {
    for (KeyVersion each : versions) {
      serializedBytes +=
          CodedOutputStream.computeMessageSize(
              RangeResponse.KVS_FIELD_NUMBER, EtcdKeys.message(each).build());
    }
    EtcdErrors.require(serializedBytes <= Integer.MAX_VALUE, TOO_LARGE);
  }

  private void stream(long revision, long count) {
    RangeResponse summary = EtcdRanges.summary(call.header(revision), count, count > keys);
    long totalBytes = summary.getSerializedSize() + serializedBytes;
    EtcdErrors.require(totalBytes <= Integer.MAX_VALUE, TOO_LARGE);
    secondPass.streamAgain(
        query,
        revision,
        page -> {
          if (parts == null) { // not earlier, so that a failed wait for memory is an ordinary error
            parts = call.sendInParts(summary, (int) totalBytes);
          }
          if (!page.isEmpty()) {
            parts.accept(EtcdRanges.part(page));
          }
        },
        call.then(_ -> call.end(Status.OK)));
  }
}
