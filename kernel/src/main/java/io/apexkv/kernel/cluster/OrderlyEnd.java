package io.apexkv.kernel.cluster;

import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.store.wal.Halt;
import io.apexkv.kernel.store.wal.Wal;

/** The orderly end of a node: first its log ends, and then the process may. */
public final class OrderlyEnd {

  private final KernelClock clock;
  private final TraceQueue traces;
  private final Groups groups;
  private final Halt halt;
  private final Wal wal;
  private final RollbackGuard guard;

  private boolean hasBegun;
  private boolean isAnnounced;

  /** Why the node ends; empty if it was told to stop. */
  private String reason = "";

  private HaltReason kind = HaltReason.DAMAGE;

  public OrderlyEnd(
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

  /** Whether the node is about to end: it ends its log, and its groups hear nobody any more. */
  public boolean hasBegun() {
    return hasBegun;
  }

  /** The node was told to stop, and has drained. */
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

  /** Goes on, after the log was staged. */
  public void flush() {
    if (hasBegun && (wal.awaitsCut() || (!groups.wantsStage() && wal.idle()))) {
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
