package io.apexkv.kernel.watch;

import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ReadStep;

/**
 * The keys that one cross-partition read has in one group, at that group's leader, and whether they
 * have changed since the read's first page. Versions cannot tell that: a key may appear and
 * disappear, EXPIRE keeps the version, and expiry needs no write.
 */
public final class ReadSet {
  /** They fill their buffer. */
  public final Clauses clauses;

  /** How many clauses the next page may cover. It shrinks if their values do not fit. */
  public int pageClauses;

  /** The duration of all finished steps that have read from disk. */
  public long diskNanos;

  final long id;
  final long group;
  final long[] hashes;
  ReadStep.Hold hold = ReadStep.Hold.NONE;
  long heldSinceNanos;
  long lastStepNanos;
  boolean isChanged;

  private final GroupHistory history;
  private final long epoch;
  private final boolean readsTtl;
  private int firstRound;
  private long expiryMillis = Items.NEVER;
  private boolean isRenewed;
  private boolean hasExpiredKey;

  ReadSet(long id, Clauses clauses, Engine engine, GroupHistory history) {
    this.id = id;
    this.clauses = clauses;
    this.history = history;
    group = history.group();
    epoch = history.jumps();
    pageClauses = clauses.count();
    hashes = new long[clauses.count()];
    boolean hasTtlClause = false;
    for (int i = 0; i < hashes.length; i++) {
      hashes[i] = engine.hash(clauses.buffer(), clauses.keyOffset(i), clauses.keyLength(i));
      hasTtlClause |= clauses.kind(i) == ClauseKind.TTL && clauses.number(i) != ClauseKind.LENGTH;
    }
    readsTtl = hasTtlClause;
  }

  /** Whether the replica's state was replaced, which names no keys. */
  boolean isObsolete() {
    return history.jumps() != epoch;
  }

  /** Forgets all changes. Call it when the snapshot of a first page is taken, before disk reads. */
  public void restart(int round) {
    firstRound = round;
    isChanged = false;
    isRenewed = false;
    hasExpiredKey = false;
    expiryMillis = Items.NEVER;
  }

  /** Notes the expiry time of an item that a page has read at a log time. */
  public void saw(long expiresAtMillis, long logTimeMillis) {
    if (expiresAtMillis > logTimeMillis) {
      expiryMillis = Math.min(expiryMillis, expiresAtMillis);
    } else {
      hasExpiredKey = true;
    }
  }

  /** No hold can delay the renewal of a lease, so it counts only if it may change a result. */
  void renewed(long newExpiryMillis) {
    isRenewed = true;
    expiryMillis = Math.min(expiryMillis, newExpiryMillis);
  }

  /** Whether the pages since a round still show the state at this log time. */
  public boolean isValid(int since, long logTimeMillis) {
    return since != 0
        && since == firstRound
        && !isChanged
        && !(isRenewed && (readsTtl || hasExpiredKey))
        && logTimeMillis < expiryMillis;
  }

  /** The earliest expiry time of the keys that were present. */
  public long expiryMillis() {
    return expiryMillis;
  }

  public boolean readsTtl() {
    return readsTtl;
  }
}
