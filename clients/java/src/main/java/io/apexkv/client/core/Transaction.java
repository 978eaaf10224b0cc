package io.apexkv.client.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Comparisons, operations for the case that all of them hold, and operations for the other case.
 * The server does all of it in one atomic step. Write the three parts in this order:
 *
 * <pre>{@code
 * new Transaction()
 *     .ifAbsent("seat:{7}:owner")
 *     .put("seat:{7}:owner", "ada")
 *     .increment("seat:{7}:sales", 1)
 *     .otherwise()
 *     .get("seat:{7}:owner");
 * }</pre>
 *
 * <p>Each operation sees what earlier ones did. Unless the cluster allows cross-partition
 * transactions, all keys must be in one group: give them the same part in braces. There are at most
 * 64 comparisons and operations. Arrays are not copied before the transaction is sent, and it can
 * be sent many times. Only one thread at a time may build it.
 */
public final class Transaction {

  private static final byte[] EMPTY = {};

  /**
   * A comparison or an operation, as it goes over the wire.
   *
   * @param section {@link Clauses#IF}, {@link Clauses#THEN} or {@link Clauses#ELSE}
   */
  public record Clause(int section, ClauseKind kind, byte[] key, long number, byte[] value) {}

  private final List<Clause> clauses = new ArrayList<>();
  private int section = Clauses.IF;

  /** Of a transaction that a lock or lease has made. */
  @Nullable Era era;

  boolean isRenewal;
  boolean isHedge;

  /** A transaction without comparisons and operations. */
  public Transaction() {}

  /** Holds if the key is absent. */
  public Transaction ifAbsent(byte[] key) {
    return add(ClauseKind.ABSENT, key, 0, EMPTY);
  }

  /** See {@link #ifAbsent(byte[])}. */
  public Transaction ifAbsent(String key) {
    return ifAbsent(key.getBytes(UTF_8));
  }

  /** Holds if the key is present. */
  public Transaction ifPresent(byte[] key) {
    return add(ClauseKind.PRESENT, key, 0, EMPTY);
  }

  /** See {@link #ifPresent(byte[])}. */
  public Transaction ifPresent(String key) {
    return ifPresent(key.getBytes(UTF_8));
  }

  /** Holds if the key has this value. */
  public Transaction ifValue(byte[] key, byte[] value) {
    return add(ClauseKind.VALUE, key, 0, value);
  }

  /** See {@link #ifValue(byte[], byte[])}. */
  public Transaction ifValue(String key, String value) {
    return ifValue(key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  /** Holds if the key has this version, which is 1 or more. */
  public Transaction ifVersion(byte[] key, long version) {
    return add(ClauseKind.VERSION, key, version, EMPTY);
  }

  /** See {@link #ifVersion(byte[], long)}. */
  public Transaction ifVersion(String key, long version) {
    return ifVersion(key.getBytes(UTF_8), version);
  }

  /** Reads a key. The result has its value and history, if it is found. */
  public Transaction get(byte[] key) {
    return add(ClauseKind.GET, key, 0, EMPTY);
  }

  /** See {@link #get(byte[])}. */
  public Transaction get(String key) {
    return get(key.getBytes(UTF_8));
  }

  /** Sets a key, which then does not expire. The result has its new version. */
  public Transaction put(byte[] key, byte[] value) {
    return add(ClauseKind.PUT, key, 0, value);
  }

  /** See {@link #put(byte[], byte[])}. */
  public Transaction put(String key, String value) {
    return put(key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  /** Removes a key. The result tells whether it was found. */
  public Transaction delete(byte[] key) {
    return add(ClauseKind.DEL, key, 0, EMPTY);
  }

  /** See {@link #delete(byte[])}. */
  public Transaction delete(String key) {
    return delete(key.getBytes(UTF_8));
  }

  /**
   * Adds to the decimal number in a key; an absent key counts as 0. The number of the result is the
   * sum. If the value is no number, or the sum does not fit into a long, the whole transaction
   * fails.
   */
  public Transaction increment(byte[] key, long delta) {
    return add(ClauseKind.INCR, key, delta, EMPTY);
  }

  /** See {@link #increment(byte[], long)}. */
  public Transaction increment(String key, long delta) {
    return increment(key.getBytes(UTF_8), delta);
  }

  /**
   * Adds bytes at the end of a value; an absent key counts as empty. The number of the result is
   * the new length.
   */
  public Transaction append(byte[] key, byte[] value) {
    return add(ClauseKind.APPEND, key, 0, value);
  }

  /** See {@link #append(byte[], byte[])}. */
  public Transaction append(String key, String value) {
    return append(key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  /** Sets a key that expires after 1 ms to 100 years. The result has its new version. */
  public Transaction put(byte[] key, byte[] value, Duration timeToLive) {
    return add(ClauseKind.PUT, key, millis(timeToLive), value);
  }

  /** See {@link #put(byte[], byte[], Duration)}. */
  public Transaction put(String key, String value, Duration timeToLive) {
    return put(key.getBytes(UTF_8), value.getBytes(UTF_8), timeToLive);
  }

  /** Lets a key expire after 1 ms to 100 years from now. The result tells whether it was found. */
  public Transaction expire(byte[] key, Duration timeToLive) {
    return add(ClauseKind.EXPIRE, key, millis(timeToLive), EMPTY);
  }

  /** See {@link #expire(byte[], Duration)}. */
  public Transaction expire(String key, Duration timeToLive) {
    return expire(key.getBytes(UTF_8), timeToLive);
  }

  /** Lets a key never expire. The result tells whether it was found. */
  public Transaction persist(byte[] key) {
    return add(ClauseKind.PERSIST, key, 0, EMPTY);
  }

  /** See {@link #persist(byte[])}. */
  public Transaction persist(String key) {
    return persist(key.getBytes(UTF_8));
  }

  /**
   * Reads how long a key still lives. The number of the result is that time in milliseconds, or -1
   * if the key does not expire.
   */
  public Transaction timeToLive(byte[] key) {
    return add(ClauseKind.TTL, key, 0, EMPTY);
  }

  /** See {@link #timeToLive(byte[])}. */
  public Transaction timeToLive(String key) {
    return timeToLive(key.getBytes(UTF_8));
  }

  /**
   * A guard: the whole transaction fails, unless this token holds the lock when it is applied. The
   * lock must be in the group of the other keys.
   */
  public Transaction whileHolding(String lock, long token) {
    return add(ClauseKind.FENCE, lock.getBytes(UTF_8), token, EMPTY);
  }

  /**
   * A guard: the whole transaction fails, unless the lease lives. There is at most one.
   *
   * @param id that {@link #grant} has told; 0 for any lease that has this name now
   */
  public Transaction inLease(String name, long id) {
    return add(ClauseKind.LEASE, name.getBytes(UTF_8), id, EMPTY);
  }

  /** Sets a key that belongs to the lease of {@link #inLease}, and so ends with it. */
  public Transaction putLeased(byte[] key, byte[] value) {
    return add(ClauseKind.PUT_LEASED, key, 0, value);
  }

  /** See {@link #putLeased(byte[], byte[])}. */
  public Transaction putLeased(String key, String value) {
    return putLeased(key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  /**
   * Begins a lease, whose first key is its name. The version of the result is its id. Like {@link
   * #renew} and {@link #revoke}, it must be the only operation.
   */
  public Transaction grant(String name, Duration timeToLive) {
    return add(ClauseKind.GRANT, name.getBytes(UTF_8), millis(timeToLive), EMPTY);
  }

  /** Lets a lease live for this time from now. The result tells whether it was found. */
  public Transaction renew(String name, Duration timeToLive) {
    return add(ClauseKind.RENEW, name.getBytes(UTF_8), millis(timeToLive), EMPTY);
  }

  /** Removes all keys of a lease. The result tells whether it was found. */
  public Transaction revoke(String name) {
    return add(ClauseKind.REVOKE, name.getBytes(UTF_8), 0, EMPTY);
  }

  /**
   * Joins the queue of a lock with a ticket, and does not wait. So it guards no other operation:
   * see {@link #whileHolding}. The version of the result is the ticket's token. Its number is 0 if
   * the ticket holds the lock. Otherwise it tells after how many milliseconds all earlier tickets
   * expire, unless they are renewed.
   */
  public Transaction takeTicket(String name, Duration timeToLive) {
    return add(ClauseKind.LOCK, name.getBytes(UTF_8), millis(timeToLive), EMPTY);
  }

  /**
   * Lets a ticket live for its whole time again. The result is that of {@link #takeTicket}, if
   * found.
   */
  public Transaction renewTicket(String name, long token) {
    return add(ClauseKind.RENEW_LOCK, name.getBytes(UTF_8), token, EMPTY);
  }

  /** Removes a ticket, whether it holds or waits. The result tells whether it was found. */
  public Transaction dropTicket(String name, long token) {
    return add(ClauseKind.UNLOCK, name.getBytes(UTF_8), token, EMPTY);
  }

  /** A copy that begins with the guard {@link #whileHolding}. */
  public Transaction fenced(String lock, long token) {
    return copyInto(new Transaction().whileHolding(lock, token));
  }

  private Transaction copyInto(Transaction copy) {
    clauses.forEach(copy::add);
    copy.era = era;
    copy.isRenewal = isRenewal;
    copy.isHedge = isHedge;
    return copy;
  }

  /** For locks and leases: lets it fail as FENCED instead of being sent after an era. */
  public Transaction within(Era last) {
    era = last;
    return this;
  }

  /**
   * For locks and leases: marks a transaction that may be applied twice. It is sent without a
   * session, so that it never waits behind this client's other writes.
   */
  public Transaction asRenewal() {
    isRenewal = true;
    return this;
  }

  /** For locks and leases: a copy of a late renewal, which is sent on a new connection. */
  public Transaction hedge() {
    Transaction hedge = copyInto(new Transaction());
    hedge.isHedge = true;
    return hedge;
  }

  /** Rounded up, so that no key expires sooner than it was asked to. */
  private static long millis(Duration timeToLive) {
    if (timeToLive.compareTo(Duration.ZERO) <= 0
        || timeToLive.compareTo(Duration.ofMillis(ClauseKind.MOST_TIME_TO_LIVE_MILLIS)) > 0) {
      throw new IllegalArgumentException(
          "a time to live is 1 ms to 100 years, not " + timeToLive.toSeconds() + " s");
    }
    return timeToLive.plusNanos(999_999).toMillis();
  }

  /** The operations that follow run if a comparison does not hold. */
  public Transaction otherwise() {
    if (section == Clauses.ELSE) {
      throw new IllegalArgumentException("a transaction has one else-part, this is the second");
    }
    section = Clauses.ELSE;
    return this;
  }

  /** Adds a clause of another transaction, to the same section. */
  void add(Clause clause) {
    section = clause.section() == Clauses.ELSE ? Clauses.ELSE : section;
    add(clause.kind(), clause.key(), clause.number(), clause.value());
  }

  private Transaction add(ClauseKind kind, byte[] key, long number, byte[] value) {
    ClientRequest.checkKey(key);
    ClientRequest.checkValue(value, "a value");
    String problem = kind.numberProblem(number);
    if (problem != null) {
      throw new IllegalArgumentException(problem);
    }
    if (kind.compares() && section != Clauses.IF) {
      throw new IllegalArgumentException("comparisons come before all operations, this one after");
    }
    if (clauses.size() == Clauses.MOST) {
      throw new IllegalArgumentException(
          "a transaction has at most 64 comparisons and operations; split it");
    }
    section = kind.compares() ? section : Math.max(section, Clauses.THEN);
    clauses.add(new Clause(section, kind, key, number, value));
    return this;
  }

  /** Its comparisons and operations, in order. */
  public List<Clause> clauses() {
    return List.copyOf(clauses);
  }
}
