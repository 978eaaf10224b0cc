package io.apexkv.cli.etcd;

import static io.apexkv.cli.etcd.RawEtcd.statusOf;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.ResponseHeader;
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

  /** The texts of the errors that both have given. */
  final Set<String> errors = new TreeSet<>();

  final RawEtcd theirs;
  final RawEtcd ours;

  TwoStores(RawEtcd theirs, RawEtcd ours) {
    this.theirs = theirs;
    this.ours = ours;
  }

  /** Empty after an error. */
  <Q, R extends Message> Optional<R> ask(MethodDescriptor<Q, R> method, Q request) {
    List<R> replies = new ArrayList<>();
    Supplier<String> what = () -> method.getBareMethodName() + " " + request;
    String status = statusOf(() -> replies.add(theirs.call(method, request)));
    assertEquals(status, statusOf(() -> replies.add(ours.call(method, request))), what);
    if (replies.isEmpty()) {
      errors.add(status);
      return Optional.empty();
    }
    assertEquals(comparable(replies.getFirst()), comparable(replies.getLast()), what);
    return Optional.of(replies.getFirst());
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
