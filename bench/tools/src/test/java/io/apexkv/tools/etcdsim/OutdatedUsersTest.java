package io.apexkv.tools.etcdsim;

import static io.apexkv.tools.etcdsim.Guests.GUEST;
import static io.apexkv.tools.etcdsim.Simulation.ROOT;
import static io.apexkv.tools.etcdsim.Simulation.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A guest loses its permission while its endpoint is paused or partitioned. */
class OutdatedUsersTest {

  private static final String KEY = "other/key";
  private static final String SECRET = "a secret";
  private static final RangeRequest READ = RangeRequest.newBuilder().setKey(bytes(KEY)).build();
  private static final RangeRequest STALE_READ = READ.toBuilder().setSerializable(true).build();

  private final Simulation sim = new Simulation(1);
  private final SimulatedEndpoint away = sim.endpoints.getLast();
  private final List<String> replies = new ArrayList<>();

  OutdatedUsersTest() {
    Guests.enableAuth(sim);
    sim.run(1_000);
  }

  @AfterEach
  void theGuestHasNotSeenTheSecret() {
    assertFalse(replies.toString().contains(SECRET), replies.toString());
  }

  private <Q extends Message, R extends Message> SimulatedCall<Q, R> call(
      MethodDescriptor<Q, R> method, Q request) {
    var call = away.call(method, GUEST, request);
    call.onReply = reply -> replies.add(reply.toString());
    return call;
  }

  private void revokeAndWriteSecret() {
    SimulatedEndpoint other = sim.endpoints.getFirst();
    var revocation =
        other.call(AuthGrpc.getRoleRevokePermissionMethod(), ROOT, Guests.revocation("other/"));
    sim.await("revocation", () -> !revocation.isOpen());
    var put = other.call(KVGrpc.getPutMethod(), ROOT, Watchers.put(KEY, SECRET));
    sim.run(200);
    assertEquals(List.of(Status.OK, Status.OK), List.of(revocation.status, put.status));
  }

  @ParameterizedTest
  @ValueSource(ints = {1_500, 5_000, 15_000})
  void callsDuringAPauseReadAndWriteNothing(int millis) {
    call(WatchGrpc.getWatchMethod(), Watchers.create(KEY, 0));
    sim.run(1_000);
    away.pause(millis);
    revokeAndWriteSecret();
    var put = RequestOp.newBuilder().setRequestPut(Watchers.put("other/txn", ""));
    call(KVGrpc.getPutMethod(), Watchers.put("other/put", ""));
    call(KVGrpc.getTxnMethod(), TxnRequest.newBuilder().addSuccess(put).build());
    call(KVGrpc.getRangeMethod(), READ);
    var staleRead = call(KVGrpc.getRangeMethod(), STALE_READ);
    sim.run(millis + 2_000);
    assertNull(sim.audit.get("other/put"));
    assertNull(sim.audit.get("other/txn"));
    assertEquals(Status.Code.PERMISSION_DENIED, staleRead.endStatus().getCode());
  }

  @Test
  void aRevocationOutwaitsAnEndpointThatDoesNotPoll() {
    away.pausePolls(3_000);
    revokeAndWriteSecret();
    call(KVGrpc.getRangeMethod(), READ);
    call(KVGrpc.getPutMethod(), Watchers.put("other/put", ""));
    sim.run(5_000);
    assertNull(sim.audit.get("other/put"));
  }

  @Test
  void requestsFromBeforeAPartitionReturnNoLaterData() {
    away.isolate();
    var read = call(KVGrpc.getRangeMethod(), READ);
    var put =
        call(KVGrpc.getPutMethod(), Watchers.put(KEY, "").toBuilder().setPrevKv(true).build());
    revokeAndWriteSecret();
    sim.cluster.heal();
    sim.run(10_000);
    assertEquals(Status.Code.UNAVAILABLE, put.endStatus().getCode());
    assertFalse(read.endStatus().isOk());
  }

  @Test
  void aReplicaIsReadWithItsOwnUsers() {
    call(WatchGrpc.getWatchMethod(), Watchers.create(KEY, 0));
    sim.run(1_000);
    away.pausePolls(60_000);
    sim.run(2_000);
    var before = call(KVGrpc.getRangeMethod(), STALE_READ);
    sim.run(500);
    revokeAndWriteSecret();
    var after = call(KVGrpc.getRangeMethod(), STALE_READ);
    sim.run(2_000);
    assertEquals(Status.OK, before.status);
    assertEquals(Status.Code.PERMISSION_DENIED, after.endStatus().getCode());
  }

  @Test
  void aPermittedWriteWaitsForTheUsersUntilItsTimeout() {
    away.pausePolls(9_500);
    sim.run(1_500);
    var early = call(KVGrpc.getPutMethod(), Watchers.put("other/early", ""));
    sim.run(4_000);
    var late = call(KVGrpc.getPutMethod(), Watchers.put("other/late", ""));
    call(KVGrpc.getPutMethod(), Watchers.put("other/cancelled", "")).withDeadline(500);
    sim.run(5_000);
    assertEquals(Status.Code.UNAVAILABLE, early.endStatus().getCode());
    assertNull(sim.audit.get("other/early"));
    assertNull(sim.audit.get("other/cancelled"));
    assertEquals(Status.OK, late.status);
  }

  @Test
  void aWriteSucceedsAlthoughAnotherPermissionIsLost() {
    sim.ask(AuthGrpc.getRoleGrantPermissionMethod(), Guests.permission(Guests.PREFIX));
    sim.run(1_000);
    away.isolate();
    var put = call(KVGrpc.getPutMethod(), Watchers.put(Guests.PREFIX, ""));
    revokeAndWriteSecret();
    sim.cluster.heal();
    sim.run(10_000);
    assertEquals(Status.OK, put.status);
  }

  @Test
  void aStoppingEndpointStillReleasesItsResponses() {
    away.isolate();
    var put = call(KVGrpc.getPutMethod(), Watchers.put(KEY, ""));
    sim.run(100);
    away.services.stop();
    sim.run(1_500);
    sim.cluster.heal();
    sim.run(5_000);
    assertEquals(Status.OK, put.status);
  }

  @Test
  void heldResponsesAreBounded() {
    Simulation small = new Simulation(1, Duration.ofMillis(150), 1 << 20);
    SimulatedEndpoint endpoint = small.endpoints.getLast();
    small.ask(KVGrpc.getPutMethod(), Watchers.put(KEY, "x".repeat(40_000)));
    endpoint.pausePolls(60_000);
    small.run(2_000);
    var calls =
        Stream.generate(() -> endpoint.call(KVGrpc.getRangeMethod(), ROOT, READ))
            .limit(100)
            .toList();
    small.run(2_000);
    long held = calls.stream().filter(SimulatedCall::isOpen).count();
    assertTrue(held > 20 && held < 30, held + " responses");
  }

  @Test
  void leasesAreRenewedWhileTheUsersAreOutdated() {
    var grant = LeaseGrantRequest.newBuilder().setID(1).setTTL(60).build();
    sim.ask(LeaseGrpc.getLeaseGrantMethod(), grant);
    away.pausePolls(60_000);
    sim.run(2_000);
    call(LeaseGrpc.getLeaseKeepAliveMethod(), LeaseKeepAliveRequest.newBuilder().setID(1).build());
    sim.run(200);
    assertTrue(replies.toString().contains("TTL: 60"), replies.toString());
  }
}
