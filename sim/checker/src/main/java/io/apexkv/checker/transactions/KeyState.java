package io.apexkv.checker.transactions;

import java.util.List;

/**
 * A key that is present.
 *
 * @param version 0 until a client has seen it
 * @param created 0 until a client has seen it
 * @param floor a version that it cannot have, nor any lower one: the key had it before
 * @param lease that it belongs to: its id, or a negative number if no client was told that; 0 if
 *     none
 * @param tickets if it is a lock, the holder's first; else none
 */
record KeyState(
    String value,
    long version,
    long created,
    long floor,
    Lifetime lifetime,
    long lease,
    List<Ticket> tickets) {

  /**
   * A place in the queue of a lock.
   *
   * @param token 0 if no client was told
   */
  record Ticket(long token, Lifetime lifetime) {}

  /** A lock. Its value and its versions are the server's own business. */
  static KeyState lock(List<Ticket> tickets) {
    return new KeyState("", 0, 0, 0, Lifetime.FOREVER, 0, List.copyOf(tickets));
  }

  boolean isLock() {
    return !tickets.isEmpty();
  }

  /** Whether the GRANT of its lease has set its value. */
  boolean namesLease() {
    return lease < 0 || (lease > 0 && lease == version);
  }

  KeyState withHistory(long newVersion, long newCreated) {
    return new KeyState(value, newVersion, newCreated, 0, lifetime, lease, tickets);
  }

  KeyState with(Lifetime newLifetime, long newLease) {
    return new KeyState(value, version, created, floor, newLifetime, newLease, tickets);
  }

  /** Whether nobody has seen its version, and it can be this one. */
  boolean mayHaveVersion(long guess) {
    return version == 0 && guess > floor;
  }
}
