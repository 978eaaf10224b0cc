package io.apexkv.tools.etcdsim;

import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * Clients that renew short leases for a while. A lease lives for its TTL from when each
 * acknowledged renewal was sent, and its key goes once the renewals have stopped.
 */
final class Leaseholders implements Workload {

  private final Simulation sim;
  private final List<Lease> leases = new ArrayList<>();

  Leaseholders(Simulation sim) {
    this.sim = sim;
    next();
  }

  private void next() {
    if (!sim.isEnding) {
      long sentAt = sim.now();
      var request = LeaseGrantRequest.newBuilder().setTTL(1 + sim.random.nextInt(4)).build();
      sim.call(LeaseGrpc.getLeaseGrantMethod(), Simulation.ROOT, request).onReply =
          granted -> leases.add(new Lease(granted.getID(), sentAt + granted.getTTL() * 1000));
      sim.after(sim.random.nextInt(2_000), this::next);
    }
  }

  @Override
  public void finish() {
    for (Lease lease : leases) {
      sim.await("lease-expires", () -> sim.audit.get(lease.key) == null);
      Long deletedBy = sim.audit.deletionTime(lease.key);
      sim.check(deletedBy == null || deletedBy >= lease.safeUntil, "lease-lifetime", lease.key);
    }
  }

  private final class Lease {

    private final long id;
    private final String key;
    private long safeUntil;

    Lease(long id, long safeUntil) {
      this.id = id;
      this.safeUntil = safeUntil;
      key = "leased/" + id;
      var put = Watchers.put(key, "").toBuilder().setLease(id).build();
      var _ = sim.call(KVGrpc.getPutMethod(), Simulation.ROOT, put);
      renew(sim.random.nextInt(10));
    }

    private void renew(int times) {
      if (times == 0 || sim.isEnding) {
        return;
      }
      long sentAt = sim.now();
      var request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
      var call = sim.call(LeaseGrpc.getLeaseKeepAliveMethod(), Simulation.ROOT, request);
      call.withDeadline(10_000).onReply =
          reply -> {
            sim.check(reply.getTTL() > 0 || sim.now() >= safeUntil, "lease-lifetime", reply);
            if (reply.getTTL() > 0) {
              safeUntil = Math.max(safeUntil, sentAt + reply.getTTL() * 1000);
            }
            call.cancel();
          };
      sim.after(sim.random.nextInt(1_500), () -> renew(times - 1));
    }
  }
}
