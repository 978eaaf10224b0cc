package io.apexkv.etcd.service;

import io.apexkv.etcd.member.Alarm;
import io.apexkv.etcd.member.ClusterMember;
import io.apexkv.etcd.member.LocalMember;
import io.apexkv.etcd.member.MemberAdmin;
import io.apexkv.etcd.member.MemberTable;
import io.apexkv.kernel.users.Permission;
import io.apexkv.server.node.NodeChanges;
import io.etcd.jetcd.api.AlarmMember;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmResponse;
import io.etcd.jetcd.api.AlarmType;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberAddResponse;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.MemberPromoteRequest;
import io.etcd.jetcd.api.MemberPromoteResponse;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.MemberRemoveResponse;
import io.etcd.jetcd.api.MemberUpdateRequest;
import io.etcd.jetcd.api.MemberUpdateResponse;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.MoveLeaderResponse;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** etcd's cluster and maintenance RPCs for an endpoint inside a node. The members are the nodes. */
final class MemberService {
  private final LocalMember local;
  private final MemberAdmin admin;
  private final Executor changes;

  /** Concurrent calls share one survey of the nodes. */
  private CompletableFuture<List<AlarmMember>> alarms =
      CompletableFuture.completedFuture(List.of());

  MemberService(LocalMember local, Scheduler scheduler) {
    changes = scheduler.newWorker("etcd-membership");
    this.local = local;
    admin = new MemberAdmin(local);
  }

  void register(EtcdServices services) {
    services.add(MaintenanceGrpc.getStatusMethod(), this::status);
    services.add(MaintenanceGrpc.getAlarmMethod(), this::alarm);
    services.add(MaintenanceGrpc.getMoveLeaderMethod(), this::moveLeader);
    services.add(ClusterGrpc.getMemberListMethod(), this::list);
    services.add(ClusterGrpc.getMemberAddMethod(), this::add);
    services.add(ClusterGrpc.getMemberPromoteMethod(), this::promote);
    services.add(ClusterGrpc.getMemberUpdateMethod(), this::update);
    services.add(ClusterGrpc.getMemberRemoveMethod(), this::remove);
  }

  private void status(StatusRequest request, EtcdCall<StatusResponse> call) {
    call.keyspace()
        .status(
            call.answering(
                status -> {
                  MemberTable table = local.table();
                  NodeChanges.Raft raft = local.raft();
                  long leader = table.ofServer(raft.leader()).map(ClusterMember::id).orElse(0L);
                  return StatusService.reply(call.header(status.revision()), status, leader)
                      .setRaftTerm(raft.term())
                      .setRaftIndex(raft.commit())
                      .setRaftAppliedIndex(raft.applied())
                      .setIsLearner(local.isLearner())
                      .addAllErrors(local.alarms().stream().map(this::errorOf).toList())
                      .mergeUnknownFields(
                          ProtocolExtensions.field(
                              ProtocolExtensions.DB_SIZE_QUOTA, status.bytes() + local.freeBytes()))
                      .build();
                }));
  }

  private String errorOf(Alarm alarm) {
    return "memberID:" + Long.toUnsignedString(local.id()) + " alarm:" + alarm;
  }

  /** An alarm lasts as long as its cause, so there is never one to disarm. */
  private void alarm(AlarmRequest request, EtcdCall<AlarmResponse> call) {
    StatusService.requireNoActivation(request);
    AlarmResponse.Builder reply = AlarmResponse.newBuilder().setHeader(call.header(0));
    if (request.getAction() != AlarmRequest.AlarmAction.GET) {
      call.answer(reply.build());
      return;
    }
    if (alarms.isDone()) {
      alarms = CompletableFuture.supplyAsync(admin::alarms, Thread::startVirtualThread);
    }
    call.after(
        alarms,
        all -> {
          all.stream()
              .filter(
                  each ->
                      request.getAlarm() == AlarmType.NONE
                          || request.getAlarmValue() == each.getAlarmValue())
              .forEach(reply::addAlarms);
          call.answer(reply.build());
        });
  }

  private void moveLeader(MoveLeaderRequest request, EtcdCall<MoveLeaderResponse> call) {
    call.authorizer().requireRoot();
    EtcdErrors.require(
        local.settings().ownsCluster() || call.authorizer().permissions().has(Permission.ADMIN),
        EtcdErrors.PERMISSION_DENIED);
    call.after(
        CompletableFuture.runAsync(() -> admin.moveLeader(request.getTargetID()), changes),
        _ -> call.answer(MoveLeaderResponse.newBuilder().setHeader(call.header(0)).build()));
  }

  private void list(MemberListRequest request, EtcdCall<MemberListResponse> call) {
    call.after(
        local.currentTable(),
        table ->
            call.answer(
                MemberListResponse.newBuilder()
                    .setHeader(call.header(0))
                    .addAllMembers(messages(table))
                    .build()));
  }

  private void add(MemberAddRequest request, EtcdCall<MemberAddResponse> call) {
    requireOwner(call);
    call.after(
        CompletableFuture.supplyAsync(
            () -> admin.add(request.getPeerURLsList(), request.getIsLearner()), changes),
        added ->
            call.answer(
                MemberAddResponse.newBuilder()
                    .setHeader(call.header(0))
                    .setMember(message(added))
                    .addAllMembers(messages(local.table()))
                    .build()));
  }

  private void promote(MemberPromoteRequest request, EtcdCall<MemberPromoteResponse> call) {
    requireOwner(call);
    call.after(
        CompletableFuture.runAsync(() -> admin.promote(request.getID()), changes),
        _ ->
            call.answer(
                MemberPromoteResponse.newBuilder()
                    .setHeader(call.header(0))
                    .addAllMembers(messages(local.table()))
                    .build()));
  }

  private void update(MemberUpdateRequest request, EtcdCall<MemberUpdateResponse> call) {
    requireOwner(call);
    call.after(
        CompletableFuture.runAsync(
            () -> admin.move(request.getID(), request.getPeerURLsList()), changes),
        _ ->
            call.answer(
                MemberUpdateResponse.newBuilder()
                    .setHeader(call.header(0))
                    .addAllMembers(messages(local.table()))
                    .build()));
  }

  private void remove(MemberRemoveRequest request, EtcdCall<MemberRemoveResponse> call) {
    requireOwner(call);
    call.after(
        CompletableFuture.runAsync(() -> admin.remove(request.getID()), changes),
        _ ->
            call.answer(
                MemberRemoveResponse.newBuilder()
                    .setHeader(call.header(0))
                    .addAllMembers(messages(local.table()))
                    .build()));
  }

  private void requireOwner(EtcdCall<?> call) {
    call.authorizer().requireRoot();
    EtcdErrors.require(
        local.settings().ownsCluster(),
        Status.UNIMPLEMENTED.withDescription(
            "apexkv: change this cluster's members with 'apex server'"));
  }

  private List<Member> messages(MemberTable table) {
    return table.members().stream().map(this::message).toList();
  }

  private Member message(ClusterMember member) {
    return Member.newBuilder()
        .setID(member.id())
        .setName(member.name())
        .addPeerURLs(member.peerUrl())
        .addAllClientURLs(local.clientUrlsOf(member))
        .setIsLearner(local.isLearner(member))
        .build();
  }
}
