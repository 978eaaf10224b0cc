package io.apexkv.kernel;

import io.apexkv.kernel.store.wal.Wal;

/** The orderly end of a node: first its log ends, and then the process may. */
final class OrderlyEnd {

  private final Kernel kernel;
  private final Wal wal;
  private final RollbackGuard guard;

  private boolean hasBegun;
  private boolean isAnnounced;

  /** Why the node ends; empty if it was told to stop. */
  private String reason = "";

  private HaltReason kind = HaltReason.DAMAGE;

  OrderlyEnd(Kernel kernel, Wal wal, RollbackGuard guard) {
    this.kernel = kernel;
    this.wal = wal;
    this.guard = guard;
  }

  /** Whether the node is about to end: it ends its log, and its groups hear nobody any more. */
  boolean hasBegun() {
    return hasBegun;
  }

  /** The node was told to stop, and has drained. */
  void begin() {
    begin(kind, "");
  }

  /** The node must halt. Only the first reason counts. */
  void begin(HaltReason haltKind, String haltReason) {
    if (!hasBegun) {
      hasBegun = true;
      kind = haltKind;
      reason = haltReason;
      guard.save();
      kernel.groups().drain(kernel.nowNanos());
    }
  }

  /** Goes on, after the log was staged. */
  void flush() {
    if (hasBegun && !kernel.groups().wantsStage() && wal.idle()) {
      wal.notes().close();
    }
    if (wal.notes().isClosed() && !isAnnounced) {
      isAnnounced = true;
      if (reason.isEmpty()) {
        kernel.traces().add(Trace.DRAINED, 0, 0, 0);
      } else {
        kernel.halt(kind, reason);
      }
    }
  }
}
