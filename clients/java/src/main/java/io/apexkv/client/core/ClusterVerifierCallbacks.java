package io.apexkv.client.core;

import io.apexkv.kernel.wire.ClientCommand;

/** Applies the decisions of a {@link ClusterVerifier} to the client's connections and calls. */
final class ClusterVerifierCallbacks implements ClusterVerifier.Core {

  private final ClientCore core;
  private final Calls calls;
  private final Writes writes;
  private final Coordinators coordinators;

  ClusterVerifierCallbacks(ClientCore core, Calls calls, Writes writes, Coordinators coordinators) {
    this.core = core;
    this.calls = calls;
    this.writes = writes;
    this.coordinators = coordinators;
  }

  @Override
  public void accept(NodeLink link, ClusterDescription description) {
    core.topology.greeted(link, description);
    if (!core.topology.isKnown()) {
      if (core.describing != null) {
        core.drop(core.describing);
      }
      core.described(description, link);
    }
    core.links.open(link, core.nowNanos);
    coordinators.dispatchWaiting(core.nowNanos);
  }

  /** The other cluster has other sessions, locks and leases. */
  @Override
  public void switchCluster(NodeLink seed) {
    String message = "SESSION_EXPIRED: " + seed.address + " is of another cluster now";
    core.topology.forget();
    core.links.beginAnew(seed, message, core.nowNanos);
    writes.forget();
    for (Call call : calls.open()) {
      call.session = null;
      call.group = 0;
      if (call.completion == null) {
        core.drop(call);
      } else if (call.mayBeApplied()) {
        core.giveUp(call, message);
      } else if (call.request.isOutdated()) {
        core.giveUp(call, Era.OVER);
      } else if (call.request.isOperation()) {
        if (call.queue != null) {
          call.queue.remove(call);
        }
        core.unrouted.addLast(call);
      }
    }
  }

  @Override
  public void show(NodeLink link, ClusterDescription description) {
    for (Call call : calls.open()) {
      if (call.request.code() == ClientCommand.DESCRIBE
          && link.address.equals(call.request.address())) {
        calls.end(call, new Outcome.Described(description));
      }
    }
  }

  @Override
  public void refuseAll(String message) {
    for (Call call : calls.open()) {
      if (call.completion != null) {
        core.giveUp(call, message);
      }
    }
  }

  @Override
  public void describeAgain() {
    core.describe();
  }
}
