package io.apexkv.kernel.store.lsm.version;

import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Retains the tables that peers or backups are fetching, even after their snapshot is replaced. */
public final class TransferRetention {

  private static final class Hold {
    final LsmVersion runs;
    long untilNanos;

    /** Whether a peer has fetched any of them lately, and until when that counts. */
    boolean isForPeer;

    long peerUntilNanos;

    /** By peer and table: the highest offset that was asked for. */
    final LongLongMap asked = new LongLongMap(-1);

    Hold(LsmVersion runs) {
      this.runs = runs;
    }
  }

  private final List<Hold> holds = new ArrayList<>();

  /** Retains the version of the newest snapshot. */
  void hold(LsmVersion saved, long untilNanos) {
    if (saved.isEmpty()) {
      return;
    }
    if (holds.isEmpty() || !holds.getLast().runs.equals(saved)) {
      holds.add(new Hold(saved));
    }
    holds.getLast().untilNanos = untilNanos;
    holds.getLast().asked.clear();
  }

  /** Null if no hold has that table. */
  @Nullable
  SsTable find(long sequence) {
    for (Hold hold : holds) {
      SsTable table = hold.runs.find(sequence);
      if (table != null) {
        return table;
      }
    }
    return null;
  }

  /** Extends the retention for a client, which may need any table of its snapshot next. */
  public void holdForClient(long sequence, long untilNanos) {
    for (Hold hold : holds) {
      hold.untilNanos = hold.runs.find(sequence) == null ? hold.untilNanos : untilNanos;
    }
  }

  /**
   * Extends it for a peer, but only on progress: a peer that gets no responses retries for ever.
   */
  public void holdForPeer(int peer, long sequence, long offset, long untilNanos) {
    for (Hold hold : holds) {
      if (offset > hold.asked.get(sequence + peer) && hold.runs.find(sequence) != null) {
        hold.asked.put(sequence + peer, offset);
        hold.isForPeer = true;
        hold.peerUntilNanos = untilNanos;
        hold.untilNanos = untilNanos;
      }
    }
  }

  /** Whether a peer is fetching a run. After a compaction it would have to fetch the data again. */
  public boolean isFetched(SortedRun run) {
    for (Hold hold : holds) {
      if (hold.isForPeer && hold.runs.find(run.tables().getFirst().sequence()) != null) {
        return true;
      }
    }
    return false;
  }

  /** Ends the holds whose time is over; returns whether there were any. */
  boolean expire(long nowNanos) {
    int before = holds.size();
    for (int i = before - 1; i >= 0; i--) {
      Hold hold = holds.get(i);
      hold.isForPeer &= nowNanos < hold.peerUntilNanos;
      if (nowNanos >= hold.untilNanos) {
        holds.remove(i);
      }
    }
    return holds.size() < before;
  }

  /** Ends some holds early; returns whether there were any. */
  boolean releaseIf(Predicate<LsmVersion> condition) {
    return holds.removeIf(hold -> condition.test(hold.runs));
  }

  void forEach(Consumer<LsmVersion> action) {
    holds.forEach(hold -> action.accept(hold.runs));
  }
}
