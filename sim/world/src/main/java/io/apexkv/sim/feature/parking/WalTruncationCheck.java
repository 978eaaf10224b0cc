package io.apexkv.sim.feature.parking;

import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.util.List;

/**
 * Checks that a WAL that reaches its budget soon shrinks, even if some groups are stalled, so that
 * groups with a quorum keep writing. Only faults of the node's own disk or process exempt it.
 */
final class WalTruncationCheck implements WorldObserver {
  static final String NAME = "log-moves";

  private static final long MAX_NANOS = 1_500_000_000L;

  /** After a restart, the replay waits up to 20 election timeouts for a group, and saves none. */
  private static final int REPLAY_TIMEOUTS = 25;

  private static final List<FaultKind> EXEMPTING_FAULTS =
      List.of(
          FaultKind.SLOW_DISK,
          FaultKind.DISK_FULL,
          FaultKind.DISK_ERROR,
          FaultKind.DAMAGE,
          FaultKind.PAUSE);

  private final World world;

  /** By node: the latest time at which its WAL was below budget, or shrank. */
  private final long[] movedNanos;

  /** By node: the end of its last exempting fault or replay. */
  private final long[] exemptUntilNanos;

  private final long[] logBytes;

  WalTruncationCheck(World world) {
    this.world = world;
    movedNanos = new long[world.size() + 1];
    exemptUntilNanos = new long[world.size() + 1];
    logBytes = new long[world.size() + 1];
  }

  @Override
  public void booted(SimNode node) {
    long timeoutNanos = world.plan().cluster().timing().electionTimeoutNanos();
    exempt(node.id(), world.nowNanos() + (node.lives() > 1 ? REPLAY_TIMEOUTS * timeoutNanos : 0));
  }

  @Override
  public void struck(Fault fault, int nodes) {
    // Damage stays until it is repaired, and may need a peer that is away.
    long untilNanos =
        fault.kind() == FaultKind.DAMAGE ? world.plan().safetyNanos() : fault.untilNanos();
    for (int node = 1; node <= world.size(); node++) {
      if (EXEMPTING_FAULTS.contains(fault.kind()) && (nodes & 1 << (node - 1)) != 0) {
        exempt(node, untilNanos + MAX_NANOS);
      }
    }
  }

  private void exempt(int node, long untilNanos) {
    exemptUntilNanos[node] = Math.max(exemptUntilNanos[node], untilNanos);
  }

  @Override
  public void flushed(SimNode node) {
    Subject subject = node.subject();
    if (subject == null) {
      return;
    }
    int id = node.id();
    long bytes = subject.logBytes();
    if (bytes < world.plan().cluster().limits().logBudgetBytes()
        || bytes < logBytes[id]
        || logBytes[id] < world.plan().cluster().limits().logBudgetBytes()) {
      movedNanos[id] = world.nowNanos();
    }
    logBytes[id] = bytes;
    if (world.nowNanos() - movedNanos[id] > MAX_NANOS
        && !world.exempts(
            Exemption.STALLED_LOG, world.nowNanos() - exemptUntilNanos[id] <= MAX_NANOS)) {
      throw new Violation(
          NAME,
          "the log of node "
              + id
              + " has "
              + bytes
              + " bytes, which is its budget or more, and has not shrunk for 1.5 s");
    }
  }
}
