package io.apexkv.etcd.service;

import com.google.protobuf.ByteString;
import io.apexkv.kernel.wire.RevisionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The keys that a branch of a transaction may write. etcd refuses a branch that puts a key twice,
 * or puts and deletes it. It overlooks a deletion without an end, and one in an inner transaction
 * behind the inner one that puts. Such transactions work there, so they work here.
 */
final class WrittenKeys {

  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private final Set<ByteString> puts = new HashSet<>();
  private final List<DeleteRangeRequest> deletions = new ArrayList<>();

  private WrittenKeys() {}

  /** Returns the keys of both branches, of which only one will run. */
  static WrittenKeys requireDistinct(TxnRequest txn) {
    WrittenKeys both = of(txn.getSuccessList());
    WrittenKeys other = of(txn.getFailureList());
    both.puts.addAll(other.puts);
    both.deletions.addAll(other.deletions);
    return both;
  }

  private static WrittenKeys of(List<RequestOp> branch) {
    WrittenKeys keys = new WrittenKeys();
    for (RequestOp each : branch) {
      if (each.hasRequestDeleteRange()) {
        keys.deletions.add(each.getRequestDeleteRange());
      }
    }
    for (RequestOp each : branch) {
      if (each.hasRequestTxn()) {
        WrittenKeys inner = requireDistinct(each.getRequestTxn());
        inner.puts.forEach(keys::put);
        keys.deletions.addAll(inner.deletions);
      }
      // The nodes would refuse it too, but comparing all its keys would hold up other calls.
      EtcdErrors.require(
          keys.deletions.size() <= RevisionRequest.MOST_STEPS, EtcdErrors.TOO_MANY_OPERATIONS);
    }
    for (RequestOp each : branch) {
      if (each.hasRequestPut()) {
        keys.put(each.getRequestPut().getKey());
      }
    }
    return keys;
  }

  private void put(ByteString key) {
    EtcdErrors.require(puts.add(key), EtcdErrors.DUPLICATE_KEY);
    EtcdErrors.require(puts.size() <= RevisionRequest.MOST_STEPS, EtcdErrors.TOO_MANY_OPERATIONS);
    for (DeleteRangeRequest deletion : deletions) {
      int order = ORDER.compare(key, deletion.getKey());
      ByteString end = deletion.getRangeEnd();
      boolean isDeleted = end.isEmpty() ? order == 0 : order >= 0 && ORDER.compare(key, end) < 0;
      EtcdErrors.require(!isDeleted, EtcdErrors.DUPLICATE_KEY);
    }
  }
}
