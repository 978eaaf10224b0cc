package io.apexkv.cli.etcd;

import static io.apexkv.cli.etcd.RawEtcd.bytes;
import static io.apexkv.cli.etcd.RawEtcd.statusOf;
import static io.apexkv.cli.etcd.SeededCallers.LOCK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.Empty;
import io.apexkv.cli.etcd.SeededCallers.Caller;
import io.apexkv.cli.tls.CertFolder;
import io.apexkv.etcd.EtcdEndpoint;
import io.apexkv.etcd.service.AuthSettings;
import io.apexkv.etcd.service.ProtocolExtensions;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AuthDisableRequest;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleGetRequest;
import io.etcd.jetcd.api.AuthRoleListRequest;
import io.etcd.jetcd.api.AuthUserGetRequest;
import io.etcd.jetcd.api.AuthUserListRequest;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaderKey;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.ProclaimRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@link LikeEtcdTest} with authentication: every kind of caller sends every call, while root
 * changes the users. It takes the same options. An etcd before 3.7 has other rules for most calls,
 * so it only gets reads and writes.
 *
 * <p>A call is lenient if version 0.2.0 permitted it, so the endpoint still may where etcd does
 * not.
 */
@Tag("full")
@Timeout(1800)
class CallersLikeEtcdTest {

  private static final int ROUNDS = Integer.getInteger("etcd.rounds", 3);
  private static final AuthSettings AUTH = new AuthSettings(false, 4, Duration.ofHours(1), true);

  private final SeededRequests draw = new SeededRequests(Long.getLong("etcd.seed", 1));

  @Test
  void everyCallerGetsTheAnswersOfEtcd(@TempDir Path directory) throws Exception {
    assumeTrue(RealEtcd.isInstalled(), "there is no etcd on the PATH");
    CertFolder certs = new CertFolder(Files.createDirectory(directory.resolve("tls")));
    certs.issueNode(List.of("127.0.0.1"), 30);
    try (NodeWithEndpoint own = NodeWithEndpoint.plain(directory);
        EtcdEndpoint plain = own.anotherEndpoint(AUTH);
        EtcdEndpoint tls =
            own.anotherEndpoint(
                AUTH,
                "--tls-cert=" + certs.certificate("node"),
                "--tls-key=" + certs.key("node"),
                "--tls-client-ca=" + certs.certificate("ca"));
        RealEtcd etcd = new RealEtcd(directory, certs);
        SeededCallers callers =
            new SeededCallers(
                draw, certs, List.of(etcd.url, plain.url(), etcd.tlsUrl, tls.url()))) {
      if (callers.root.isEtcd37) {
        rounds(callers);
      } else {
        for (int i = 0; i < 100 * ROUNDS; i++) {
          TwoStores both = callers.any().both();
          both.ask(KVGrpc.getPutMethod(), draw.put().toBuilder().clearLease().build());
          both.ask(KVGrpc.getRangeMethod(), draw.range());
          both.ask(KVGrpc.getDeleteRangeMethod(), draw.delete());
        }
      }

      TwoStores anonymous = callers.all.get(1).both();
      anonymous.ours.token = callers.root.ours.token;
      assertThrows(
          AssertionError.class,
          () -> anonymous.ask(KVGrpc.getRangeMethod(), RawEtcd.range("a").build()),
          "a difference must be noticed");
    }
  }

  private void rounds(SeededCallers callers) throws Exception {
    CallsDuringChanges during = new CallsDuringChanges(draw, callers);
    for (int round = 0; round < ROUNDS; round++) {
      requests(callers, 150);
      during.watches(callers.any());
      requests(callers, 50); // some tokens are stale now
      callers.logInAll();
      callers.root.ignoresRevisions = true;
      during.election(draw.oneIn(3) ? callers.any() : callers.likelyCandidate());
      callers.root.ignoresRevisions = false;
      levelRevisions(callers.root);
      callers.recreate(callers.root, callers.anyUser());
      callers.logInAll();
      if (round % 10 == 1) {
        callers.withoutAuthentication(() -> data(callers, 50));
      }
    }
    assertTrue(
        ROUNDS < 40 || during.seen.size() == CallsDuringChanges.CASES,
        () -> "each case must occur: " + during.seen);
  }

  /** Makes the revisions equal again, and discards the history in which they differ. */
  private void levelRevisions(TwoStores root) {
    long theirs = root.theirs.put("level", "");
    long ours = root.ours.put("level", "");
    while (theirs != ours) {
      if (theirs < ours) {
        theirs = root.theirs.put("level", "");
      } else {
        ours = root.ours.put("level", "");
      }
    }
    root.theirs.delete("level", false);
    draw.revision = root.ours.delete("level", false).getHeader().getRevision();
    root.ask(
        KVGrpc.getCompactMethod(),
        CompactionRequest.newBuilder().setRevision(draw.revision).setPhysical(true).build());
  }

  private void requests(SeededCallers callers, int count) {
    for (int i = 0; i < count; i++) {
      Caller caller = callers.any();
      explain(
          caller,
          () -> {
            switch (draw.below(10)) {
              case 0 -> auth(callers, caller);
              case 1 -> maintenance(callers, caller);
              case 2 -> election(callers, caller);
              default -> data(caller);
            }
          });
    }
  }

  private void data(SeededCallers callers, int count) {
    for (int i = 0; i < count; i++) {
      data(new Caller("without authentication", "", callers.any().both()));
    }
  }

  private static void explain(Caller caller, Runnable calls) {
    try {
      calls.run();
    } catch (AssertionError difference) {
      throw new AssertionError(
          caller.kind() + " " + caller.user() + ": " + difference.getMessage(), difference);
    }
  }

  private void data(Caller caller) {
    TwoStores both = caller.both();
    long id = draw.lease();
    switch (draw.below(16)) {
      case 0, 1, 2, 3 -> {
        PutRequest put = draw.oneIn(3) ? draw.put().toBuilder().setLease(id).build() : draw.put();
        both.ask(KVGrpc.getPutMethod(), put)
            .ifPresent(reply -> draw.revision = reply.getHeader().getRevision());
      }
      case 4, 5 -> {
        TxnRequest txn = draw.txn(); // the endpoint checks only the leases of the branches that run
        both.ask(KVGrpc.getTxnMethod(), txn, txn.toString().contains(" lease: "));
      }
      case 6, 7 -> both.ask(KVGrpc.getRangeMethod(), draw.range());
      case 8 -> {
        RangeRequest range = draw.range();
        compareStatus(
            both,
            ProtocolExtensions.RANGE_STREAM,
            RangeRequest.newBuilder().setKey(range.getKey().concat(bytes("\0"))).build(),
            false);
      }
      case 9 -> both.ask(KVGrpc.getDeleteRangeMethod(), draw.delete());
      case 10 ->
          both.ask(
              LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(id).build());
      case 11 ->
          both.ask(
              LeaseGrpc.getLeaseKeepAliveMethod(),
              LeaseKeepAliveRequest.newBuilder().setID(id).build());
      case 12 ->
          both.ask(
              LeaseGrpc.getLeaseTimeToLiveMethod(),
              LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(draw.oneIn(2)).build());
      case 13 ->
          both.ask(ProtocolExtensions.LEASES, Empty.getDefaultInstance(), !caller.user().isEmpty());
      default ->
          both.ask(
              LeaseGrpc.getLeaseGrantMethod(),
              LeaseGrantRequest.newBuilder().setID(id).setTTL(100_000).build());
    }
  }

  private void auth(SeededCallers callers, Caller caller) {
    TwoStores both = caller.both();
    String name = draw.oneIn(2) ? caller.user() : callers.anyUser();
    name = name.isEmpty() ? "nobody" : name; // etcd takes an empty name for the anonymous caller
    boolean isRoot = caller.user().equals("root");
    switch (draw.below(9)) {
      case 0 ->
          compareStatus(both, ProtocolExtensions.AUTH_STATUS, Empty.getDefaultInstance(), true);
      case 1 ->
          both.ask(
              AuthGrpc.getUserGetMethod(), AuthUserGetRequest.newBuilder().setName(name).build());
      case 2 -> {
        var request = AuthRoleGetRequest.newBuilder().setRole(name).build();
        if (name.equals("root")) { // its range begins at \0, as in 0.2.0; etcd's at the empty key
          compareStatus(both, AuthGrpc.getRoleGetMethod(), request, false);
        } else {
          both.ask(AuthGrpc.getRoleGetMethod(), request);
        }
      }
      case 3 -> both.ask(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance());
      case 4 -> both.ask(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance());
      case 5 -> callers.logIn(both, name, draw.oneIn(2) ? "" : "wrong");
      case 6 -> callers.change(both, callers.anyUser());
      case 7 -> callers.recreate(both, callers.anyUser());
      default -> {
        both.ask(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
        if (!isRoot) {
          both.ask(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
        }
      }
    }
  }

  private void maintenance(SeededCallers callers, Caller caller) {
    TwoStores both = caller.both();
    boolean mayHaveAllKeys =
        callers.mayRead(
                caller.user(),
                RangeRequest.newBuilder().setKey(bytes("\0")).setRangeEnd(bytes("\0")))
            && !caller.user().equals("root");
    switch (draw.below(8)) {
      case 0 ->
          compareStatus(
              both, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), false);
      case 1 ->
          compareStatus(
              both, MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance(), false);
      case 2 ->
          compareStatus(
              both, MaintenanceGrpc.getHashKVMethod(), HashKVRequest.getDefaultInstance(), false);
      case 3 ->
          compareStatus(
              both,
              MaintenanceGrpc.getDefragmentMethod(),
              DefragmentRequest.getDefaultInstance(),
              !caller.user().isEmpty());
      case 4 ->
          compareStatus(
              both,
              MaintenanceGrpc.getSnapshotMethod(),
              SnapshotRequest.getDefaultInstance(),
              mayHaveAllKeys);
      case 5 ->
          compareStatus(
              both,
              ClusterGrpc.getMemberListMethod(),
              MemberListRequest.getDefaultInstance(),
              true);
      case 6 ->
          compareStatus(
              both,
              ClusterGrpc.getMemberRemoveMethod(),
              MemberRemoveRequest.newBuilder().setID(1).build(),
              mayHaveAllKeys);
      default ->
          both.ask(
              KVGrpc.getCompactMethod(),
              CompactionRequest.newBuilder()
                  .setRevision(draw.someRevision())
                  .setPhysical(true)
                  .build(),
              mayHaveAllKeys);
    }
  }

  /** Nobody else is a candidate. */
  private void election(SeededCallers callers, Caller caller) {
    TwoStores both = caller.both();
    TwoStores root = callers.root;
    root.ask(
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setID(250).setTTL(1000).build());
    if (draw.oneIn(2)) {
      both.ask(
          LockGrpc.getLockMethod(),
          LockRequest.newBuilder().setName(bytes(LOCK)).setLease(250).build());
      callers
          .any()
          .both()
          .ask(
              LockGrpc.getUnlockMethod(),
              UnlockRequest.newBuilder().setKey(bytes(LOCK + "/fa")).build());
    } else {
      var campaign = CampaignRequest.newBuilder().setName(bytes(LOCK)).setLease(250).build();
      LeaderKey leader =
          both.ask(ElectionGrpc.getCampaignMethod(), campaign)
              .or(() -> root.ask(ElectionGrpc.getCampaignMethod(), campaign))
              .orElseThrow()
              .getLeader();
      both.ask(
          ElectionGrpc.getProclaimMethod(),
          ProclaimRequest.newBuilder().setLeader(leader).setValue(bytes("v")).build());
      both.ask(
          ElectionGrpc.getLeaderMethod(), LeaderRequest.newBuilder().setName(bytes(LOCK)).build());
      both.ask(
          ElectionGrpc.getResignMethod(), ResignRequest.newBuilder().setLeader(leader).build());
    }
    root.ask(LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(250).build());
  }

  /** For calls whose replies describe the server, or come in parts. */
  private static <Q, R> void compareStatus(
      TwoStores both, MethodDescriptor<Q, R> method, Q request, boolean isLenient) {
    List<String> statuses =
        List.of(both.theirs, both.ours).stream()
            .map(
                store ->
                    statusOf(
                        () ->
                            ClientCalls.blockingServerStreamingCall(
                                    store.channel, method, CallOptions.DEFAULT, request)
                                .forEachRemaining(_ -> {})))
            .toList();
    if (!isLenient || !TwoStores.isDenial(both.normalized(statuses.getFirst(), TwoStores.DENIED))) {
      assertEquals(
          both.normalized(statuses.getFirst(), statuses.getLast()),
          statuses.getLast(),
          method.getBareMethodName());
    }
  }
}
