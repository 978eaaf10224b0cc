package io.apexkv.etcd.service;

import com.google.protobuf.ByteString;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyComparison;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.kernel.wire.RevisionRequest;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;

/**
 * Validates etcd operations, and translates them into transaction steps. An operation with {@code
 * prev_kv} becomes two steps: a read, then the write.
 */
final class TxnSteps {

  private static final Status UNKNOWN_COMPARISON =
      Status.INVALID_ARGUMENT.withDescription(
          "apexkv: a comparison has an unknown target or result");

  private TxnSteps() {}

  static List<HistoryStep> of(PutRequest put) {
    KeyInterval key = EtcdKeys.interval(put.getKey(), ByteString.EMPTY);
    EtcdErrors.require(
        !put.getIgnoreValue() || put.getValue().isEmpty(), EtcdErrors.VALUE_PROVIDED);
    EtcdErrors.require(!put.getIgnoreLease() || put.getLease() == 0, EtcdErrors.LEASE_PROVIDED);
    HistoryStep step =
        new HistoryStep.Put(
            put.getKey().toByteArray(),
            put.getIgnoreValue() ? null : put.getValue().toByteArray(),
            put.getIgnoreLease() ? null : put.getLease());
    return put.getPrevKv() ? afterRead(key, step) : List.of(step);
  }

  static List<HistoryStep> of(DeleteRangeRequest delete) {
    KeyInterval keys = EtcdKeys.interval(delete.getKey(), delete.getRangeEnd());
    HistoryStep step = new HistoryStep.Delete(keys);
    return delete.getPrevKv() ? afterRead(keys, step) : List.of(step);
  }

  /** The limit is per operation list. A nested Txn gets what the longest list leaves. */
  static List<HistoryStep> of(TxnRequest txn, int maxOperations) {
    return List.of(choice(txn, maxOperations, 1));
  }

  private static List<HistoryStep> afterRead(KeyInterval keys, HistoryStep step) {
    return List.of(new HistoryStep.Read(RangeQuery.of(keys)), step);
  }

  private static HistoryStep choice(TxnRequest txn, int maxOperations, int depth) {
    EtcdErrors.require(depth <= RevisionRequest.MAX_DEPTH, RequestParser.TOO_DEEP);
    int left =
        maxOperations
            - Math.max(
                txn.getCompareCount(), Math.max(txn.getSuccessCount(), txn.getFailureCount()));
    EtcdErrors.require(left >= 0, EtcdErrors.TOO_MANY_OPERATIONS);
    List<KeyComparison> comparisons = new ArrayList<>(txn.getCompareCount());
    txn.getCompareList().forEach(compare -> comparisons.add(comparison(compare)));
    return new HistoryStep.If(
        comparisons,
        branch(txn.getSuccessList(), left, depth),
        branch(txn.getFailureList(), left, depth));
  }

  private static List<HistoryStep> branch(
      List<RequestOp> operations, int maxNestedOperations, int depth) {
    List<HistoryStep> steps = new ArrayList<>(operations.size());
    for (RequestOp each : operations) {
      switch (each.getRequestCase()) {
        case REQUEST_RANGE ->
            steps.add(new HistoryStep.Read(EtcdRanges.query(each.getRequestRange()).counting()));
        case REQUEST_PUT -> steps.addAll(of(each.getRequestPut()));
        case REQUEST_DELETE_RANGE -> steps.addAll(of(each.getRequestDeleteRange()));
        case REQUEST_TXN -> steps.add(choice(each.getRequestTxn(), maxNestedOperations, depth + 1));
        case REQUEST_NOT_SET -> throw EtcdErrors.KEY_NOT_FOUND.asRuntimeException();
      }
    }
    return steps;
  }

  private static KeyComparison comparison(Compare compare) {
    KeyInterval keys = EtcdKeys.interval(compare.getKey(), compare.getRangeEnd());
    KeyComparison.Field field = field(compare);
    long number =
        switch (field) {
          case WRITES -> compare.getVersion();
          case CREATED -> compare.getCreateRevision();
          case REVISION -> compare.getModRevision();
          case LEASE -> ProtocolExtensions.number(compare, ProtocolExtensions.COMPARED_LEASE);
          case VALUE -> 0;
        };
    return new KeyComparison(
        keys, field, relation(compare), number, compare.getValue().toByteArray());
  }

  private static KeyComparison.Field field(Compare compare) {
    return switch (compare.getTargetValue()) {
      case Compare.CompareTarget.VERSION_VALUE -> KeyComparison.Field.WRITES;
      case Compare.CompareTarget.CREATE_VALUE -> KeyComparison.Field.CREATED;
      case Compare.CompareTarget.MOD_VALUE -> KeyComparison.Field.REVISION;
      case Compare.CompareTarget.VALUE_VALUE -> KeyComparison.Field.VALUE;
      case ProtocolExtensions.LEASE_TARGET -> KeyComparison.Field.LEASE;
      default -> throw UNKNOWN_COMPARISON.asRuntimeException();
    };
  }

  private static KeyComparison.Relation relation(Compare compare) {
    return switch (compare.getResult()) {
      case EQUAL -> KeyComparison.Relation.EQUAL;
      case GREATER -> KeyComparison.Relation.GREATER;
      case LESS -> KeyComparison.Relation.LESS;
      case NOT_EQUAL -> KeyComparison.Relation.NOT_EQUAL;
      case UNRECOGNIZED -> throw UNKNOWN_COMPARISON.asRuntimeException();
    };
  }
}
