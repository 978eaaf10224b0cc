package io.apexkv.cli.etcd;

import static io.apexkv.cli.etcd.RawEtcd.statusOf;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.apexkv.client.history.KeyInterval;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Sends each request to etcd and to the endpoint, and fails unless their answers are equal. */
final class TwoStores {

  static final String DENIED = "PERMISSION_DENIED: etcdserver: permission denied";

  /** The texts of the errors that both have given. */
  final Set<String> errors = new TreeSet<>();

  final RawEtcd theirs;
  final RawEtcd ours;

  /** Whether etcd has version 3.7 or later. */
  final boolean isEtcd37;

  /** Set while the stores may have different revisions. */
  boolean ignoresRevisions;

  /** Whether the clients present a certificate. */
  boolean hasCertificate;

  TwoStores(RawEtcd theirs, RawEtcd ours) {
    this.theirs = theirs;
    this.ours = ours;
    String version =
        theirs
            .call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
            .getVersion();
    isEtcd37 = Integer.parseInt(version.split("\\.", -1)[1]) >= 7;
  }

  /** Empty after an error. */
  <Q, R extends Message> Optional<R> ask(MethodDescriptor<Q, R> method, Q request) {
    return ask(method, request, false);
  }

  /**
   * @param isLenient whether the endpoint may permit what etcd denies. It is not asked then.
   */
  <Q, R extends Message> Optional<R> ask(
      MethodDescriptor<Q, R> method, Q request, boolean isLenient) {
    List<R> replies = new ArrayList<>();
    Supplier<String> what = () -> method.getBareMethodName() + " " + request;
    String status = statusOf(() -> replies.add(theirs.call(method, request)));
    if ((isLenient || hasEmptyRange(request)) && isDenial(normalized(status, DENIED))) {
      return Optional.empty();
    }
    String ourStatus = statusOf(() -> replies.add(ours.call(method, request)));
    if (isDenial(ourStatus) && status.startsWith("INVALID_ARGUMENT") && !isDenial(status)) {
      return Optional.empty(); // an invalid request without permission may get either error
    }
    if (isEtcd37
        && request instanceof TxnRequest txn
        && replies.isEmpty()
        && !status.equals(ourStatus)
        && ourStatus.endsWith("not found")) {
      // A documented difference: of several errors, etcd 3.7 may report another. It must agree once
      // those are removed.
      TxnRequest.Builder repaired = txn.toBuilder();
      removeOtherErrors(repaired, ourStatus);
      status = statusOf(() -> theirs.call(KVGrpc.getTxnMethod(), repaired.build()));
    }
    assertEquals(normalized(status, ourStatus), ourStatus, what);
    if (replies.isEmpty()) {
      errors.add(status);
      return Optional.empty();
    }
    Message.Builder ourReply = replies.getLast().toBuilder();
    if (isEtcd37) {
      clearKeysOnlyLeases(request, ourReply);
    }
    if (ignoresRevisions) {
      FieldDescriptor header = ourReply.getDescriptorForType().findFieldByName("header");
      ourReply.setField(header, replies.getFirst().getField(header));
    }
    assertEquals(comparable(replies.getFirst()), comparable(ourReply.build()), what);
    return Optional.of(replies.getFirst());
  }

  /**
   * etcd's status, or the endpoint's if both deny the call in ways that clients treat alike: etcd's
   * locks and elections lose the code, and it calls a certificate without a user "not found".
   */
  String normalized(String status, String ourStatus) {
    boolean isAlike =
        status.equals(ourStatus.replaceFirst("^\\w+", "UNKNOWN"))
            || (hasCertificate && status.endsWith("user name not found"));
    return isDenial(ourStatus) && isAlike ? ourStatus : status;
  }

  /** etcd denies some ranges that end before they begin. The endpoint finds no keys in them. */
  static boolean hasEmptyRange(Object request) {
    if (request instanceof List<?> list) {
      return list.stream().anyMatch(TwoStores::hasEmptyRange);
    }
    if (!(request instanceof Message message)) {
      return false;
    }
    FieldDescriptor end = message.getDescriptorForType().findFieldByName("range_end");
    if (end == null) {
      return message.getAllFields().values().stream().anyMatch(TwoStores::hasEmptyRange);
    }
    var key = (ByteString) message.getField(message.getDescriptorForType().findFieldByName("key"));
    byte[] first = key.isEmpty() ? new byte[1] : key.toByteArray();
    return !new KeyInterval(first, ((ByteString) message.getField(end)).toByteArray())
        .contains(first);
  }

  static boolean isDenial(String status) {
    return status.matches(".*(permission denied|user name is empty|invalid auth token)");
  }

  private static void removeOtherErrors(TxnRequest.Builder txn, String kept) {
    for (var operation :
        Iterables.concat(txn.getSuccessBuilderList(), txn.getFailureBuilderList())) {
      if (operation.hasRequestRange()) {
        operation.getRequestRangeBuilder().clearRevision();
      } else if (operation.hasRequestTxn()) {
        removeOtherErrors(operation.getRequestTxnBuilder(), kept);
      } else if (operation.hasRequestPut() && kept.endsWith("key not found")) {
        operation.getRequestPutBuilder().clearLease();
      }
    }
  }

  /** A documented difference: etcd 3.7 serves {@code keys_only} from an index without leases. */
  private static void clearKeysOnlyLeases(Object request, Message.Builder reply) {
    if (request instanceof RangeRequest range && reply instanceof RangeResponse.Builder keys) {
      if (range.getKeysOnly() && range.getSortTarget() != RangeRequest.SortTarget.VALUE) {
        keys.getKvsBuilderList().forEach(KeyValue.Builder::clearLease);
      }
    } else if (request instanceof TxnRequest txn && reply instanceof TxnResponse.Builder results) {
      var branch = results.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
      for (int i = 0; i < branch.size(); i++) {
        var result = results.getResponsesBuilder(i);
        if (result.hasResponseRange()) {
          clearKeysOnlyLeases(branch.get(i).getRequestRange(), result.getResponseRangeBuilder());
        } else if (result.hasResponseTxn()) {
          clearKeysOnlyLeases(branch.get(i).getRequestTxn(), result.getResponseTxnBuilder());
        }
      }
    }
  }

  /** Without ids and terms, the time that a lease has left, and the order of Go's maps. */
  static Message comparable(Message reply) {
    Message.Builder copy = reply.toBuilder();
    if (copy instanceof LeaseTimeToLiveResponse.Builder lease) {
      var keys =
          lease.getKeysList().stream()
              .sorted(ByteString.unsignedLexicographicalComparator())
              .toList();
      lease.setTTL(Long.signum(lease.getTTL())).clearKeys().addAllKeys(keys);
    } else if (copy instanceof MemberListResponse.Builder leases) {
      var ids =
          leases.getMembersList().stream().sorted(Comparator.comparingLong(Member::getID)).toList();
      leases.clearMembers().addAllMembers(ids);
    }
    FieldDescriptor header = reply.getDescriptorForType().findFieldByName("header");
    long revision = ((ResponseHeader) reply.getField(header)).getRevision();
    return copy.setField(header, ResponseHeader.newBuilder().setRevision(revision).build()).build();
  }
}
