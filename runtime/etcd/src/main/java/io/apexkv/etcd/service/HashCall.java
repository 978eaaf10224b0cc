package io.apexkv.etcd.service;

import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistorySender;
import io.apexkv.client.history.HistoryStatus;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.etcd.member.LocalMember;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.HashKVResponse;
import java.util.zip.CRC32C;

/**
 * etcd's HashKV RPC: a checksum of all keys at one revision. An endpoint inside a node hashes that
 * node's replica, so members can be compared.
 */
final class HashCall {
  private final ServiceContext served;
  private final EtcdCall<HashKVResponse> call;
  private final long startNanos;
  private final CRC32C hash = new CRC32C();

  HashCall(ServiceContext served, EtcdCall<HashKVResponse> call) {
    this.served = served;
    this.call = call;
    startNanos = served.scheduler.nanoTime();
  }

  void take(HashKVRequest request) {
    call.authorizer().requireRoot();
    call.keyspace()
        .status(
            call.then(
                status -> {
                  EtcdErrors.require(request.getRevision() <= status.revision(), EtcdErrors.FUTURE);
                  scan(
                      request.getRevision() > 0 ? request.getRevision() : status.revision(),
                      status);
                }));
  }

  private void scan(long revision, HistoryStatus status) {
    HistoryCalls leader = call.keyspaceForScan();
    LocalMember local = served.local;
    HistorySender replica =
        (request, then) ->
            leader
                .sender()
                .submit(
                    local == null
                        ? request
                        : request.staleCopyOfHistory(local.settings().address()),
                    then);
    hash.reset();
    new HistoryCalls(replica, leader.keyspace())
        .stream(
            RangeQuery.of(KeyInterval.all()).at(revision),
            page -> page.forEach(each -> hash.update(EtcdKeys.message(each).build().toByteArray())),
            HistoryCallback.of(
                _ -> answer(revision, status),
                failure -> {
                  if (failure.reason() == HistoryFailure.Reason.FUTURE
                      && served.scheduler.nanoTime() - startNanos
                          < served.timeouts.request().toNanos()) {
                    served.scheduler.schedule(
                        ClusterLink.POLL_INTERVAL, () -> call.enter(() -> scan(revision, status)));
                  } else {
                    call.fail(failure);
                  }
                }));
  }

  private void answer(long revision, HistoryStatus status) {
    call.answer(
        HashKVResponse.newBuilder()
            .setHeader(call.header(status.revision()))
            .setHash((int) hash.getValue())
            .setCompactRevision(status.floor() > 0 ? status.floor() : -1)
            .mergeUnknownFields(
                ProtocolExtensions.field(ProtocolExtensions.HASH_REVISION, revision))
            .build());
  }
}
