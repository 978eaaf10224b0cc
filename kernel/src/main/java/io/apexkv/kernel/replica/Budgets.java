package io.apexkv.kernel.replica;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.raft.LaggingPeers;
import io.apexkv.kernel.store.snapshot.Snapshots;

/**
 * What the {@linkplain Gate gates} of all groups share: the log's budget and the bytes under way.
 */
public final class Budgets {

  private final Limits limits;
  private final MemoryPools pools;
  private final TraceQueue traces;
  private final LogView log;
  private final Snapshots snapshots;
  private final LogPace pace;

  /** Of the values that leaders here have accepted and not applied. */
  private long acceptedBytes;

  /** Whether the log had no room for a value when one was last to be written. */
  private boolean wasLogFull;

  public Budgets(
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
    pace = new LogPace(log, snapshots, lags);
  }

  public LogPace pace() {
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

  /** What a client is told if the log {@link #isLogFull}. */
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

  /** Whether a full log stays full, because the disk has no room for a snapshot. */
  boolean staysFull() {
    return snapshots.waitsForRoom();
  }

  /** Whether leaders here may accept values of so many bytes; {@link MemoryPools} says why. */
  boolean mayAccept(int bytes) {
    return acceptedBytes + bytes <= pools.acceptedBytes();
  }

  /**
   * The same for a request of so many bytes, which may also make a stored value longer. They must
   * also fit the disk, so that the data outgrows it by one value at most.
   */
  boolean mayAcceptAny(int requestBytes) {
    long growthBytes = Math.min(limits.maxValueBytes(), pools.acceptedBytes() / 2);
    return acceptedBytes == 0
        || (acceptedBytes + requestBytes + growthBytes <= pools.acceptedBytes()
            && (acceptedBytes + requestBytes <= log.valueRoomBytes() || log.isFull()));
  }

  /** Counts bytes of values in that leaders accepted; negative when they are applied or void. */
  void accepted(int bytes) {
    acceptedBytes += bytes;
  }
}
