package io.apexkv.sim.feature.parking;

import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.util.List;

/**
 * At level 2, a log that has reached its budget soon shrinks, whatever its groups lack. So the
 * groups that have a majority keep writing. Only trouble of the node's own disk or process is an
 * excuse.
 */
final class LogMoves implements WorldObserver {
  static final String NAME = "log-moves";

  private static final long MOST_NANOS = 1_500_000_000L;

  /** After a restart, the replay waits up to 20 election timeouts for a group, and saves none. */
  private static final int REPLAY_TIMEOUTS = 25;

  private static final List<FaultKind> EXCUSES =
      List.of(
          FaultKind.SLOW_DISK,
          FaultKind.DISK_FULL,
          FaultKind.DISK_ERROR,
          FaultKind.DAMAGE,
          FaultKind.PAUSE);

  private final World world;

  /** By node: the last moment at which its log had room, shrank, or has an excuse. */
  private final long[] fineUntilNanos;

  private final long[] logBytes;

  LogMoves(World world) {
    this.world = world;
    fineUntilNanos = new long[world.size() + 1];
    logBytes = new long[world.size() + 1];
  }

  @Override
  public void booted(SimNode node) {
    long timeoutNanos = world.plan().cluster().timing().electionTimeoutNanos();
    excuse(node.id(), world.nowNanos() + (node.lives() > 1 ? REPLAY_TIMEOUTS * timeoutNanos : 0));
  }

  @Override
  public void struck(Fault fault, int nodes) {
    // Damage stays until it is repaired, and may need a peer that is away.
    long untilNanos =
        fault.kind() == FaultKind.DAMAGE ? world.plan().safetyNanos() : fault.untilNanos();
    for (int node = 1; node <= world.size(); node++) {
      if (EXCUSES.contains(fault.kind()) && (nodes & 1 << (node - 1)) != 0) {
        excuse(node, untilNanos + MOST_NANOS);
      }
    }
  }

  private void excuse(int node, long untilNanos) {
    fineUntilNanos[node] = Math.max(fineUntilNanos[node], untilNanos);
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
        || logBytes[id] < world.plan().cluster().limits().logBudgetBytes()
        || subject.map().level() < ClusterLevel.TWO) {
      excuse(id, world.nowNanos());
    }
    logBytes[id] = bytes;
    if (world.nowNanos() - fineUntilNanos[id] > MOST_NANOS) {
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
