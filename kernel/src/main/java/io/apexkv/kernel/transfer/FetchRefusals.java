package io.apexkv.kernel.transfer;

import io.apexkv.kernel.base.Nullable;
import java.util.TreeMap;

/**
 * The snapshots that did not fit on the disk. It backs off from a snapshot whose tables do not fit:
 * each attempt downloads the snapshot itself, and the leader repeats its offer at once.
 */
final class FetchRefusals {
  private static final long MAX_PAUSE_NANOS = 30_000_000_000L;

  /** Names a snapshot. */
  record Snapshot(long group, long index, long term) {}

  private record Failure(long index, long firstNanos, long retryAtNanos) {}

  private final TreeMap<Long, Failure> byGroup = new TreeMap<>();

  /** The last snapshot that did not fit; null if none matters. */
  private @Nullable Snapshot last;

  /** Whether that snapshot's own file did fit, and a table did not. */
  private boolean wasTable;

  void refuseFile(Snapshot snapshot) {
    last = snapshot;
    wasTable = false;
  }

  /**
   * The pause is a quarter of the time since this snapshot's first failure. It is at most half a
   * minute, or as long as the attempt if that took longer.
   */
  void refuseTable(long nowNanos, long attemptNanos, Snapshot snapshot) {
    last = snapshot;
    wasTable = true;
    Failure before = failureOf(snapshot.group, snapshot.index);
    long firstNanos = before == null ? nowNanos : before.firstNanos;
    long pauseNanos =
        Math.min((nowNanos - firstNanos) / 4, Math.max(MAX_PAUSE_NANOS, attemptNanos));
    byGroup.put(snapshot.group, new Failure(snapshot.index, firstNanos, nowNanos + pauseNanos));
  }

  /** A snapshot's own file fits now, and its download may take long. */
  void fileFits(long group) {
    if (!wasTable) {
      tablesFit(group);
    }
  }

  void tablesFit(long group) {
    if (last != null && last.group == group) {
      last = null;
    }
  }

  /** Whether a replica still needs the last snapshot that did not fit. */
  boolean isNeededBy(TransferOwner owner) {
    if (last != null && !owner.lacks(last.group, last.index, last.term)) {
      last = null;
    }
    return last != null;
  }

  /** Another snapshot need not wait, because deletions may have made it smaller. */
  boolean allows(long nowNanos, long group, long index) {
    Failure failure = failureOf(group, index);
    return failure == null || nowNanos >= failure.retryAtNanos;
  }

  private @Nullable Failure failureOf(long group, long index) {
    Failure failure = byGroup.get(group);
    return failure != null && failure.index == index ? failure : null;
  }
}
