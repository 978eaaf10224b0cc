package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.snapshot.SnapshotScheduler;
import java.util.ArrayList;
import java.util.List;

/**
 * Advances the table repairs of all groups, and rewrites one patched table at a time. Rewrites
 * share their writer with compactions, and go first.
 */
final class RepairScheduler {
  private static final long RETRY_NANOS = 100_000_000;

  private final TableWriteJob.Context context;
  private final SnapshotScheduler snapshots;
  private final List<GroupRepair> active = new ArrayList<>();

  private @Nullable TableRewrite rewrite;
  private @Nullable TableWriteJob job;
  private long retryAtNanos = Long.MIN_VALUE;
  private boolean hasWork;

  RepairScheduler(TableWriteJob.Context context, SnapshotScheduler snapshots) {
    this.context = context;
    this.snapshots = snapshots;
  }

  void activate(GroupRepair group) {
    hasWork = true;
    if (!active.contains(group)) {
      active.add(group);
    }
  }

  List<GroupRepair> active() {
    return active;
  }

  void poll(long nowNanos, boolean isWriterFree) {
    hasWork = false;
    if (rewrite != null && job != null) {
      write(nowNanos, rewrite, job);
    }
    for (int i = active.size() - 1; i >= 0; i--) {
      GroupRepair group = active.get(i);
      hasWork |= group.poll();
      TableRepair patched = group.patched();
      if (patched != null && job == null && isWriterFree && nowNanos >= retryAtNanos) {
        beginTable(new TableRewrite(patched));
      } else if (patched != null && !isWriterFree) {
        group.progressed(); // it is next
      }
      if (!group.isActive()) {
        active.remove(i);
      }
    }
  }

  private void beginTable(TableRewrite source) {
    rewrite = source;
    job = new TableWriteJob(context, source, source.outputFileBytes(), 0);
  }

  private void write(long nowNanos, TableRewrite source, TableWriteJob writing) {
    TableWriteJob.Result end = writing.poll(context.knobs().get(Knob.COMPACTION_BYTES));
    if (writing.workBytes() > 0) {
      source.engine().repair().progressed();
    }
    if (end == TableWriteJob.Result.MORE) {
      beginTable(source);
    } else if (end != null) {
      source.close();
      rewrite = null;
      job = null;
      retryAtNanos = end == TableWriteJob.Result.NO_SPACE ? nowNanos + RETRY_NANOS : retryAtNanos;
    }
    if (end == TableWriteJob.Result.LAST) {
      snapshots.wantSmaller(source.versions().group()); // nobody can fetch the last snapshot
    }
  }

  boolean isWriting() {
    return job != null;
  }

  boolean hasMore() {
    return hasWork || (job != null && job.hasMore());
  }

  int chunkBytes() {
    return context.chunkBytes();
  }
}
