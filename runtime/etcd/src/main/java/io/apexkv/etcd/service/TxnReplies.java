package io.apexkv.etcd.service;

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
import java.util.Iterator;
import java.util.Objects;

/**
 * Builds etcd responses from the results of {@link TxnSteps}. Each method consumes one result per
 * step of its operation. The headers match those that etcd returns within a transaction.
 */
final class TxnReplies {

  private TxnReplies() {}

  static PutResponse.Builder of(PutRequest put, Iterator<StepResult> results) {
    PutResponse.Builder reply = PutResponse.newBuilder();
    if (put.getPrevKv()) {
      found(results.next()).versions().forEach(each -> reply.setPrevKv(EtcdKeys.message(each)));
    }
    return reply.setHeader(header(results.next()));
  }

  static DeleteRangeResponse.Builder of(DeleteRangeRequest delete, Iterator<StepResult> results) {
    DeleteRangeResponse.Builder reply = DeleteRangeResponse.newBuilder();
    if (delete.getPrevKv()) {
      found(results.next()).versions().forEach(each -> reply.addPrevKvs(EtcdKeys.message(each)));
    }
    StepResult result = results.next();
    return reply.setHeader(header(result)).setDeleted(result.changes());
  }

  static TxnResponse.Builder of(TxnRequest txn, Iterator<StepResult> results) {
    StepResult result = results.next();
    TxnResponse.Builder reply =
        TxnResponse.newBuilder()
            .setHeader(ResponseHeader.getDefaultInstance())
            .setSucceeded(result.held());
    Iterator<StepResult> inner = result.results().iterator();
    for (RequestOp operation : result.held() ? txn.getSuccessList() : txn.getFailureList()) {
      reply.addResponses(of(operation, inner));
    }
    return reply;
  }

  private static RangeResponse.Builder of(RangeRequest range, Iterator<StepResult> results) {
    StepResult result = results.next();
    return EtcdRanges.response(range, found(result)).setHeader(header(result));
  }

  private static ResponseOp.Builder of(RequestOp operation, Iterator<StepResult> results) {
    ResponseOp.Builder reply = ResponseOp.newBuilder();
    return switch (operation.getRequestCase()) {
      case REQUEST_RANGE -> reply.setResponseRange(of(operation.getRequestRange(), results));
      case REQUEST_PUT -> reply.setResponsePut(of(operation.getRequestPut(), results));
      case REQUEST_DELETE_RANGE ->
          reply.setResponseDeleteRange(of(operation.getRequestDeleteRange(), results));
      case REQUEST_TXN -> reply.setResponseTxn(of(operation.getRequestTxn(), results));
      case REQUEST_NOT_SET -> throw new IllegalArgumentException("an empty operation has run");
    };
  }

  static RangeResult found(StepResult ofRead) {
    return Objects.requireNonNull(ofRead.found());
  }

  private static ResponseHeader.Builder header(StepResult result) {
    return ResponseHeader.newBuilder().setRevision(result.revision());
  }
}
