package io.apexkv.etcd.service;

import com.google.protobuf.ByteString;
import io.apexkv.kernel.wire.RevisionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * The write set of a Txn branch, for etcd's duplicate key check. etcd rejects a branch that puts a
 * key twice, or puts and deletes it. It misses unbounded deletions, and a nested deletion after a
 * nested put. Those transactions work in etcd, so they work here.
 */
final class TxnWriteSet {

  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private final TreeSet<ByteString> puts = new TreeSet<>(ORDER);
  private final List<DeleteRangeRequest> deletions = new ArrayList<>();

  private TxnWriteSet() {}

  /** Returns the keys of both branches, of which only one will run. */
  static TxnWriteSet requireDistinct(TxnRequest txn) {
    TxnWriteSet both = of(txn.getSuccessList());
    TxnWriteSet other = of(txn.getFailureList());
    both.puts.addAll(other.puts);
    both.deletions.addAll(other.deletions);
    return both;
  }

  private static TxnWriteSet of(List<RequestOp> branch) {
    TxnWriteSet keys = new TxnWriteSet();
    for (RequestOp each : branch) {
      if (each.hasRequestDeleteRange()) {
        keys.deletions.add(each.getRequestDeleteRange());
      }
    }
    for (RequestOp each : branch) {
      if (each.hasRequestTxn()) {
        TxnWriteSet inner = requireDistinct(each.getRequestTxn());
        keys.putAll(inner.puts);
        keys.deletions.addAll(inner.deletions);
      }
      // The nodes would refuse it too, but comparing all its keys would hold up other calls.
      EtcdErrors.require(
          keys.deletions.size() <= RevisionRequest.MAX_TALLIED_STEPS,
          EtcdErrors.TOO_MANY_OPERATIONS);
    }
    TreeSet<ByteString> own = new TreeSet<>(ORDER);
    for (RequestOp each : branch) {
      if (each.hasRequestPut()) {
        EtcdErrors.require(own.add(each.getRequestPut().getKey()), EtcdErrors.DUPLICATE_KEY);
      }
    }
    keys.putAll(own);
    return keys;
  }

  private void putAll(TreeSet<ByteString> keys) {
    keys.forEach(key -> EtcdErrors.require(puts.add(key), EtcdErrors.DUPLICATE_KEY));
    EtcdErrors.require(
        puts.size() <= RevisionRequest.MAX_TALLIED_STEPS, EtcdErrors.TOO_MANY_OPERATIONS);
    for (DeleteRangeRequest deletion : deletions) {
      ByteString key = keys.ceiling(deletion.getKey());
      ByteString end = deletion.getRangeEnd();
      boolean isDeleted =
          key != null
              && (end.isEmpty() ? key.equals(deletion.getKey()) : ORDER.compare(key, end) < 0);
      EtcdErrors.require(!isDeleted, EtcdErrors.DUPLICATE_KEY);
    }
  }
}
