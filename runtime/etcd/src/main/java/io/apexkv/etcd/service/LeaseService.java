package io.apexkv.etcd.service;

import com.google.protobuf.Empty;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.LeaseState;
import io.apexkv.kernel.wire.RevisionRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.etcd.jetcd.api.MemberListResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** etcd's Lease service, except {@link KeepAliveCall}. TTLs are in seconds. */
final class LeaseService {

  private LeaseService() {}

  static void grant(LeaseGrantRequest request, EtcdCall<LeaseGrantResponse> call) {
    long seconds = Math.max(call.timeouts().minLeaseSeconds(), request.getTTL());
    EtcdErrors.require(
        seconds <= secondsOf(RevisionRequest.MAX_LEASE_MILLIS), EtcdErrors.LEASE_TOO_LONG);
    Function<LeaseState, LeaseGrantResponse> reply =
        lease ->
            LeaseGrantResponse.newBuilder()
                .setHeader(call.header(lease.revision()))
                .setID(lease.id())
                .setTTL(seconds)
                .build();
    call.keyspace()
        .grant(request.getID(), TimeUnit.SECONDS.toMillis(seconds), call.answering(reply));
  }

  static void revoke(LeaseRevokeRequest request, EtcdCall<LeaseRevokeResponse> call) {
    call.keyspace()
        .revoke(
            request.getID(),
            call.answering(
                revision ->
                    LeaseRevokeResponse.newBuilder().setHeader(call.header(revision)).build()));
  }

  static void timeToLive(LeaseTimeToLiveRequest request, EtcdCall<LeaseTimeToLiveResponse> call) {
    var reply = LeaseTimeToLiveResponse.newBuilder().setID(request.getID());
    Consumer<LeaseState> found =
        lease -> {
          reply
              .setTTL(secondsOf(lease.leftMillis()))
              .setGrantedTTL(secondsOf(lease.timeToLiveMillis()));
          lease.keys().forEach(key -> reply.addKeys(EtcdKeys.wrap(key)));
          call.answer(reply.setHeader(call.header(lease.revision())).build());
        };
    LongConsumer missing =
        revision -> call.answer(reply.setHeader(call.header(revision)).setTTL(-1).build());
    call.keyspace().lease(request.getID(), request.getKeys(), foundOrMissing(call, found, missing));
  }

  /** See {@link ProtocolExtensions#LEASES}. */
  static void list(Empty request, EtcdCall<MemberListResponse> call) {
    MemberListResponse.Builder reply = MemberListResponse.newBuilder();
    Consumer<List<LeaseState>> found =
        leases -> {
          leases.forEach(lease -> reply.addMembersBuilder().setID(lease.id()));
          call.keyspace()
              .status(
                  call.answering(
                      status -> reply.setHeader(call.header(status.revision())).build()));
        };
    CallerAuthorizer caller = call.authorizer();
    Runnable listOwn = () -> call.keyspace().leases(call.then(found));
    if (!caller.sharesLeases() || caller.mayWriteAllKeys()) {
      listOwn.run();
      return;
    }
    // etcd lists all leases if the caller may read all their keys, and refuses otherwise.
    call.access
        .keyspaceUnchecked()
        .leases(
            call.then(
                all ->
                    new LeaseAccess(call)
                        .checkReadable(
                            all.stream().map(LeaseState::id).iterator(),
                            isAllowed -> {
                              if (isAllowed) {
                                found.accept(all);
                              } else {
                                listOwn.run();
                              }
                            })));
  }

  /** For a call to which a missing lease is no error. That case gets the newest revision. */
  static HistoryCallback<LeaseState> foundOrMissing(
      EtcdCall<?> call, Consumer<LeaseState> found, LongConsumer missing) {
    return HistoryCallback.of(
        found,
        failure -> {
          if (failure.reason() == HistoryFailure.Reason.NO_LEASE) {
            missing.accept(failure.revision());
          } else {
            call.fail(failure);
          }
        });
  }

  static long secondsOf(long millis) {
    return TimeUnit.MILLISECONDS.toSeconds(millis);
  }
}
