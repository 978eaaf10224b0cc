package io.apexkv.cli.etcd;

import static io.apexkv.cli.etcd.RawEtcd.bytes;
import static io.apexkv.cli.etcd.RawEtcd.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import io.apexkv.etcd.service.ProtocolExtensions;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaderKey;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.ProclaimRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.UnlockRequest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Seeded requests go to a real etcd and to the endpoint, and the answers must be equal. To search
 * further: {@code -Detcd.rounds=300 -Detcd.seed=2}.
 *
 * <p>It leaves out what depends on time, and progress. With an etcd before 3.7 it also leaves out a
 * watch that starts exactly at the last compaction, which 3.4.23 gets wrong.
 */
@Tag("full")
@Timeout(1800)
class LikeEtcdTest {

  private static final int ROUNDS = Integer.getInteger("etcd.rounds", 6);
  private static final int WATCHES_A_ROUND = 8;

  private final SeededRequests draw = new SeededRequests(Long.getLong("etcd.seed", 1));
  private long floor;

  @Test
  void theAnswersAreThoseOfEtcd(@TempDir Path directory) throws Exception {
    assumeTrue(RealEtcd.isInstalled(), "there is no etcd on the PATH");
    try (NodeWithEndpoint own = new NodeWithEndpoint(directory);
        RealEtcd etcd = new RealEtcd(directory);
        RawEtcd theirs = new RawEtcd(etcd.url);
        RawEtcd ours = new RawEtcd(own.endpoint.url())) {
      TwoStores both = new TwoStores(theirs, ours);
      for (int round = 0; round < ROUNDS; round++) {
        compactions(both);
        watches(both);
      }
      elections(both);
      limits(both);
      assertEquals(15, both.errors.size(), () -> "each error must occur: " + both.errors);

      theirs.put("a", "one");
      ours.put("a", "another");
      assertThrows(
          AssertionError.class,
          () -> both.ask(KVGrpc.getRangeMethod(), range("a").build()),
          "a difference must be noticed");
    }
  }

  /** No watch runs meanwhile: what a compaction takes from it would depend on time. */
  private void compactions(TwoStores both) {
    for (int i = 0; i < 3; i++) {
      requests(both, 20);
      long revision = draw.someRevision();
      both.ask(
              KVGrpc.getCompactMethod(),
              CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build())
          .ifPresent(_ -> floor = revision);
    }
  }

  private void watches(TwoStores both) throws Exception {
    try (WatchTranscript theirs = new WatchTranscript(both.theirs);
        WatchTranscript ours = new WatchTranscript(both.ours)) {
      for (int i = 0; i < WATCHES_A_ROUND; i++) {
        WatchCreateRequest.Builder watch = draw.watch();
        if (watch.getStartRevision() == floor && !both.isEtcd37) {
          watch.setStartRevision(floor + 1);
        }
        theirs.create(watch, floor);
        ours.create(watch, floor);
        requests(both, 10);
      }
      long last = putAndDeleteAll(both);
      theirs.finish(last);
      ours.finish(last);
      assertEquals(theirs.told.keySet(), ours.told.keySet());
      theirs.told.forEach(
          (id, told) -> assertIterableEquals(told, ours.told.get(id), "watch " + id));
    }
  }

  private static long putAndDeleteAll(TwoStores both) {
    TxnRequest.Builder puts = TxnRequest.newBuilder();
    SeededRequests.KEYS.forEach(
        key -> puts.addSuccessBuilder().getRequestPutBuilder().setKey(bytes(key)));
    var all = DeleteRangeRequest.newBuilder().setKey(bytes("\0")).setRangeEnd(bytes("\0")).build();
    both.ask(
        KVGrpc.getTxnMethod(),
        puts.build().toBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(all))
            .build()); // changes each key twice
    both.ask(KVGrpc.getTxnMethod(), puts.build());
    return both.ask(KVGrpc.getDeleteRangeMethod(), all).orElseThrow().getHeader().getRevision();
  }

  private void requests(TwoStores both, int count) {
    for (int i = 0; i < count; i++) {
      switch (draw.below(13)) {
        case 0, 1, 2, 3 ->
            both.ask(KVGrpc.getPutMethod(), draw.put())
                .ifPresent(put -> draw.revision = put.getHeader().getRevision());
        case 4, 5, 6 -> both.ask(KVGrpc.getTxnMethod(), draw.txn());
        case 7, 8, 9 -> pages(both, draw.range(), 3);
        case 10 -> both.ask(KVGrpc.getDeleteRangeMethod(), draw.delete());
        default -> lease(both, draw.lease());
      }
    }
  }

  /** Goes on as Kubernetes does, while keys change. */
  private void pages(TwoStores both, RangeRequest request, int max) {
    RangeResponse page = both.ask(KVGrpc.getRangeMethod(), request).orElse(null);
    if (page != null && page.getMore() && max > 1) {
      both.ask(KVGrpc.getPutMethod(), draw.put());
      ByteString next = page.getKvsList().getLast().getKey().concat(bytes("\0"));
      long revision =
          request.getRevision() > 0 ? request.getRevision() : page.getHeader().getRevision();
      pages(
          both,
          request.toBuilder()
              .setKey(next)
              .setRevision(draw.oneIn(4) ? revision + 1 : revision)
              .build(),
          max - 1);
    }
  }

  private void lease(TwoStores both, long id) {
    switch (draw.below(7)) {
      case 0 ->
          both.ask(
              LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(id).build());
      case 1 ->
          both.ask(
              LeaseGrpc.getLeaseKeepAliveMethod(),
              LeaseKeepAliveRequest.newBuilder().setID(id).build());
      case 2 ->
          both.ask(
              LeaseGrpc.getLeaseTimeToLiveMethod(),
              LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(!draw.oneIn(4)).build());
      case 3 -> both.ask(ProtocolExtensions.LEASES, Empty.getDefaultInstance());
      default -> both.ask(LeaseGrpc.getLeaseGrantMethod(), draw.grant());
    }
  }

  private static void elections(TwoStores both) {
    both.ask(
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setID(250).setTTL(100_000).build());
    var lock = LockRequest.newBuilder().setName(bytes("lock")).setLease(250).build();
    both.ask(LockGrpc.getLockMethod(), lock);
    ByteString held = both.ask(LockGrpc.getLockMethod(), lock).orElseThrow().getKey();
    both.ask(LockGrpc.getUnlockMethod(), UnlockRequest.newBuilder().setKey(held).build());
    var campaign =
        CampaignRequest.newBuilder()
            .setName(bytes("vote"))
            .setLease(250)
            .setValue(bytes("me"))
            .build();
    LeaderKey leader =
        both.ask(ElectionGrpc.getCampaignMethod(), campaign).orElseThrow().getLeader();
    for (String value : List.of("in office", "too late")) {
      both.ask(
          ElectionGrpc.getProclaimMethod(),
          ProclaimRequest.newBuilder().setLeader(leader).setValue(bytes(value)).build());
      both.ask(
          ElectionGrpc.getLeaderMethod(),
          LeaderRequest.newBuilder().setName(bytes("vote")).build());
      both.ask(
          ElectionGrpc.getResignMethod(), ResignRequest.newBuilder().setLeader(leader).build());
    }
    both.ask(ElectionGrpc.getResignMethod(), ResignRequest.getDefaultInstance());
  }

  private static void limits(TwoStores both) {
    both.ask(
        KVGrpc.getPutMethod(),
        PutRequest.newBuilder().setKey(bytes("absent")).setIgnoreValue(true).setLease(404).build());
    for (int kibibytes : List.of(1535, 1536)) {
      both.ask(
          KVGrpc.getPutMethod(),
          PutRequest.newBuilder()
              .setKey(bytes("long"))
              .setValue(bytes("x".repeat(kibibytes << 10)))
              .build());
    }
    both.ask(KVGrpc.getRangeMethod(), range("long").setKey(bytes("l".repeat(5000))).build());
    TxnRequest.Builder longest = TxnRequest.newBuilder();
    for (int i = 1; i <= 129; i++) {
      longest.addCompareBuilder().setKey(bytes("k" + i));
      longest.addSuccessBuilder().getRequestPutBuilder().setKey(bytes("k" + i));
      longest.addFailureBuilder().getRequestRangeBuilder().setKey(bytes("k" + i));
      if (i >= 128) {
        both.ask(KVGrpc.getTxnMethod(), longest.build());
      }
    }
    both.ask(LeaseGrpc.getLeaseGrantMethod(), LeaseGrantRequest.newBuilder().setID(251).build());
  }
}
