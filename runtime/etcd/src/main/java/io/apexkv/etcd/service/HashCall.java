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
import io.etcd.jetcd.api.HashKVResponse;
import io.etcd.jetcd.api.HashResponse;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * etcd's HashKV and Hash RPCs: a checksum of all keys at one revision. An endpoint inside a node
 * hashes that node's replica, so members can be compared.
 */
final class HashCall<R> {
  private final ServiceContext served;
  private final EtcdCall<R> call;
  private final Function<HashKVResponse, R> reply;
  private final long startNanos;
  private final CRC32C hash = new CRC32C();

  HashCall(ServiceContext served, EtcdCall<R> call, Function<HashKVResponse, R> reply) {
    this.reply = reply;
    this.served = served;
    this.call = call;
    startNanos = served.scheduler.nanoTime();
  }

  static HashResponse withoutRevisions(HashKVResponse hash) {
    return HashResponse.newBuilder().setHeader(hash.getHeader()).setHash(hash.getHash()).build();
  }

  /**
   * @param revision 0 for the newest
   */
  void begin(long revision) {
    call.authorizer().requireRoot();
    call.requests.holdHistory();
    call.keyspace()
        .status(
            call.then(
                status -> {
                  EtcdErrors.require(revision <= status.revision(), EtcdErrors.FUTURE);
                  scan(revision > 0 ? revision : status.revision(), status);
                }));
  }

  private void scan(long revision, HistoryStatus status) {
    HistoryCalls leader = call.requests.scanning();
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
        reply.apply(
            HashKVResponse.newBuilder()
                .setHeader(call.header(status.revision()))
                .setHash((int) hash.getValue())
                .setCompactRevision(status.floor() > 0 ? status.floor() : -1)
                .mergeUnknownFields(
                    ProtocolExtensions.field(ProtocolExtensions.HASH_REVISION, revision))
                .build()));
  }
}
