package io.apexkv.etcd.service;

import com.google.protobuf.ByteString;
import io.apexkv.client.history.HistoryStatus;
import io.apexkv.etcd.link.MemberDirectory.Endpoint;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmResponse;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.DefragmentResponse;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.MemberRemoveResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.Status;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * etcd's maintenance and member list RPCs. The members are the separate endpoints; inside a node,
 * see {@link MemberService}.
 */
final class StatusService {

  private final ServiceContext served;
  private final List<String> urls;

  StatusService(ServiceContext served, List<String> urls) {
    this.served = served;
    this.urls = urls;
  }

  void status(StatusRequest request, EtcdCall<StatusResponse> call) {
    call.after(
        served.members.others(),
        others ->
            call.keyspace()
                .status(
                    call.answering(
                        status ->
                            reply(
                                    call.header(status.revision()),
                                    status,
                                    served.hasLeader() ? leaderAmong(others) : 0)
                                .setRaftIndex(served.leaderStatus().index())
                                .setRaftAppliedIndex(served.leaderStatus().appliedIndex())
                                .build())));
  }

  /**
   * All endpoints are equal, but tools expect one leader. It is the live one with the lowest id.
   */
  private long leaderAmong(List<Endpoint> others) {
    return others.stream()
        .filter(Endpoint::isAlive)
        .mapToLong(Endpoint::id)
        .reduce(served.members.ownId(), Math::min);
  }

  static StatusResponse.Builder reply(ResponseHeader header, HistoryStatus status, long leader) {
    long bytes = Math.max(1, status.bytes()); // etcd's is never 0, so tools may divide by it
    return StatusResponse.newBuilder()
        .setHeader(header)
        .setVersion(EtcdServices.VERSION)
        .setDbSize(bytes)
        .setDbSizeInUse(bytes)
        .setLeader(leader)
        .addAllErrors(leader == 0 ? List.of("etcdserver: no leader") : List.of())
        .setRaftTerm(header.getRaftTerm())
        .mergeUnknownFields(
            ProtocolExtensions.field(
                ProtocolExtensions.STORAGE_VERSION,
                ByteString.copyFromUtf8(EtcdServices.CLUSTER_VERSION)))
        .mergeUnknownFields(
            ProtocolExtensions.field(ProtocolExtensions.DOWNGRADE_INFO, ByteString.EMPTY));
  }

  /** There are no alarms: a full store accepts writes again as soon as it has free space. */
  void alarm(AlarmRequest request, EtcdCall<AlarmResponse> call) {
    requireNoActivation(request);
    call.keyspace()
        .status(
            call.answering(
                status ->
                    AlarmResponse.newBuilder().setHeader(call.header(status.revision())).build()));
  }

  static void requireNoActivation(AlarmRequest request) {
    EtcdErrors.require(
        request.getAction() != AlarmRequest.AlarmAction.ACTIVATE,
        Status.UNIMPLEMENTED.withDescription("apexkv: there are no alarms to activate"));
  }

  /** A no-op: the nodes reclaim space automatically. */
  void defragment(DefragmentRequest request, EtcdCall<DefragmentResponse> call) {
    call.answer(DefragmentResponse.getDefaultInstance());
  }

  void members(MemberListRequest request, EtcdCall<MemberListResponse> call) {
    call.after(
        served.members.others(),
        others ->
            call.answer(
                MemberListResponse.newBuilder()
                    .setHeader(call.header(0))
                    .addAllMembers(membersOf(others, call.caller))
                    .build()));
  }

  /** Forgets a stopped endpoint. A running endpoint returns with its next report. */
  void removeMember(MemberRemoveRequest request, EtcdCall<MemberRemoveResponse> call) {
    EtcdErrors.require(call.authorizer().mayWriteAllKeys(), EtcdErrors.PERMISSION_DENIED);
    EtcdErrors.require(
        request.getID() != served.members.ownId(),
        Status.FAILED_PRECONDITION.withDescription(
            "apexkv: stop this endpoint, and remove it through another"));
    Consumer<List<Endpoint>> answer =
        rest ->
            call.answer(
                MemberRemoveResponse.newBuilder()
                    .setHeader(call.header(0))
                    .addAllMembers(membersOf(rest, call.caller))
                    .build());
    call.after(
        served.members.others(),
        others -> {
          Endpoint gone =
              others.stream()
                  .filter(each -> each.id() == request.getID())
                  .findAny()
                  .orElseThrow(EtcdErrors.NO_MEMBER::asRuntimeException);
          call.after(served.members.remove(gone), answer);
        });
  }

  /** This endpoint comes first, with the URL that is known to work for the caller. */
  private List<Member> membersOf(List<Endpoint> others, EtcdCaller caller) {
    Endpoint own = served.members.own();
    if (own == null) {
      return List.of(
          Member.newBuilder()
              .setID(served.members.ownId())
              .setName("apexkv")
              .addAllClientURLs(urls.isEmpty() ? List.of(caller.url()) : urls)
              .build());
    }
    return Stream.concat(
            Stream.of(member(own, caller.url())),
            others.stream().map(each -> member(each, each.url())))
        .toList();
  }

  private static Member member(Endpoint endpoint, String url) {
    return Member.newBuilder()
        .setID(endpoint.id())
        .setName(endpoint.url().replaceFirst(".*//", ""))
        .addClientURLs(url)
        .build();
  }
}
