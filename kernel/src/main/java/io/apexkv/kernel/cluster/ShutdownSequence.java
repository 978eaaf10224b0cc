package io.apexkv.kernel.cluster;

import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.wal.Wal;

/** Shuts a node down gracefully: closes its log first, and then lets the process exit. */
public final class ShutdownSequence {

  private final KernelClock clock;
  private final TraceQueue traces;
  private final Groups groups;
  private final Halt halt;
  private final Wal wal;
  private final RollbackGuard guard;

  private boolean hasBegun;
  private boolean isAnnounced;

  /** Why the node halts; empty for a requested stop. */
  private String reason = "";

  private HaltReason kind = HaltReason.DAMAGE;

  public ShutdownSequence(
      KernelClock clock,
      TraceQueue traces,
      Groups groups,
      Wal wal,
      RollbackGuard guard,
      Halt halt) {
    this.clock = clock;
    this.traces = traces;
    this.groups = groups;
    this.wal = wal;
    this.guard = guard;
    this.halt = halt;
  }

  /** Whether shutdown has begun: the log is closing, and the groups ignore all messages. */
  public boolean hasBegun() {
    return hasBegun;
  }

  /** Begins a requested shutdown, once the node has drained. */
  public void begin() {
    begin(kind, "");
  }

  /** The node must halt. Only the first reason counts. */
  public void begin(HaltReason haltKind, String haltReason) {
    if (!hasBegun) {
      hasBegun = true;
      kind = haltKind;
      reason = haltReason;
      guard.save();
      groups.drain(clock.nowNanos());
    }
  }

  /** Continues the shutdown, after the log was staged. */
  public void flush() {
    if (hasBegun && (wal.awaitsCut() || (!groups.wantsStage() && wal.idle()))) {
      Check.that(
          groups.isDrained() && groups.led().isEmpty(), "no group can append to a closed log");
      wal.notes().close();
    }
    if (wal.notes().isClosed() && !isAnnounced) {
      isAnnounced = true;
      if (reason.isEmpty()) {
        traces.add(Trace.DRAINED, 0, 0, 0);
      } else {
        halt.halt(kind, reason);
      }
    }
  }
}
