package io.apexkv.etcd.service;

import com.google.protobuf.Message;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.StepResult;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.CompactionResponse;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** etcd's Put, DeleteRange, Txn and Compact RPCs. */
final class WriteService {

  /** etcd's default request size limit. */
  static final int MAX_REQUEST_BYTES = 1536 << 10;

  private WriteService() {}

  static void put(PutRequest request, EtcdCall<PutResponse> call) {
    List<HistoryStep> steps = TxnSteps.of(request);
    Runnable put =
        () ->
            run(
                request,
                steps,
                call,
                (replies, results, header) ->
                    replies.fill(PutResponse.newBuilder(), request, results).setHeader(header),
                PutResponse.Builder::build);
    if (request.getIgnoreValue() && request.getLease() != 0 && call.authorizer().mayRun(steps)) {
      // If both are missing, etcd names the lease here, and the key within a transaction.
      call.keyspace().lease(request.getLease(), false, call.then(_ -> put.run()));
    } else {
      put.run();
    }
  }

  static void delete(DeleteRangeRequest request, EtcdCall<DeleteRangeResponse> call) {
    run(
        request,
        TxnSteps.of(request),
        call,
        (replies, results, header) ->
            replies.fill(DeleteRangeResponse.newBuilder(), request, results).setHeader(header),
        DeleteRangeResponse.Builder::build);
  }

  static void transact(TxnRequest request, EtcdCall<TxnResponse> call, int maxOperations) {
    List<HistoryStep> steps = TxnSteps.of(request, maxOperations);
    TxnWriteSet.requireDistinct(request);
    run(
        request,
        steps,
        call,
        (replies, results, header) ->
            replies.fill(TxnResponse.newBuilder(), request, results).setHeader(header),
        TxnResponse.Builder::build);
  }

  /** Whether it has Ranges only, all of them serializable. Comparisons alone stay linearizable. */
  static boolean isSerializable(TxnRequest txn) {
    return txn.getSuccessCount() + txn.getFailureCount() > 0
        && Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
            .allMatch(each -> each.getRequestRange().getSerializable());
  }

  static void compact(CompactionRequest request, EtcdCall<CompactionResponse> call) {
    call.keyspace()
        .compact(
            request.getRevision(),
            call.answering(
                revision ->
                    CompactionResponse.newBuilder().setHeader(call.header(revision)).build()));
  }

  private interface ReplyFactory<B> {
    B create(TxnReplies replies, Iterator<StepResult> results, ResponseHeader header);
  }

  private static <R, B extends Message.Builder> void run(
      Message request,
      List<HistoryStep> steps,
      EtcdCall<R> call,
      ReplyFactory<B> factory,
      Function<B, R> build) {
    EtcdErrors.require(request.getSerializedSize() <= call.maxRequestBytes(), EtcdErrors.TOO_LARGE);
    boolean isOne = steps.size() == 1;
    HistoryStep whole = isOne ? steps.getFirst() : new HistoryStep.If(List.of(), steps, List.of());
    TxnReplies replies = new TxnReplies(call);
    Consumer<StepResult> answer =
        result -> {
          B reply =
              factory.create(
                  replies,
                  (isOne ? List.of(result) : result.results()).iterator(),
                  call.header(result.revision()));
          replies.paged.send(reply, () -> call.answer(build.apply(reply)));
        };
    call.requests.transact(whole, replies.deferred::add, answer);
  }
}
