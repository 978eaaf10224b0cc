package io.apexkv.kernel.store.table;

import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps the tables of a group's snapshots for those who fetch them, also beyond these snapshots.
 */
final class TableHolds {

  private static final class Hold {
    final Runs runs;
    long untilNanos;

    /** Whether a peer has fetched any of them lately, and until when that counts. */
    boolean isForPeer;

    long peerUntilNanos;

    /** By peer and table: the highest offset that was asked for. */
    final LongLongMap asked = new LongLongMap(-1);

    Hold(Runs runs) {
      this.runs = runs;
    }
  }

  private final List<Hold> holds = new ArrayList<>();

  /** Somebody fetches the newest snapshot, which names these. */
  void hold(Runs saved, long untilNanos) {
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
  SortedTable find(long sequence) {
    for (Hold hold : holds) {
      SortedTable table = hold.runs.find(sequence);
      if (table != null) {
        return table;
      }
    }
    return null;
  }

  /** A client fetches a table. It may need any other of its snapshot next. */
  void holdForClient(long sequence, long untilNanos) {
    for (Hold hold : holds) {
      hold.untilNanos = hold.runs.find(sequence) == null ? hold.untilNanos : untilNanos;
    }
  }

  /** A peer does. One that never hears the answers would ask for the same pieces for ever. */
  void holdForPeer(int peer, long sequence, long offset, long untilNanos) {
    for (Hold hold : holds) {
      if (offset > hold.asked.get(sequence + peer) && hold.runs.find(sequence) != null) {
        hold.asked.put(sequence + peer, offset);
        hold.isForPeer = true;
        hold.peerUntilNanos = untilNanos;
        hold.untilNanos = untilNanos;
      }
    }
  }

  /** Whether a peer fetches a run. If that were merged, its next fetch would bring it again. */
  boolean isFetched(SortedRun run) {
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

  void forEach(Consumer<Runs> action) {
    holds.forEach(hold -> action.accept(hold.runs));
  }
}
