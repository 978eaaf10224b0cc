package io.apexkv.etcd.service;

import com.google.protobuf.ByteString;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyComparison;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.apexkv.client.history.StepResult;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.CampaignResponse;
import io.etcd.jetcd.api.LeaderKey;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaderResponse;
import io.etcd.jetcd.api.ProclaimRequest;
import io.etcd.jetcd.api.ProclaimResponse;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.ResignResponse;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.LockResponse;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.etcd.jetcd.api.lock.UnlockResponse;
import io.grpc.Status;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** etcd's Election and Lock services. A lock is an election whose candidates have no values. */
final class ElectionService {

  private static final Status NO_LEADER = Status.UNKNOWN.withDescription("election: no leader");
  private static final Status NOT_LEADER = Status.UNKNOWN.withDescription("election: not leader");
  private static final Status NO_LEADER_KEY =
      Status.UNKNOWN.withDescription("\"leader\" field must be provided");

  private final ServiceContext served;
  private final CandidateScans scans;

  ElectionService(ServiceContext served) {
    this.served = served;
    scans = new CandidateScans(served);
  }

  void lock(LockRequest request, EtcdCall<LockResponse> call) {
    ElectionCandidate.begin(
        served,
        scans,
        call,
        new ElectionCandidate.Entry(request.getName(), request.getLease(), ByteString.EMPTY),
        (own, revision) ->
            call.answer(
                LockResponse.newBuilder()
                    .setHeader(call.header(revision))
                    .setKey(EtcdKeys.wrap(own.key()))
                    .build()));
  }

  static void unlock(UnlockRequest request, EtcdCall<UnlockResponse> call) {
    Function<StepResult, UnlockResponse> reply =
        result -> UnlockResponse.newBuilder().setHeader(call.header(result.revision())).build();
    call.keyspace().run(deletion(request.getKey()), call.answering(reply));
  }

  void campaign(CampaignRequest request, EtcdCall<CampaignResponse> call) {
    LeaderKey.Builder leader = LeaderKey.newBuilder().setName(request.getName());
    ElectionCandidate.begin(
        served,
        scans,
        call,
        new ElectionCandidate.Entry(request.getName(), request.getLease(), request.getValue()),
        (own, revision) -> {
          leader.setKey(EtcdKeys.wrap(own.key())).setRev(own.created()).setLease(own.lease());
          call.answer(
              CampaignResponse.newBuilder()
                  .setHeader(call.header(revision))
                  .setLeader(leader)
                  .build());
        });
  }

  static void proclaim(ProclaimRequest request, EtcdCall<ProclaimResponse> call) {
    EtcdErrors.require(request.hasLeader(), NO_LEADER_KEY);
    LeaderKey leader = request.getLeader();
    HistoryStep put =
        new HistoryStep.Put(
            leader.getKey().toByteArray(),
            request.getValue().toByteArray(),
            leader.getLease() == 0 ? null : leader.getLease());
    Function<StepResult, ProclaimResponse> reply =
        result -> {
          EtcdErrors.require(result.held(), NOT_LEADER);
          return ProclaimResponse.newBuilder().setHeader(call.header(result.revision())).build();
        };
    call.keyspace().run(ifStill(leader, put), call.answering(reply));
  }

  static void resign(ResignRequest request, EtcdCall<ResignResponse> call) {
    EtcdErrors.require(request.hasLeader(), NO_LEADER_KEY);
    LeaderKey leader = request.getLeader();
    Function<StepResult, ResignResponse> reply =
        result -> ResignResponse.newBuilder().setHeader(call.header(result.revision())).build();
    call.keyspace().run(ifStill(leader, deletion(leader.getKey())), call.answering(reply));
  }

  static void leader(LeaderRequest request, EtcdCall<LeaderResponse> call) {
    Function<RangeResult, LeaderResponse> reply =
        found ->
            leaderReply(
                call,
                found.revision(),
                oldest(found.versions()).orElseThrow(NO_LEADER::asRuntimeException));
    call.keyspace()
        .range(RangeQuery.of(ElectionCandidate.keysOf(request.getName())), call.answering(reply));
  }

  static Optional<KeyVersion> oldest(Collection<KeyVersion> candidates) {
    return candidates.stream().min(Comparator.comparingLong(KeyVersion::created));
  }

  static LeaderResponse leaderReply(EtcdCall<?> call, long revision, KeyVersion leader) {
    return LeaderResponse.newBuilder()
        .setHeader(call.header(revision))
        .setKv(EtcdKeys.message(leader))
        .build();
  }

  private static HistoryStep deletion(ByteString key) {
    return new HistoryStep.Delete(EtcdKeys.interval(key, ByteString.EMPTY));
  }

  private static HistoryStep ifStill(LeaderKey leader, HistoryStep step) {
    KeyComparison isSame =
        KeyComparison.created(
            EtcdKeys.interval(leader.getKey(), ByteString.EMPTY),
            KeyComparison.Relation.EQUAL,
            leader.getRev());
    return new HistoryStep.If(List.of(isSame), List.of(step), List.of());
  }
}
