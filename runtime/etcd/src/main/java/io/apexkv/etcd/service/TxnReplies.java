package io.apexkv.etcd.service;

import com.google.protobuf.Message;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.PinnedRange;
import io.apexkv.client.history.RangeResult;
import io.apexkv.client.history.StepResult;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;

/**
 * Builds etcd responses from the results of {@link TxnSteps}. Each method consumes one result per
 * step of its operation. The headers match those that etcd returns within a transaction.
 */
final class TxnReplies {

  /** The reads whose results did not come with the transaction's response, in order. */
  final Queue<PinnedRange> deferred = new ArrayDeque<>();

  /** Adds the keys and counts of the deferred reads to the responses. */
  final PagedReply paged;

  TxnReplies(EtcdCall<?> call) {
    paged = new PagedReply(call);
  }

  PutResponse.Builder fill(
      PutResponse.Builder reply, PutRequest put, Iterator<StepResult> results) {
    if (put.getPrevKv()) {
      addPrevious(
          reply,
          results.next(),
          page -> PutResponse.newBuilder().setPrevKv(EtcdKeys.message(page.getFirst())).build());
    }
    return reply.setHeader(header(results.next()));
  }

  DeleteRangeResponse.Builder fill(
      DeleteRangeResponse.Builder reply, DeleteRangeRequest delete, Iterator<StepResult> results) {
    if (delete.getPrevKv()) {
      addPrevious(
          reply,
          results.next(),
          page -> {
            DeleteRangeResponse.Builder part = DeleteRangeResponse.newBuilder();
            page.forEach(each -> part.addPrevKvs(EtcdKeys.message(each)));
            return part.build();
          });
    }
    StepResult result = results.next();
    return reply.setHeader(header(result)).setDeleted(result.changes());
  }

  TxnResponse.Builder fill(
      TxnResponse.Builder reply, TxnRequest txn, Iterator<StepResult> results) {
    StepResult result = results.next();
    reply.setHeader(ResponseHeader.getDefaultInstance()).setSucceeded(result.held());
    Iterator<StepResult> inner = result.results().iterator();
    for (RequestOp operation : result.held() ? txn.getSuccessList() : txn.getFailureList()) {
      fill(reply.addResponsesBuilder(), operation, inner);
    }
    return reply;
  }

  private RangeResponse.Builder fill(
      RangeResponse.Builder reply, RangeRequest range, Iterator<StepResult> results) {
    StepResult result = results.next();
    if (result.found() == null) {
      paged.add(range, deferred.remove(), reply, page -> EtcdRanges.part(range, page), _ -> {});
    } else {
      reply.mergeFrom(EtcdRanges.response(range, result.found()).build());
    }
    return reply.setHeader(header(result));
  }

  private void fill(ResponseOp.Builder reply, RequestOp operation, Iterator<StepResult> results) {
    switch (operation.getRequestCase()) {
      case REQUEST_RANGE ->
          fill(reply.getResponseRangeBuilder(), operation.getRequestRange(), results);
      case REQUEST_PUT -> fill(reply.getResponsePutBuilder(), operation.getRequestPut(), results);
      case REQUEST_DELETE_RANGE ->
          fill(reply.getResponseDeleteRangeBuilder(), operation.getRequestDeleteRange(), results);
      case REQUEST_TXN -> fill(reply.getResponseTxnBuilder(), operation.getRequestTxn(), results);
      case REQUEST_NOT_SET -> throw new IllegalArgumentException("an empty operation has run");
    }
  }

  private void addPrevious(
      Message.Builder reply, StepResult ofRead, Function<List<KeyVersion>, Message> part) {
    RangeResult found = ofRead.found();
    if (found == null) {
      paged.add(RangeRequest.getDefaultInstance(), deferred.remove(), reply, part, _ -> {});
    } else if (!found.versions().isEmpty()) {
      reply.mergeFrom(part.apply(found.versions()));
    }
  }

  private static ResponseHeader.Builder header(StepResult result) {
    return ResponseHeader.newBuilder().setRevision(result.revision());
  }
}
