package io.apexkv.etcd.service;

import com.google.protobuf.Int32Value;
import com.google.protobuf.StringValue;
import io.apexkv.client.history.HistoryStatus;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmResponse;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.DefragmentResponse;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.Status;
import java.util.List;

/** etcd's maintenance, member list and health RPCs. The cluster appears as one leading member. */
final class StatusService {

  // Statuses of gRPC's health checking protocol.
  private static final int SERVING = 1;
  private static final int NOT_SERVING = 2;

  private final ServiceContext served;
  private final List<String> urls;

  StatusService(ServiceContext served, List<String> urls) {
    this.served = served;
    this.urls = urls;
  }

  void status(StatusRequest request, EtcdCall<StatusResponse> call) {
    call.keyspace().status(call.answering(status -> reply(call.header(status.revision()), status)));
  }

  private StatusResponse reply(ResponseHeader header, HistoryStatus status) {
    long bytes = Math.max(1, status.bytes()); // etcd's is never 0, so tools may divide by it
    return StatusResponse.newBuilder()
        .setHeader(header)
        .setVersion(EtcdServices.VERSION)
        .setDbSize(bytes)
        .setDbSizeInUse(bytes)
        .setLeader(header.getMemberId())
        .setRaftTerm(header.getRaftTerm())
        .setRaftIndex(served.leaderStatus().index())
        .setRaftAppliedIndex(served.leaderStatus().index())
        .build();
  }

  /** There are no alarms: a full store accepts writes again as soon as it has free space. */
  void alarm(AlarmRequest request, EtcdCall<AlarmResponse> call) {
    EtcdErrors.require(
        request.getAction() != AlarmRequest.AlarmAction.ACTIVATE,
        Status.UNIMPLEMENTED.withDescription("apexkv: there are no alarms to activate"));
    call.keyspace()
        .status(
            call.answering(
                status ->
                    AlarmResponse.newBuilder().setHeader(call.header(status.revision())).build()));
  }

  /** A no-op: the nodes reclaim space automatically. */
  void defragment(DefragmentRequest request, EtcdCall<DefragmentResponse> call) {
    call.answer(DefragmentResponse.getDefaultInstance());
  }

  void members(MemberListRequest request, EtcdCall<MemberListResponse> call) {
    ResponseHeader header = call.header(0);
    Member.Builder member =
        Member.newBuilder()
            .setID(header.getMemberId())
            .setName("apexkv")
            .addAllClientURLs(urls.isEmpty() ? List.of(call.caller.url()) : urls);
    call.answer(MemberListResponse.newBuilder().setHeader(header).addMembers(member).build());
  }

  /** Requires no permission, so that load balancers can call it. */
  void health(StringValue service, EtcdCall<Int32Value> call) {
    EtcdErrors.require(
        service.getValue().isEmpty(), Status.NOT_FOUND.withDescription("unknown service"));
    call.answer(Int32Value.of(served.rejection(true) == null ? SERVING : NOT_SERVING));
  }
}
