package io.apexkv.tools.etcdsim;

import static io.apexkv.tools.etcdsim.Simulation.bytes;

import com.google.protobuf.Message;
import io.apexkv.etcd.service.EtcdCaller;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthRoleGrantPermissionRequest;
import io.etcd.jetcd.api.AuthRoleRevokePermissionRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.Permission;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.grpc.MethodDescriptor;
import java.util.Arrays;
import java.util.List;

/**
 * A user that reads and watches, while root revokes and grants its permission. Each value records
 * when it was written, and the user must get no value from a time when its endpoint had to know of
 * the revocation.
 */
final class Guests implements Workload {

  static final String PREFIX = "guest/";
  static final EtcdCaller GUEST = new EtcdCaller("CN=guest", "", false, "");

  private static final String KEY = PREFIX + "news";
  private static final long NEVER = Long.MAX_VALUE / 2;

  /** An endpoint applies a polled table at its next tick. */
  private static final long SLACK_MILLIS = 300;

  private final Simulation sim;
  private long revokedAt = NEVER;
  private long revokedVersion;

  /** Whether the last change has returned OK, and so has outwaited all older tables. */
  private boolean hasSucceeded;

  /** When each endpoint was first seen to run with the revocation. */
  private final long[] knownAt = new long[Simulation.ENDPOINTS];

  private final long[] lastEventAt = new long[Simulation.ENDPOINTS];

  Guests(Simulation sim) {
    this.sim = sim;
    enableAuth(sim);
    grant();
    write();
    for (int number = 0; number < Simulation.ENDPOINTS; number++) {
      watch(number);
    }
  }

  /** The guest may then read and write the prefix "other/". */
  static void enableAuth(Simulation sim) {
    for (String name : List.of("root", "guest")) {
      sim.ask(AuthGrpc.getUserAddMethod(), AuthUserAddRequest.newBuilder().setName(name).build());
      sim.ask(AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName(name).build());
      sim.ask(
          AuthGrpc.getUserGrantRoleMethod(),
          AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
    }
    sim.ask(AuthGrpc.getRoleGrantPermissionMethod(), permission("other/"));
    sim.ask(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
  }

  static AuthRoleGrantPermissionRequest permission(String prefix) {
    return AuthRoleGrantPermissionRequest.newBuilder()
        .setName("guest")
        .setPerm(
            Permission.newBuilder()
                .setPermType(Permission.Type.READWRITE)
                .setKey(bytes(prefix))
                .setRangeEnd(bytes(prefix.replace('/', '0'))))
        .build();
  }

  static AuthRoleRevokePermissionRequest revocation(String prefix) {
    Permission granted = permission(prefix).getPerm();
    return AuthRoleRevokePermissionRequest.newBuilder()
        .setRole("guest")
        .setKey(granted.getKey())
        .setRangeEnd(granted.getRangeEnd())
        .build();
  }

  private void grant() {
    revokedAt = NEVER;
    change(
        AuthGrpc.getRoleGrantPermissionMethod(),
        permission(PREFIX),
        () -> sim.after(sim.random.nextInt(8_000), this::revoke));
  }

  private void revoke() {
    if (sim.isEnding) {
      return;
    }
    change(
        AuthGrpc.getRoleRevokePermissionMethod(),
        revocation(PREFIX),
        () -> {
          revokedAt = sim.now();
          revokedVersion = sim.usersVersion;
          Arrays.fill(knownAt, NEVER);
          sim.after(sim.random.nextInt(20_000), this::grant);
        });
  }

  /** Waits for each attempt's end, so that no earlier change is applied after a later one. */
  private <Q extends Message, R extends Message> void change(
      MethodDescriptor<Q, R> method, Q request, Runnable then) {
    long before = sim.usersVersion;
    sim.call(method, Simulation.ROOT, request).onEnd =
        status -> {
          hasSucceeded = status.isOk();
          sim.within(100, sim.usersVersion > before ? then : () -> change(method, request, then));
        };
  }

  private void write() {
    for (SimulatedEndpoint endpoint : sim.endpoints) {
      endpoint.execute(
          () -> {
            if (endpoint.leaderStatus().usersVersion() >= revokedVersion) {
              knownAt[endpoint.number] = Math.min(knownAt[endpoint.number], sim.now());
            }
          });
    }
    var _ = sim.call(KVGrpc.getPutMethod(), Simulation.ROOT, Watchers.put(KEY, "" + sim.now()));
    if (sim.oneIn(3)) {
      read();
    }
    sim.after(sim.isEnding ? 3_000 : sim.random.nextInt(800), this::write);
  }

  private void read() {
    long sentAt = sim.now();
    var request =
        RangeRequest.newBuilder().setKey(bytes(KEY)).setSerializable(sim.oneIn(2)).build();
    var call = sim.call(KVGrpc.getRangeMethod(), GUEST, request);
    call.onSend =
        reply -> {
          checkAllowed(call.endpoint, sentAt);
          reply.getKvsList().forEach(version -> checkAllowed(call.endpoint, timeOf(version)));
        };
  }

  private void watch(int number) {
    SimulatedEndpoint endpoint = sim.endpoints.get(number);
    var call = endpoint.call(WatchGrpc.getWatchMethod(), GUEST, Watchers.create(KEY, 0));
    call.onSend =
        reply ->
            reply
                .getEventsList()
                .forEach(
                    event -> {
                      lastEventAt[number] = sim.now();
                      checkAllowed(endpoint, timeOf(event.getKv()));
                    });
    call.onReply =
        reply -> {
          if (reply.getCanceled()) {
            call.cancel();
          }
        };
    call.onEnd = _ -> sim.after(sim.random.nextInt(1_000), () -> watch(number));
  }

  private static long timeOf(KeyValue version) {
    return Long.parseLong(version.getValue().toStringUtf8());
  }

  private void checkAllowed(SimulatedEndpoint endpoint, long time) {
    long limit =
        revokedAt + (hasSucceeded ? 0 : sim.timeouts.freshUsers().toMillis() + SLACK_MILLIS);
    sim.check(
        revokedAt == NEVER || time <= Math.min(limit, knownAt[endpoint.number] + SLACK_MILLIS),
        "revocation",
        "endpoint " + endpoint.number + " serves data of " + time + ", revoked at " + revokedAt);
  }

  @Override
  public void finish() {
    long start = sim.now();
    sim.await(
        "granted-watch-progress", () -> Arrays.stream(lastEventAt).allMatch(at -> at > start));
  }
}
