package io.apexkv.kernel.watch;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ReadStep;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A node's open {@link ReadSet}s, indexed by key hash, or by group if they have a span. They are
 * volatile: a read whose set is lost collects its keys again. While none is open, a write costs one
 * comparison.
 */
public final class ReadSets {
  private static final long MAX_BYTES = 32 << 20;

  /** The heap for a parsed clause and its index entry, and as much for the set itself. */
  private static final int CLAUSE_BYTES = 192;

  /** Less than the second after which a leader refuses a client library's write. */
  private static final long MAX_HOLD_NANOS = 750_000_000;

  /**
   * A write that holds may delay.
   *
   * @param isPrepare whether it leaves an intent
   * @param hasLocks whether it is a PREPARE whose attempt has other intents
   * @param sliceStart its lowest key, if some of these are in the same partition
   */
  public record Writer(
      long sinceNanos, boolean isPrepare, boolean hasLocks, @Nullable ByteBuffer sliceStart) {}

  /** A set with a key, and the last clause that names it. */
  private record Reader(ReadSet set, int clause) {}

  private final KernelClock clock;
  private final long holdNanos;
  private final long timeoutNanos;
  private final LongMap<ReadSet> byId = new LongMap<>();
  private final LongMap<List<Reader>> byHash = new LongMap<>();
  private final LongMap<List<ReadSet>> spansByGroup = new LongMap<>();
  private final LongLongMap holdsByGroup = new LongLongMap(0);
  private long bytes;
  private long sweepNanos = Long.MIN_VALUE;

  public ReadSets(Timing timing, KernelClock clock) {
    this.clock = clock;
    holdNanos = Math.min(timing.overdueNanos(), MAX_HOLD_NANOS);
    timeoutNanos = timing.leaderWaitNanos();
  }

  /** The longest delay of a PREPARE by a cut, which waits for the running transactions to end. */
  public long drainNanos() {
    return timeoutNanos / 3 * 2;
  }

  /**
   * The longest delay of any other writer. A hold also ends about this long after its last step.
   */
  public long holdNanos() {
    return holdNanos;
  }

  /** The open set with this id, or null. */
  public @Nullable ReadSet find(long id) {
    ReadSet set = byId.get(id);
    if (set != null && set.isObsolete()) {
      close(id);
      return null;
    }
    return set;
  }

  /** Opens a set, which owns the clauses; null if there is no memory for it. */
  public @Nullable ReadSet open(long id, Clauses clauses, Engine engine, GroupHistory history) {
    return add(new ReadSet(id, clauses, null, engine, history));
  }

  /** Opens the set of a cut; null if there is no memory for it. */
  public @Nullable ReadSet open(long id, ReadSpan span, Engine engine, GroupHistory history) {
    return add(new ReadSet(id, new Clauses(0), span, engine, history));
  }

  private @Nullable ReadSet add(ReadSet set) {
    if (bytes + bytesOf(set) > MAX_BYTES) {
      return null;
    }
    bytes += bytesOf(set);
    Check.that(byId.put(set.id, set) == null, "a read set is opened once");
    if (set.span != null) {
      List<ReadSet> spans = hasSpans(set.group) ? spansOf(set.group) : new ArrayList<>();
      spans.add(set);
      spansByGroup.put(set.group, spans);
    }
    for (int i = 0; i < set.hashes.length; i++) {
      long hash = set.hashes[i];
      List<Reader> readers = byHash.get(hash);
      if (readers == null) {
        readers = new ArrayList<>(1);
        byHash.put(hash, readers);
      }
      boolean isRepeated = !readers.isEmpty() && readers.getLast().set.equals(set);
      set.previous[i] = isRepeated ? readers.removeLast().clause : -1;
      readers.add(new Reader(set, i));
    }
    return set;
  }

  private static long bytesOf(ReadSet set) {
    int textBytes = set.span == null ? set.clauses.buffer().capacity() : set.span.bytes();
    return 2L * textBytes + (set.clauses.count() + 1L) * CLAUSE_BYTES;
  }

  /** Keeps a set open, and sets its hold. */
  public void refresh(ReadSet set, ReadStep step) {
    set.lastStepNanos = clock.nowNanos();
    set.drains = step.drains();
    setHold(set, step.hold());
  }

  private void setHold(ReadSet set, ReadStep.Hold hold) {
    boolean holds = hold != ReadStep.Hold.NONE;
    if (holds != (set.hold != ReadStep.Hold.NONE)) {
      set.heldSinceNanos = clock.nowNanos();
      long count = holdsByGroup.remove(set.group) + (holds ? 1 : -1);
      if (count > 0) {
        holdsByGroup.put(set.group, count);
      }
    }
    set.hold = hold;
  }

  /** Closes a set, if it is open. */
  public void close(long id) {
    ReadSet set = byId.remove(id);
    if (set == null) {
      return;
    }
    setHold(set, ReadStep.Hold.NONE);
    bytes -= bytesOf(set);
    if (set.span != null && spansOf(set.group).remove(set) && spansOf(set.group).isEmpty()) {
      spansByGroup.remove(set.group);
    }
    for (long hash : set.hashes) {
      List<Reader> readers = byHash.get(hash);
      if (readers != null && readers.removeIf(each -> each.set.equals(set)) && readers.isEmpty()) {
        byHash.remove(hash);
      }
    }
  }

  void changed(long hash, boolean isRemoved) {
    List<Reader> readers = byHash.isEmpty() ? null : byHash.get(hash);
    for (int i = 0; readers != null && i < readers.size(); i++) {
      readers.get(i).set.changed(readers.get(i).clause, isRemoved);
    }
  }

  void renewed(long hash, long expiryMillis) {
    List<Reader> readers = byHash.isEmpty() ? null : byHash.get(hash);
    for (int i = 0; readers != null && i < readers.size(); i++) {
      readers.get(i).set.renewed(readers.get(i).clause, expiryMillis);
    }
  }

  boolean hasSpans(long group) {
    return !spansByGroup.isEmpty() && spansByGroup.containsKey(group);
  }

  private List<ReadSet> spansOf(long group) {
    return hasSpans(group) ? Objects.requireNonNull(spansByGroup.get(group)) : List.of();
  }

  /** Tells the spans of a write to a visible key. */
  void written(long group, ByteBuffer key, int offset, int length) {
    List<ReadSet> spans = spansOf(group);
    for (int i = 0; i < spans.size(); i++) {
      spans.get(i).written(key, offset, length);
    }
  }

  public boolean hasHolds(long group) {
    return !holdsByGroup.isEmpty() && holdsByGroup.containsKey(group);
  }

  /** Whether a hold on a key delays a writer. */
  public boolean holds(long group, long hash, Writer writer) {
    List<Reader> readers = byHash.get(hash);
    for (int i = 0; readers != null && i < readers.size(); i++) {
      if (delays(readers.get(i).set, group, writer)) {
        return true;
      }
    }
    return false;
  }

  /** Like {@link #holds}, for the spans. The key fills its buffer. */
  public boolean holdsInSpan(long group, ByteBuffer key, Writer writer) {
    for (ReadSet set : spansOf(group)) {
      if (delays(set, group, writer) && set.hasInSpan(key, 0, key.capacity())) {
        return true;
      }
    }
    return false;
  }

  /** Like {@link #holds}, for a writer that may change any key. */
  public boolean holdsAny(long group, Writer writer) {
    for (int i = byId.first(); i >= 0; i = byId.next(i)) {
      if (delays(byId.valueAt(i), group, writer)) {
        return true;
      }
    }
    return false;
  }

  /** A writer passes the holds that began after it, so a stream of readers cannot starve it. */
  private boolean delays(ReadSet set, long group, Writer writer) {
    return set.group == group
        && (writer.hasLocks ? set.hold == ReadStep.Hold.FIRM : set.hold != ReadStep.Hold.NONE)
        && !mayWaitFor(set, writer)
        && set.heldSinceNanos <= writer.sinceNanos
        && clock.nowNanos() - writer.sinceNanos < maxDelayNanos(set, writer);
  }

  private long maxDelayNanos(ReadSet set, Writer writer) {
    if (set.span == null) {
      return holdNanos;
    }
    return writer.isPrepare ? drainNanos() : set.drains ? 0 : holdNanos;
  }

  /** Slices lock in ascending order, so the owner of a key can wait only for slices above it. */
  private static boolean mayWaitFor(ReadSet set, Writer writer) {
    return writer.sliceStart != null
        && set.lockedKey != null
        && KeySpan.compare(set.lockedKey, writer.sliceStart) < 0;
  }

  /** Ends the holds and sets whose coordinators have become silent. */
  public void flush() {
    if (clock.nowNanos() < nextDeadlineNanos()) {
      return;
    }
    sweepNanos = clock.nowNanos() + holdNanos / 4;
    for (int i = byId.first(); i >= 0; i = byId.next(i)) {
      ReadSet set = byId.valueAt(i);
      long idleNanos = clock.nowNanos() - set.lastStepNanos;
      if (idleNanos >= timeoutNanos) {
        close(set.id);
      } else if (idleNanos >= holdNanos) {
        setHold(set, ReadStep.Hold.NONE);
      }
    }
  }

  public long nextDeadlineNanos() {
    return byId.isEmpty() ? Long.MAX_VALUE : Math.max(sweepNanos, clock.nowNanos());
  }

  /** The estimated heap of all sets. */
  public long bytes() {
    return bytes;
  }

  /** Checks the index, the holds and the heap against the sets. */
  public void audit() {
    LongLongMap holds = new LongLongMap(0);
    long otherBytes = bytes;
    long unindexed = 0;
    for (int i = byId.first(); i >= 0; i = byId.next(i)) {
      ReadSet set = byId.valueAt(i);
      otherBytes -= bytesOf(set);
      unindexed += set.span == null ? 0 : 1;
      unindexed += set.hashes.length;
      if (set.hold != ReadStep.Hold.NONE) {
        holds.put(set.group, holds.get(set.group) + 1);
      }
    }
    for (int i = byHash.first(); i >= 0; i = byHash.next(i)) {
      for (Reader reader : byHash.valueAt(i)) {
        for (int clause = reader.clause; clause >= 0; clause = reader.set.previous[clause]) {
          Check.that(reader.set.hashes[clause] == byHash.keyAt(i), "a chain has one key's clauses");
          unindexed--;
        }
      }
    }
    for (int i = spansByGroup.first(); i >= 0; i = spansByGroup.next(i)) {
      unindexed -= spansByGroup.valueAt(i).size();
    }
    Check.that(
        unindexed == 0, "a write finds each clause and span of the open sets once", unindexed);
    Check.that(holds.hasSameEntries(holdsByGroup), "each group's holds add up");
    Check.that(otherBytes == 0, "the heap of the read sets adds up", otherBytes);
  }
}
