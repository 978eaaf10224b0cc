package io.apexkv.checker.transactions;

/**
 * A key that is present.
 *
 * @param version 0 until a client has seen it
 * @param created 0 until a client has seen it
 * @param floor a version that it cannot have, nor any lower one: the key had it before
 */
record KeyState(String value, long version, long created, long floor, Lifetime lifetime) {

  KeyState withHistory(long newVersion, long newCreated) {
    return new KeyState(value, newVersion, newCreated, 0, lifetime);
  }

  KeyState with(Lifetime newLifetime) {
    return new KeyState(value, version, created, floor, newLifetime);
  }

  /** Whether nobody has seen its version, and it can be this one. */
  boolean mayHaveVersion(long guess) {
    return version == 0 && guess > floor;
  }
}
