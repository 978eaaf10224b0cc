package io.apexkv.tools.etcdsim;

import static io.apexkv.tools.etcdsim.Simulation.bytes;

import io.apexkv.etcd.service.EtcdCaller;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Clients that take turns at one lock, by Lock and Campaign. Each sends several calls with one
 * lease, to any endpoints, and cancels them or lets them time out.
 */
final class Contenders implements Workload {

  private static final String NAME = "door";

  private record Win(String key, long revision) {}

  private final Simulation sim;
  private final List<Win> wins = new ArrayList<>();
  private String holder = "";
  private int active = 4;

  Contenders(Simulation sim) {
    this.sim = sim;
    for (int i = 0; i < active; i++) {
      nextTurn();
    }
  }

  static String keyOf(String name, long lease) {
    return name + "/" + Long.toHexString(lease);
  }

  /** Starts a Lock or a Campaign, whose success passes the reply's revision. */
  static SimulatedCall<?, ?> enter(
      Simulation sim, EtcdCaller caller, String name, long lease, LongConsumer won) {
    if (lease % 2 == 0) {
      var request = LockRequest.newBuilder().setName(bytes(name)).setLease(lease).build();
      var call = sim.call(LockGrpc.getLockMethod(), caller, request);
      call.onReply = reply -> won.accept(reply.getHeader().getRevision());
      return call;
    }
    var request =
        CampaignRequest.newBuilder().setName(bytes(name)).setLease(lease).setValue(bytes("v"));
    var call = sim.call(ElectionGrpc.getCampaignMethod(), caller, request.build());
    call.onReply = reply -> won.accept(reply.getHeader().getRevision());
    return call;
  }

  /** A call whose lease is alive may fail as "expired" only if the history could not tell why. */
  static void checkUnharmed(Simulation sim, long startedAt, Status end) {
    sim.check(
        end.getCode() != Status.Code.UNKNOWN || sim.audit.compactedUntil >= startedAt,
        "cleanup-harms-no-call",
        end);
  }

  private void nextTurn() {
    if (sim.isEnding) {
      active--;
    } else {
      sim.grant(lease -> new Turn(lease).call(/* retries= */ true));
    }
  }

  @Override
  public void finish() {
    sim.await("lock-progress", () -> active == 0);
    sim.check(!wins.isEmpty(), "lock-progress", "nobody has won");
    sim.await("audit", () -> wins.stream().allMatch(win -> win.revision <= sim.audit.revision));
    for (Win win : wins) {
      sim.check(
          sim.audit.oldestAt(NAME + "/", win.revision).equals(win.key), "mutual-exclusion", win);
    }
  }

  /** One acquisition, with its own lease: a late Unlock must not release the next one. */
  private final class Turn {

    private final long lease;
    private final String key;
    private boolean hasWon;
    private boolean isReleasing;

    Turn(long lease) {
      this.lease = lease;
      key = keyOf(NAME, lease);
    }

    void call(boolean retries) {
      if (hasWon) {
        return;
      }
      long startedAt = sim.now();
      EtcdCaller caller = sim.oneIn(2) ? Simulation.ROOT : Simulation.ROOT_NEEDING_LEADER;
      SimulatedCall<?, ?> call = enter(sim, caller, NAME, lease, this::won);
      call.onEnd =
          end -> {
            if (!isReleasing) {
              checkUnharmed(sim, startedAt, end);
            }
            if (retries) {
              sim.within(100, () -> call(true));
            }
          };
      if (!sim.isEnding) {
        disturb(call, retries);
      }
    }

    private void disturb(SimulatedCall<?, ?> call, boolean retries) {
      if (retries && sim.oneIn(2)) {
        sim.within(300, () -> call(false));
      }
      if (sim.oneIn(3)) {
        call.withDeadline(sim.upTo(1_000));
      } else if (!retries || sim.oneIn(2)) {
        sim.within(
            1_000,
            () -> {
              call.delayRequests(sim.upTo(500));
              call.cancel();
            });
      }
    }

    private void won(long revision) {
      wins.add(new Win(key, revision));
      if (!hasWon) {
        hasWon = true;
        sim.check(holder.isEmpty(), "mutual-exclusion", key + " wins while " + holder + " holds");
        holder = key;
        sim.within(1_000, this::release);
      }
    }

    private void release() {
      holder = "";
      isReleasing = true;
      sim.retry(
          LockGrpc.getUnlockMethod(),
          UnlockRequest.newBuilder().setKey(bytes(key)).build(),
          _ -> revoke());
    }

    /** As in etcd, a call that was still in flight may have entered again. */
    private void revoke() {
      var request = LeaseRevokeRequest.newBuilder().setID(lease).build();
      sim.call(LeaseGrpc.getLeaseRevokeMethod(), Simulation.ROOT, request)
              .withDeadline(3_000)
              .onEnd =
          end -> {
            boolean isGone = end.isOk() || end.getCode() == Status.Code.NOT_FOUND;
            sim.within(100, isGone ? Contenders.this::nextTurn : this::revoke);
          };
    }
  }
}
