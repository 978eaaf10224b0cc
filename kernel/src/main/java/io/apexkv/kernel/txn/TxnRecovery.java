package io.apexkv.kernel.txn;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.state.TxnRecords;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.TxnStep;

/**
 * Finishes transactions whose coordinator has lost its leader or a message. While any group has
 * {@link TxnRecords}, leaders periodically resume their decisions, and ask about their old intents
 * and receipts. Time only triggers the question; it never ends an intent.
 */
public final class TxnRecovery {

  private static final long MAX_PERIOD_NANOS = 200_000_000;

  private final KernelClock clock;
  private final Lifecycle life;
  private final GroupServices groups;
  private final TxnCoordinator coordinator;
  private final int partitions;
  private final long periodNanos;
  private long nextScanNanos = Long.MIN_VALUE;

  public TxnRecovery(
      Config config,
      KernelClock clock,
      Lifecycle life,
      GroupServices groups,
      TxnCoordinator coordinator) {
    this.clock = clock;
    this.life = life;
    this.groups = groups;
    this.coordinator = coordinator;
    partitions = config.groups();
    periodNanos = Math.min(config.timing().electionTimeoutNanos() / 2, MAX_PERIOD_NANOS);
  }

  public void flush() {
    if (clock.nowNanos() < nextDeadlineNanos()) {
      return;
    }
    nextScanNanos = clock.nowNanos() + periodNanos;
    boolean hasRecords = false;
    for (long number = 1; number <= partitions; number++) {
      GroupService group = groups.get(number);
      if (!group.locks().records().isEmpty()) {
        hasRecords = true;
        scan(group);
      }
    }
    groups.workspace().mayHaveTxnRecords = hasRecords;
  }

  private void scan(GroupService group) {
    TxnRecords records = group.locks().records();
    boolean leads = group.raft().leadsUpToDate();
    if (leads) {
      records.forEachDecision((id, decision) -> coordinator.resume(group, id, decision));
    }
    records.forEachPart(
        part -> {
          if (leads && part.ageNanos > 0 && !part.isResolving) {
            resolve(group.number(), part);
          }
          part.ageNanos += periodNanos;
        });
  }

  private void resolve(long group, TxnRecords.Part part) {
    part.isResolving = true;
    long attempt = part.id - part.slice;
    coordinator.calls.send(
        TxnStep.frame(TxnStep.RESOLVE, part.coordinator, part.coordinator, attempt, KeySpan.OPEN),
        reply -> {
          if (reply.code() == ClientAnswer.NOT_FOUND) {
            coordinator.calls.send(
                TxnStep.frame(TxnStep.RELEASE, group, part.coordinator, part.id, KeySpan.OPEN),
                _ -> part.isResolving = false);
          } else {
            part.isResolving = false;
          }
        });
  }

  public long nextDeadlineNanos() {
    return groups.workspace().mayHaveTxnRecords && life.isServing()
        ? Math.max(nextScanNanos, clock.nowNanos())
        : Long.MAX_VALUE;
  }
}
