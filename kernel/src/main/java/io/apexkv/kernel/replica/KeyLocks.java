package io.apexkv.kernel.replica;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.state.KeySet;
import io.apexkv.kernel.state.LockTable;
import io.apexkv.kernel.state.TxnRecords;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.watch.ReadSets;
import io.apexkv.kernel.wire.ErrorCause;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;

/**
 * The keys that cross-partition transactions lock, as a leader sees them: those of applied intents,
 * and those of the PREPARE entries that it has appended. Requests wait for both, so that they do
 * not fail when they are applied.
 */
public final class KeyLocks {

  private record Appended(long index, long term, List<ByteBuffer> keys) {}

  private final Applier applier;
  private final TxnRecords records;
  private final ReadSets readSets;
  private final long timeoutNanos;
  private final ArrayDeque<Appended> appended = new ArrayDeque<>();
  private final LockTable<Appended> unapplied = new LockTable<>();

  KeyLocks(Applier applier, ReadSets readSets, long timeoutNanos) {
    this.readSets = readSets;
    this.applier = applier;
    this.timeoutNanos = timeoutNanos;
    records = Objects.requireNonNull(applier.machine().txnRecords());
  }

  public TxnRecords records() {
    return records;
  }

  /** The last entry of the log is a PREPARE of these keys. */
  public void appended(KeySet keys) {
    prune();
    GroupView view = applier.raft().view();
    appended.addLast(new Appended(view.lastIndex(), view.term(), keys.keys()));
    unapplied.lock(keys.keys(), appended.getLast());
  }

  /** The keys that the next entry to be applied locks, if this leader appended it. */
  List<ByteBuffer> keysOfNextEntry() {
    prune();
    Appended first = appended.peekFirst();
    return first != null && first.index == applier.applied() + 1 ? first.keys : List.of();
  }

  public boolean isEmpty() {
    prune();
    return appended.isEmpty() && !records.hasIntents();
  }

  public boolean isLocked(KeySet keys) {
    prune();
    return unapplied.ownerOf(keys) != null || records.intentOn(keys) != null;
  }

  /** Whether a request for these keys may wait for the lock of a key below a bound. */
  public boolean isLockedBelow(KeySet keys, ByteBuffer bound) {
    return keys.revoked() != 0 // any key may be in the lease
        || isBelow(records.lowestLocked(keys), bound)
        || isBelow(unapplied.lowestOf(keys), bound);
  }

  private static boolean isBelow(@Nullable ByteBuffer key, ByteBuffer bound) {
    return key != null && KeySpan.compare(key, bound) < 0;
  }

  /** Whether a cross-partition read holds any key of the group. */
  public boolean hasHolds() {
    return readSets.hasHolds(applier.raft().view().group());
  }

  /** See {@link ReadSets#holds}. */
  public boolean isHeld(KeySet keys, ReadSets.Writer writer) {
    long group = applier.raft().view().group();
    for (ByteBuffer key : keys.keys()) {
      long hash = applier.machine().engine().hash(key, 0, key.capacity());
      if (readSets.holds(group, hash, writer) || readSets.holdsInSpan(group, key, writer)) {
        return true;
      }
    }
    return keys.span() != null && readSets.holdsAny(group, writer);
  }

  /** Whether an intent is so old that requests fail instead of waiting for it. */
  public boolean isBlocked(TxnRecords.Part intent) {
    return intent.ageNanos >= timeoutNanos;
  }

  /** The error for a request that meets a blocked intent, or null. */
  public @Nullable String errorIfBlocked(KeySet keys) {
    TxnRecords.Part intent = records.intentOn(keys);
    return intent != null && isBlocked(intent)
        ? ErrorCause.KEY_BLOCKED.message(Long.toString(intent.coordinator))
        : null;
  }

  private void prune() {
    while (!appended.isEmpty()
        && (appended.getFirst().index <= applier.applied()
            || appended.getFirst().term != applier.raft().view().term())) {
      unapplied.unlock(appended.removeFirst().keys);
    }
  }

  void audit() {
    Check.that(
        !appended.isEmpty() || unapplied.size() == 0,
        "only an appended PREPARE locks a key in advance");
  }
}
