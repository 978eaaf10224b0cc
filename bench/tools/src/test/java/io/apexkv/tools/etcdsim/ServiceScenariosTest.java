package io.apexkv.tools.etcdsim;

import static io.apexkv.tools.etcdsim.Simulation.ROOT;
import static io.apexkv.tools.etcdsim.Simulation.ROOT_NEEDING_LEADER;
import static io.apexkv.tools.etcdsim.Simulation.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import io.apexkv.etcd.service.ProtocolExtensions;
import io.apexkv.kernel.wire.RevisionClause;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Single stories of the etcd services, whose timing is exact in the simulator. */
class ServiceScenariosTest {

  private static final int MIB = 1 << 20;

  @ParameterizedTest
  @CsvSource({"100, 3000, 3000, 2", "1000, 3000, 4000, 2", "4000, 8000, 16000, 6"})
  void limitsFollowTheElectionTimeout(long election, long probes, long streams, long leaseSeconds) {
    Simulation sim = new Simulation(1, Duration.ofMillis(election), MIB);
    assertEquals(leaseSeconds, grant(sim, 0, 1).getTTL());
    var watch =
        sim.endpoints
            .getFirst()
            .call(WatchGrpc.getWatchMethod(), ROOT_NEEDING_LEADER, Watchers.create("a", 0));
    sim.run(1_000);
    long start = sim.now();
    sim.cluster.pause(1, 2, 3);

    sim.run(probes - 700);
    assertTrue(isHealthy(sim));
    sim.run(start + streams - 600 - sim.now());
    assertTrue(watch.isOpen());
    sim.run(1_000);
    assertFalse(isHealthy(sim));
    assertEquals("etcdserver: no leader", watch.endStatus().getDescription());
  }

  private static boolean isHealthy(Simulation sim) {
    return sim.ask(ProtocolExtensions.HEALTH, StringValue.of("")).getValue() == 1;
  }

  private static LeaseGrantResponse grant(Simulation sim, long id, long seconds) {
    var request = LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build();
    return sim.ask(LeaseGrpc.getLeaseGrantMethod(), request);
  }

  /** The simulated transport shares no bytes, so the stalled streams fill the budget four times. */
  @Test
  void stalledWatchersAreBoundedAndOthersGetEveryEventSoon() {
    Simulation sim = new Simulation(1, Duration.ofMillis(150), MIB);
    SimulatedEndpoint endpoint = sim.endpoints.getFirst();
    var watch = Watchers.create("a", 0);
    var calls =
        Stream.generate(() -> endpoint.call(WatchGrpc.getWatchMethod(), ROOT, watch))
            .limit(200)
            .toList();
    sim.run(1_000);
    List<Long> seen = new ArrayList<>();
    calls.getLast().onReply =
        reply -> reply.getEventsList().forEach(event -> seen.add(event.getKv().getVersion()));
    for (var call : calls) {
      call.onSend = _ -> assertTrue(endpoint.unsentBytes < 3 * MIB, "" + endpoint.unsentBytes);
    }
    calls.subList(0, 199).forEach(call -> call.stall(600_000));

    long start = sim.now();
    for (int i = 0; i < 4; i++) {
      sim.ask(KVGrpc.getPutMethod(), Watchers.put("a", "x".repeat(40_000)));
    }
    sim.await("watch-progress", () -> seen.size() >= 4);
    assertEquals(List.of(1L, 2L, 3L, 4L), seen);
    assertTrue(sim.now() - start < 2_500, sim.now() - start + " ms");
    assertEquals(Status.UNAVAILABLE, calls.getFirst().status);
  }

  @Test
  void stalledReadersDelayAnotherRangeOnlyBriefly() {
    Simulation sim = new Simulation(1, Duration.ofMillis(150), MIB);
    SimulatedEndpoint endpoint = sim.endpoints.getFirst();
    sim.ask(KVGrpc.getPutMethod(), Watchers.put("a", "x".repeat(40_000)));
    var range = RangeRequest.newBuilder().setKey(bytes("a")).setMinModRevision(1).build();
    for (int i = 0; i < 100; i++) {
      endpoint.call(KVGrpc.getRangeMethod(), ROOT, range).stall(600_000);
    }
    sim.run(1_000);

    var healthy = endpoint.call(KVGrpc.getRangeMethod(), ROOT, range);
    sim.run(3_000);
    assertEquals(Status.OK, healthy.status);
  }

  @Test
  void aPausedEndpointDoesNotTrustItsOldUsers() {
    Simulation sim = new Simulation(1);
    SimulatedEndpoint endpoint = sim.endpoints.getFirst();
    endpoint.pause(11_000);
    sim.run(10_900);
    var call = endpoint.call(KVGrpc.getPutMethod(), ROOT, Watchers.put("a", ""));
    sim.run(2_000);
    assertEquals(Status.Code.UNAVAILABLE, call.endStatus().getCode());
  }

  /** Root attaches a protected key a little later each time, while a guest uses root's lease. */
  @ParameterizedTest
  @ValueSource(strings = {"revoke", "list", "put"})
  void aGuestNeverUsesALeaseWithAProtectedKey(String use) {
    Simulation sim = new Simulation(1);
    Guests.enableAuth(sim);
    Set<Status.Code> codes = new HashSet<>();
    for (long lease = 1; lease <= 60; lease++) {
      grant(sim, lease, 3600);
      long[] revisions = {0, Long.MAX_VALUE};
      var call = useLease(sim.endpoints.get(1), use, lease, at -> revisions[0] = at.getRevision());
      sim.cluster.advance(Duration.ofNanos(lease * lease * 10_000));
      var attach = Watchers.put("secret", "").toBuilder().setLease(lease).build();
      sim.endpoints.getLast().call(KVGrpc.getPutMethod(), ROOT, attach).onReply =
          reply -> revisions[1] = reply.getHeader().getRevision();
      sim.run(200);
      assertTrue(revisions[0] < revisions[1], "the guest has used lease " + lease);
      codes.add(call.endStatus().getCode());
    }
    assertEquals(Set.of(Status.Code.OK, Status.Code.PERMISSION_DENIED), codes);
  }

  private static SimulatedCall<?, ?> useLease(
      SimulatedEndpoint endpoint, String use, long lease, Consumer<ResponseHeader> then) {
    SimulatedCall<?, ? extends Message> call =
        switch (use) {
          case "revoke" ->
              endpoint.call(
                  LeaseGrpc.getLeaseRevokeMethod(),
                  Guests.GUEST,
                  LeaseRevokeRequest.newBuilder().setID(lease).build());
          case "list" ->
              endpoint.call(
                  LeaseGrpc.getLeaseTimeToLiveMethod(),
                  Guests.GUEST,
                  LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build());
          default ->
              endpoint.call(
                  KVGrpc.getPutMethod(),
                  Guests.GUEST,
                  Watchers.put("other/a", "").toBuilder().setLease(lease).build());
        };
    call.onReply =
        reply ->
            then.accept(
                (ResponseHeader)
                    reply.getField(reply.getDescriptorForType().findFieldByName("header")));
    call.delayRequests(5);
    return call;
  }

  /** Lease 1 holds the lock. */
  private static Simulation withHeldLock() {
    Simulation sim = new Simulation(1);
    for (long lease = 1; lease <= 3; lease++) {
      grant(sim, lease, 3600);
    }
    assertEquals(Status.OK, lock(sim, 0, 1).status);
    return sim;
  }

  private static SimulatedCall<?, ?> lock(Simulation sim, int endpoint, long lease) {
    var request = LockRequest.newBuilder().setName(bytes("door")).setLease(lease).build();
    var call = sim.endpoints.get(endpoint).call(LockGrpc.getLockMethod(), ROOT, request);
    sim.run(100);
    return call;
  }

  private static void unlock(Simulation sim, long lease) {
    var request = UnlockRequest.newBuilder().setKey(bytes("door/" + lease)).build();
    sim.ask(LockGrpc.getUnlockMethod(), request);
    sim.run(100);
  }

  @Test
  void aCrowdAtALockSharesItsReads() {
    Simulation sim = withHeldLock();
    SimulatedEndpoint endpoint = sim.endpoints.getFirst();
    var request = LockRequest.newBuilder().setName(bytes("door")).build();
    var crowd =
        Stream.generate(() -> endpoint.call(LockGrpc.getLockMethod(), ROOT, request))
            .limit(200)
            .toList();
    sim.run(1_000);

    int reads = endpoint.requests.count(RevisionClause.RANGE);
    assertTrue(reads >= 2 && reads <= 50, reads + " reads");
    unlock(sim, 1);
    assertEquals(1, crowd.stream().filter(call -> Status.OK.equals(call.status)).count());
    assertEquals(199, crowd.stream().filter(SimulatedCall::isOpen).count());
  }

  @Test
  void aNewWatchTakesOneRead() {
    Simulation sim = new Simulation(1);
    SimulatedEndpoint endpoint = sim.endpoints.getFirst();
    for (int i = 0; i < 2; i++) { // the first one also starts the hub
      endpoint.requests.clear();
      endpoint.call(WatchGrpc.getWatchMethod(), ROOT, Watchers.create("a", 0));
      sim.run(100);
    }
    assertEquals(1, endpoint.requests.count(RevisionClause.STATUS));
  }

  @Test
  void aLateCancellationDoesNotFailTheRetryAtAnotherEndpoint() {
    Simulation sim = withHeldLock();
    var first = lock(sim, 0, 2);
    var retry = lock(sim, 1, 2);
    sim.endpoints.get(1).pause(1_000); // it sees the withdrawal only after the release
    first.cancel();
    sim.run(100);
    unlock(sim, 1);
    sim.run(2_000);
    assertEquals(Status.OK, retry.status);
  }

  @Test
  void aCancelledCallLeavesThePlaceToAnotherWithItsLease() {
    Simulation sim = withHeldLock();
    var patient = lock(sim, 0, 2);
    var later = lock(sim, 0, 3);
    lock(sim, 0, 2).cancel();
    sim.run(100);
    unlock(sim, 1);
    assertEquals(Status.OK, patient.status);
    assertTrue(later.isOpen());
  }

  @Test
  void anAbandonedCallDoesNotTakeTheLockAgainAfterItsRelease() {
    Simulation sim = withHeldLock();
    var abandoned = lock(sim, 0, 2);
    var retry = lock(sim, 1, 2);
    sim.endpoints.getFirst().pause(20_000);
    unlock(sim, 1);
    assertEquals(Status.OK, retry.status);
    unlock(sim, 2);
    sim.run(21_000);
    assertEquals("mutex: session is expired", abandoned.endStatus().getDescription());
    assertNull(sim.audit.get("door/2"));
  }

  @Test
  void aCallThatIsCancelledDuringAnOutageWithdrawsAfterIt() {
    Simulation sim = withHeldLock();
    var call = lock(sim, 0, 2);
    sim.endpoints.getFirst().isolate();
    call.cancel();
    sim.run(20_000);
    sim.cluster.heal();
    sim.await("failed-call-withdraws", () -> sim.audit.get("door/2") == null);
  }
}
