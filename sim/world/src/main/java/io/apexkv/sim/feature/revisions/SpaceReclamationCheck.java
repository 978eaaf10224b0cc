package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.ChangeBatch;
import io.apexkv.client.history.ChangeFeed;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryName;
import io.apexkv.client.history.HistoryStatus;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.LeaseState;
import io.apexkv.client.history.StepResult;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.sim.feature.ForeignFiles;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.oracle.Convergence;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import java.util.List;
import java.util.function.IntFunction;

/** Checks that deletion and MVCC compaction reclaim all space in a healed cluster, even if full. */
final class SpaceReclamationCheck {
  private static final long FREE_NANOS = 30_000_000_000L;
  private static final long STEP_NANOS = 100_000_000;
  private static final long MAX_FILLED_BYTES = 4 << 20;

  private final RunContext context;
  private final BlockingMvccClient client;

  SpaceReclamationCheck(RunContext context, BlockingMvccClient client) {
    this.context = context;
    this.client = client;
  }

  /** Empties the open keyspaces, and drops those that were being loaded. */
  void emptyAll() {
    long items = 0;
    for (HistoryName name : client.list()) {
      HistoryCalls calls = client.of(name.id());
      if (name.isLoading()) {
        client.<Long>retry("to drop a keyspace", calls::drop);
      } else {
        List<KeyVersion> kept = empty(calls);
        // The changes kept for watches can fill a memory, or a disk that is smaller than the
        // majority's.
        if (Needs.UNEQUAL_DISKS.test(context.plan())
            || context.isSomeDiskFull()
            || context.isMemoryFull()) {
          context.world().mark(Exemption.SECOND_COMPACTION);
          tryPut(calls, new HistoryStep.Put(new byte[1], new byte[1]));
          kept = empty(calls);
        }
        items += maxItems(kept, client.get("a list of leases", calls::leases));
      }
    }
    long maxItems = items;
    context.await(FREE_NANOS, STEP_NANOS, () -> leak(maxItems));
  }

  /**
   * The limit by {@code docs/reference/history-format.md}. Tombstones and leases take two items.
   */
  private static long maxItems(List<KeyVersion> kept, List<LeaseState> leases) {
    return 1
        + 2L * leases.size()
        + kept.stream().mapToLong(each -> each.isDeletion() ? 2 : 3).sum();
  }

  /** Counts leaked items independently of the kernel's accounting, but only in memory. */
  private @Nullable Violation leak(long maxItems) {
    for (int id = 1; id <= context.world().size(); id++) {
      Subject subject = context.world().node(id).subject();
      boolean leads =
          (context.plan().core() & 1 << (id - 1)) != 0
              && subject != null
              && subject.bootId() != 0
              && subject.replica((int) RevisionKeys.GROUP).leads();
      if (subject != null && leads && subject.historyItems() > maxItems) {
        return new Violation(
            Convergence.NAME,
            "empty keyspaces with history need "
                + maxItems
                + " items, but node "
                + id
                + " keeps "
                + subject.historyItems());
      }
    }
    return null;
  }

  /** Deletes all keys and compacts. Returns the compact revision's changes, kept for watches. */
  private List<KeyVersion> empty(HistoryCalls calls) {
    long revision =
        client.run("a deletion", calls, new HistoryStep.Delete(KeyInterval.all())).revision();
    client.<Long>retry("a compaction", callback -> calls.compact(revision, callback));
    List<KeyVersion> kept = changesOf(calls, revision);
    long keptBytes = kept.stream().mapToLong(each -> each.key().length + each.value().length).sum();
    context.await(
        FREE_NANOS,
        STEP_NANOS,
        () -> {
          HistoryStatus status = client.status(calls);
          return status.keys() == 0 && status.bytes() == keptBytes
              ? null
              : new Violation(
                  Convergence.NAME,
                  "all is deleted and compacted but " + keptBytes + " bytes, yet " + status);
        });
    return kept;
  }

  private List<KeyVersion> changesOf(HistoryCalls calls, long revision) {
    ChangeFeed feed = calls.changes(KeyInterval.all(), revision, false);
    ChangeBatch batch;
    do {
      batch = client.<ChangeBatch>retry("a watch", callback -> feed.next(0, callback)).result();
    } while (batch != null && batch.complete() < revision);
    return batch == null ? List.of() : batch.changes().stream().map(KeyChange::version).toList();
  }

  /** Fills a small store with versions, empties it, and checks that it accepts a write again. */
  void fillAndFree() {
    boolean hasSmallDisks = hasSmallDisks();
    Cluster cluster = context.plan().cluster();
    boolean fillsMemory =
        context.isMemoryFull() && cluster.spilling().mode() != MemtableFlushPolicy.Mode.ALWAYS;
    List<HistoryName> names = client.list();
    if (names.isEmpty() || !(hasSmallDisks || fillsMemory)) {
      return;
    }
    HistoryCalls calls = client.of(names.getFirst().id());
    byte[] value = new byte[cluster.limits().maxValueBytes()];
    ForeignFiles foreign = new ForeignFiles(context.world());
    if (hasSmallDisks && ForeignFiles.areIn(context.plan())) {
      HistoryStep last = new HistoryStep.Put(new byte[1], new byte[1]);
      client.run("a value", calls, last);
      fill(calls, new byte[value.length / 4], ForeignFiles::longKey);
      foreign.create();
      // A compaction keeps the changes of its own revision, so the large deletion comes earlier.
      client.run(
          "a deletion",
          calls,
          new HistoryStep.Delete(KeyInterval.prefix(ModelVersion.bytes("filler"))));
    } else {
      fill(calls, value, count -> "filler" + count % 50);
    }
    empty(calls);
    if (hasSmallDisks || cluster.groups() == 1) { // as for ordinary keys
      requireValue(calls, new HistoryStep.Put(new byte[1], value));
    }
    foreign.delete();
  }

  private void requireValue(HistoryCalls calls, HistoryStep put) {
    HistoryFailure failure =
        client.<StepResult>once(callback -> calls.run(put, callback)).failure();
    if (failure != null && !context.lacksSharedMemory(failure.message())) {
      client.run("a value, though all versions are freed", calls, put);
    }
  }

  private boolean hasSmallDisks() {
    return context.world().node(1).disk().hasSize();
  }

  private boolean tryPut(HistoryCalls calls, HistoryStep put) {
    return client.<StepResult>once(callback -> calls.run(put, callback)).result() != null;
  }

  private void fill(HistoryCalls calls, byte[] value, IntFunction<String> keys) {
    for (int count = 0; count < MAX_FILLED_BYTES / value.length; count++) {
      HistoryStep put = new HistoryStep.Put(ModelVersion.bytes(keys.apply(count)), value);
      if (!tryPut(calls, put)) {
        context.world().mark(MvccFeature.FILLED);
        return;
      }
    }
  }
}
