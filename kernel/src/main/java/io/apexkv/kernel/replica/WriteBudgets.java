package io.apexkv.kernel.replica;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.raft.LaggingPeers;
import io.apexkv.kernel.store.snapshot.Snapshots;

/** The node-wide limits that every {@link ProposalGate} shares: log size and bytes in flight. */
public final class WriteBudgets {

  private final Limits limits;
  private final MemoryPools pools;
  private final TraceQueue traces;
  private final LogView log;
  private final Snapshots snapshots;
  private final LogThrottle pace;

  /** Bytes of values that leaders on this node have accepted but not applied. */
  private long acceptedBytes;

  /** Whether the log was full at the last attempt to write a value. */
  private boolean wasLogFull;

  public WriteBudgets(
      Limits limits,
      MemoryPools pools,
      TraceQueue traces,
      LogView log,
      Snapshots snapshots,
      LaggingPeers lags) {
    this.limits = limits;
    this.pools = pools;
    this.traces = traces;
    this.log = log;
    this.snapshots = snapshots;
    pace = new LogThrottle(log, snapshots, lags);
  }

  public LogThrottle pace() {
    return pace;
  }

  /**
   * Whether the log's budget is used up, and its {@link LogView#graceBytes} too, so that no client
   * may add to it. Entries without a value have a segment more. The map has no budget, because a
   * change of it may be the only way to free the log.
   */
  boolean isLogFull(long group, boolean hasValue) {
    long usedBytes = log.usedBytes();
    long budgetBytes = log.fullBytes(hasValue);
    boolean full = usedBytes >= budgetBytes && group != ClusterMap.GROUP;
    if (hasValue && full != wasLogFull) {
      wasLogFull = full;
      if (full) {
        traces.add(Trace.LOG_FULL, group, usedBytes, log.budgetBytes());
      }
    }
    return full && usedBytes - budgetBytes >= log.graceBytes();
  }

  /** The error for a client if the log {@link #isLogFull}. */
  String explainFullLog() {
    boolean isOfDisk = log.fullBytes(true) < limits.logBudgetBytes();
    return (staysFull() ? "LOG_FULL" : "BUSY")
        + (isOfDisk
            ? ": the log has taken its part of the disk"
            : ": the log reached its budget of " + limits.logBudgetBytes() + " bytes")
        + "; writes go on after the next snapshots. If this lasts, "
        + (isOfDisk ? "make room on the disk" : "raise --log-budget");
  }

  /** See {@link LogView#awaitsFile}. */
  boolean awaitsFile() {
    return log.awaitsFile();
  }

  /** Whether a full log stays full, because the disk has no space for a snapshot. */
  boolean staysFull() {
    return snapshots.waitsForRoom();
  }

  /** Whether leaders here may accept this many more value bytes; see {@link MemoryPools}. */
  boolean mayAccept(int bytes) {
    return acceptedBytes + bytes <= pools.acceptedBytes();
  }

  /**
   * Like {@link #mayAccept}, for a request that may also extend a stored value. Accepted bytes must
   * also fit on disk, so that the data exceeds it by at most one value.
   */
  boolean mayAcceptAny(int requestBytes) {
    long growthBytes = Math.min(limits.maxValueBytes(), pools.acceptedBytes() / 2);
    return acceptedBytes == 0
        || (acceptedBytes + requestBytes + growthBytes <= pools.acceptedBytes()
            && (acceptedBytes + requestBytes <= log.valueHeadroomBytes() || log.isFull()));
  }

  boolean mayOverdraw(int bytes) {
    return acceptedBytes + bytes <= log.overdraftBytes();
  }

  /** Counts accepted value bytes; negative when they are applied or discarded. */
  void accepted(int bytes) {
    acceptedBytes += bytes;
  }

  void audit(long pendingBytes) {
    Check.that(
        acceptedBytes == pendingBytes, "accepted bytes are those of pending writes", acceptedBytes);
  }
}
