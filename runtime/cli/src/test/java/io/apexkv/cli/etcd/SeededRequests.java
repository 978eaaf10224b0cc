package io.apexkv.cli.etcd;

import static io.apexkv.cli.etcd.RawEtcd.bytes;

import com.google.protobuf.ByteString;
import io.apexkv.etcd.service.ProtocolExtensions;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Draws requests for a few keys and leases. Some are invalid. */
final class SeededRequests {

  /** At most 12: Go sorts a longer list in a way that mixes equal elements. */
  static final List<String> KEYS =
      List.of("\0", "a", "a\0", "a\0\1", "a/1", "a/2", "a\377", "b", "c", "\377\377");

  private final Random random;

  /** The keyspace's newest one. */
  long revision = 1;

  /** In the present transaction. */
  private boolean hasDeleted;

  SeededRequests(long seed) {
    random = new Random(seed);
  }

  int below(int bound) {
    return random.nextInt(bound);
  }

  boolean oneIn(int cases) {
    return below(cases) == 0;
  }

  /** A recent one, or now and then a future one. */
  long someRevision() {
    return Math.max(1, revision + 1 - below(20));
  }

  long lease() {
    return List.of(1L, 2L, -3L, Long.MAX_VALUE).get(below(4));
  }

  LeaseGrantRequest grant() {
    return LeaseGrantRequest.newBuilder()
        .setID(lease())
        .setTTL(oneIn(6) ? 9_000_000_001L : 100_000 + below(9))
        .build();
  }

  PutRequest put() {
    PutRequest.Builder put =
        PutRequest.newBuilder()
            .setKey(key())
            .setPrevKv(oneIn(2))
            .setIgnoreValue(oneIn(10))
            .setIgnoreLease(oneIn(10));
    if (!put.getIgnoreValue() || oneIn(4)) {
      put.setValue(value());
    }
    return put.setLease(oneIn(4) ? lease() : 0).build();
  }

  DeleteRangeRequest delete() {
    hasDeleted = true;
    return DeleteRangeRequest.newBuilder()
        .setKey(key())
        .setRangeEnd(end(4))
        .setPrevKv(oneIn(2))
        .build();
  }

  RangeRequest range() {
    RangeRequest.Builder range =
        RangeRequest.newBuilder().setKey(key()).setRangeEnd(oneIn(4) ? ByteString.EMPTY : end(1));
    range.setLimit(below(5) - 1L).setRevision(oneIn(3) ? someRevision() : -below(2));
    range.setKeysOnly(oneIn(4)).setCountOnly(oneIn(8)).setSerializable(oneIn(4));
    if (oneIn(2)) {
      range.setSortOrderValue(below(3)).setSortTargetValue(below(5));
    }
    range.setMinModRevision(filter()).setMaxModRevision(filter());
    return range.setMinCreateRevision(filter()).setMaxCreateRevision(filter()).build();
  }

  TxnRequest txn() {
    hasDeleted = false;
    return txn(2);
  }

  private TxnRequest txn(int depth) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    IntStream.range(0, oneIn(60) ? 127 + below(3) : below(3))
        .forEach(_ -> txn.addCompare(compare()));
    IntStream.range(0, below(5)).forEach(_ -> txn.addSuccess(operation(depth)));
    IntStream.range(0, below(3)).forEach(_ -> txn.addFailure(operation(depth)));
    return txn.build();
  }

  /** Unless it is refused, it covers a key, and wants its puts or its deletions. */
  WatchCreateRequest.Builder watch() {
    var watch =
        WatchCreateRequest.newBuilder().setKey(key()).setRangeEnd(end(2)).setPrevKv(oneIn(2));
    if (oneIn(3)) {
      watch.addFiltersValue(below(2));
    }
    if (oneIn(2)) {
      watch.mergeUnknownFields(ProtocolExtensions.field(ProtocolExtensions.WATCH_ID, below(4)));
    }
    return watch.setStartRevision(oneIn(3) ? 0 : Math.max(1, revision + 2 - below(50)));
  }

  private RequestOp.Builder operation(int depth) {
    RequestOp.Builder operation = RequestOp.newBuilder();
    return switch (below(depth > 0 ? 6 : 5)) {
      case 0, 1 -> operation.setRequestPut(innerPut());
      case 2, 3 -> oneIn(100) ? operation : operation.setRequestRange(innerRange());
      case 4 -> operation.setRequestDeleteRange(delete());
      default -> operation.setRequestTxn(txn(depth - 1));
    };
  }

  /** etcd's process ends if a put keeps a part of a key that its transaction has deleted. */
  private PutRequest innerPut() {
    return hasDeleted ? put().toBuilder().clearIgnoreValue().clearIgnoreLease().build() : put();
  }

  /** Against its own documentation, etcd takes a negative revision here for a compacted one. */
  private RangeRequest.Builder innerRange() {
    RangeRequest range = range();
    return range.toBuilder().setRevision(Math.max(0, range.getRevision()));
  }

  private Compare.Builder compare() {
    int target = below(5);
    Compare.Builder compare =
        Compare.newBuilder()
            .setKey(key())
            .setRangeEnd(end(4))
            .setResultValue(below(4))
            .setTargetValue(target);
    return switch (oneIn(10) ? below(5) : target) {
      case 0 -> compare.setVersion(below(3));
      case 1 -> compare.setCreateRevision(oneIn(3) ? 0 : someRevision());
      case 2 -> compare.setModRevision(oneIn(3) ? 0 : someRevision());
      case 3 -> compare.setValue(value());
      default ->
          compare.mergeUnknownFields(
              ProtocolExtensions.field(ProtocolExtensions.COMPARED_LEASE, lease()));
    };
  }

  private long filter() {
    return oneIn(12) ? someRevision() : 0;
  }

  private ByteString key() {
    return oneIn(150) ? ByteString.EMPTY : bytes(KEYS.get(below(KEYS.size())));
  }

  /** Not empty in one of so many cases. */
  private ByteString end(int cases) {
    if (!oneIn(cases)) {
      return ByteString.EMPTY;
    }
    return oneIn(3) ? bytes("\0") : key();
  }

  private ByteString value() {
    return bytes(List.of("", "x", "xy", "y", "\377").get(below(5)));
  }
}
