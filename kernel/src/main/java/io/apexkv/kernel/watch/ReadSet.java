package io.apexkv.kernel.watch;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ReadStep;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The clauses that one cross-partition read has in one group, at that group's leader, and which of
 * their results the coordinator must fetch. Versions cannot tell that: a key may appear and
 * disappear, EXPIRE keeps the version, and expiry needs no write.
 *
 * <p>The set of a cut has a span instead of clauses, and one stale bit for all its keys.
 */
public final class ReadSet {
  /** In place of an expiry time: the key had expired when it was read. */
  private static final long EXPIRED = -1;

  /** They fill their buffer. */
  public final Clauses clauses;

  public final @Nullable ReadSpan span;

  /** How many clauses the next page may cover. It shrinks if they are too large or too slow. */
  public int pageClauses;

  /** The lowest of its keys on which its last step has met an intent. */
  public @Nullable ByteBuffer lockedKey;

  final long id;
  final long group;
  final long[] hashes;

  /** By clause: the one before it with the same hash, or -1. */
  final int[] previous;

  ReadStep.Hold hold = ReadStep.Hold.NONE;
  boolean drains;
  long heldSinceNanos;
  long lastStepNanos;

  private final GroupHistory history;
  private final long epoch;
  private final boolean readsTtl;

  /** By clause: a lower bound on the expiry time of the item that was read. */
  private final long[] expiryMillis;

  /** The clauses that must be read, because they are new, written or expired. */
  private final BitSet stale = new BitSet();

  private final BitSet renewed = new BitSet();

  private int round;

  /** Pages go round robin, so that hot keys do not keep the others from being read. */
  private int nextClause; // stale, or 0

  ReadSet(long id, Clauses clauses, @Nullable ReadSpan span, Engine engine, GroupHistory history) {
    this.span = span;
    this.id = id;
    this.clauses = clauses;
    this.history = history;
    group = history.group();
    epoch = history.jumps();
    pageClauses = clauses.count();
    hashes = new long[clauses.count()];
    previous = new int[clauses.count()];
    expiryMillis = new long[clauses.count()];
    Arrays.fill(expiryMillis, Items.NEVER);
    boolean hasTtlClause = false;
    for (int i = 0; i < hashes.length; i++) {
      hashes[i] = engine.hash(clauses.buffer(), clauses.keyOffset(i), clauses.keyLength(i));
      hasTtlClause |= readsTtl(i);
    }
    readsTtl = hasTtlClause;
  }

  /** Whether the replica's state was replaced, which names no keys. */
  boolean isObsolete() {
    return history.jumps() != epoch;
  }

  /** Begins a step; returns the status of its page, if that covers all stale clauses. */
  public int begin(ReadStep step, long logTimeMillis) {
    if (step.since() == 0 || step.since() != round) {
      stale.set(0, span == null ? hashes.length : 1);
      nextClause = 0;
    }
    round = step.round();
    int status = stale.isEmpty() ? ReadStep.UNCHANGED : ReadStep.COMPLETE;
    for (int i = 0; step.code() != ReadStep.VALIDATE_WRITES && i < hashes.length; i++) {
      if (expiryMillis[i] != EXPIRED && expiryMillis[i] <= logTimeMillis) {
        stale.set(i);
        status = Math.max(status, ReadStep.EXPIRED);
      }
    }
    return status;
  }

  /** The next page's clauses, in order. Call it when their snapshot is taken, before disk reads. */
  public List<Integer> takeStale() {
    List<Integer> taken = new ArrayList<>();
    int clause = stale.nextSetBit(nextClause);
    for (; clause >= 0 && taken.size() < pageClauses; clause = stale.nextSetBit(clause)) {
      taken.add(clause);
      stale.clear(clause);
      renewed.clear(clause);
      expiryMillis[clause] = Items.NEVER;
    }
    nextClause = Math.max(0, clause);
    Check.that(!taken.isEmpty() || stale.isEmpty(), "a page takes a stale clause");
    return taken;
  }

  /** A page reflects all writes to the span so far. */
  public void takeSpan() {
    stale.clear();
  }

  /** Notes a write to a key that may be in the span. */
  void written(ByteBuffer key, int offset, int length) {
    if (stale.isEmpty() && hasInSpan(key, offset, length)) {
      stale.set(0);
    }
  }

  boolean hasInSpan(ByteBuffer key, int offset, int length) {
    return span != null && span.keys().contains(key, offset, length);
  }

  public boolean hasStale() {
    return !stale.isEmpty();
  }

  /** Takes back the clauses that did not fit into a page. */
  public void putBack(List<Integer> left) {
    left.forEach(stale::set);
    nextClause = left.isEmpty() ? nextClause : left.getFirst();
  }

  /** Notes the expiry time of an item that a page has read at a log time. */
  public void saw(int clause, long expiresAtMillis, long logTimeMillis) {
    if (expiresAtMillis > logTimeMillis) {
      expiryMillis[clause] = Math.min(expiryMillis[clause], expiresAtMillis);
    } else if (renewed.get(clause)) {
      stale.set(clause);
    } else {
      expiryMillis[clause] = EXPIRED;
    }
  }

  /** The round of the last step. The page of an earlier one is of no use. */
  public int round() {
    return round;
  }

  /** Removing a key that has expired is no write. */
  void changed(int lastClause, boolean isRemoved) {
    for (int i = lastClause; i >= 0; i = previous[i]) {
      if (!isRemoved || renewed.get(i) || expiryMillis[i] > history.logTimeMillis()) {
        stale.set(i);
      }
    }
  }

  /** No hold can delay the renewal of a lease, so it counts only if it may change a result. */
  void renewed(int lastClause, long newExpiryMillis) {
    for (int i = lastClause; i >= 0; i = previous[i]) {
      if (readsTtl(i) || expiryMillis[i] == EXPIRED) {
        stale.set(i);
      } else {
        renewed.set(i);
        expiryMillis[i] = Math.min(expiryMillis[i], newExpiryMillis);
      }
    }
  }

  /** The earliest expiry time of the keys that were present. */
  public long expiryMillis() {
    long first = Items.NEVER;
    for (long millis : expiryMillis) {
      first = millis == EXPIRED ? first : Math.min(first, millis);
    }
    return first;
  }

  public boolean readsTtl() {
    return readsTtl;
  }

  private boolean readsTtl(int clause) {
    return clauses.kind(clause) == ClauseKind.TTL && clauses.number(clause) != ClauseKind.LENGTH;
  }
}
