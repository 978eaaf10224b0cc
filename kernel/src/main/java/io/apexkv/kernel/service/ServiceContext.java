package io.apexkv.kernel.service;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.watch.GroupHistory;
import io.apexkv.kernel.wire.Placement;
import java.util.Objects;
import java.util.function.LongConsumer;

/** What all groups' services on a node share. */
final class ServiceContext {

  final Config config;
  final Placement placement;

  final Answers answers;
  final Admission admission;
  final PendingReads reads = new PendingReads();
  final Metrics metrics = new Metrics();
  final Draft draft = new Draft();
  final LongTransaction.Turn longTurn = new LongTransaction.Turn();
  final TransactionEntry transactionEntry;
  final Scans scans;
  final TraceQueue traces;
  final Service.LogView log;
  final Snapshots snapshots;
  final LogPace pace;

  /** By the place of a group: when its leader looks for due keys. */
  final TimerQueue expiryTimers = new TimerQueue();

  /** By group. */
  final LongMap<GroupHistory> histories = new LongMap<>();

  /** Hears the group of each page of a scan, before it is made. */
  LongConsumer onScan = group -> {};

  /** Times of the input being handled. */
  long nowNanos;

  long wallMillis;

  /** When the node booted; only differences from it mean something. */
  long bootedNanos;

  NodeState state = NodeState.RECOVERING;

  /** Boots of this data directory, this one included; 0 while recovering. */
  long bootCounter;

  /** Requests that came so far. */
  long arrivals;

  /** Whether the log had no room for a value when one was last to be written. */
  private boolean isLogFull;

  ServiceContext(
      Config config,
      Answers answers,
      Admission admission,
      TraceQueue traces,
      Service.LogView log,
      Snapshots snapshots) {
    this.config = config;
    placement = config.placement();
    transactionEntry = new TransactionEntry(config.limits());
    scans = new Scans(answers, reads, config.limits());
    this.answers = answers;
    this.admission = admission;
    this.traces = traces;
    this.log = log;
    this.snapshots = snapshots;
    pace = new LogPace(log, snapshots, config.limits().logBudgetBytes());
  }

  /** The history of a group that exists. */
  GroupHistory history(long group) {
    return Objects.requireNonNull(histories.get(group));
  }

  /** The error for a request that comes while the node is recovering. */
  String recovering() {
    return bootCounter == 0
        ? "RECOVERING: this node still reads its log"
        : "RECOVERING: this node has joined the cluster, and waits for its map";
  }

  /**
   * Whether the log's budget is used up, and no snapshot {@linkplain Snapshots#willFreeLog will
   * free it}, so that no client may add to it. For entries without a value there is a segment more:
   * with fewer keys, snapshots are smaller. The map has no bound, because a change of it may be the
   * only way to free the log.
   */
  boolean logFull(long group, boolean hasValue) {
    long usedBytes = log.usedBytes();
    long budgetBytes =
        config.limits().logBudgetBytes() + (hasValue ? 0 : config.limits().walSegmentBytes());
    boolean full = usedBytes >= budgetBytes && group != ClusterMap.GROUP;
    if (hasValue && full != isLogFull) {
      isLogFull = full;
      if (full) {
        traces.add(Trace.LOG_FULL, group, usedBytes, budgetBytes);
      }
    }
    return full && !snapshots.willFreeLog(nowNanos);
  }
}
