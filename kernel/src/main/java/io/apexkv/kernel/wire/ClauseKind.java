package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Nullable;

/** What a clause of a transaction does with its key. */
public enum ClauseKind {
  /** Holds if the key is absent. */
  ABSENT(0x00),
  /** Holds if the key has the clause's value. */
  VALUE(0x01),
  /** Holds if the key's version is the clause's number. */
  VERSION(0x02),
  /** Holds if the key is present. */
  PRESENT(0x03),
  /** Reads the key. */
  GET(0x10),
  /** Sets the key to the clause's value. Its number is a time to live in ms, or 0 for none. */
  PUT(0x11),
  /** Removes the key. */
  DEL(0x12),
  /** Adds the clause's number to the decimal number in the key. An absent key counts as 0. */
  INCR(0x13),
  /** Adds the clause's value at the end of the key's. An absent key counts as empty. */
  APPEND(0x14),
  /** Gives a key that is present the clause's number as its time to live, in ms. */
  EXPIRE(0x15),
  /** Removes the key's time to live. */
  PERSIST(0x16),
  /** Reads how long the key still lives. */
  TTL(0x17);

  /** The longest time to live: a hundred years. */
  public static final long MOST_TIME_TO_LIVE_MILLIS = 36_525L * 86_400_000;

  private static final ClauseKind[] ALL = values();

  private final int code;

  ClauseKind(int code) {
    this.code = code;
  }

  /** The kind with this code; null if there is none. */
  public static @Nullable ClauseKind of(int code) {
    for (ClauseKind kind : ALL) {
      if (kind.code == code) {
        return kind;
      }
    }
    return null;
  }

  /** Its code on the wire. */
  public int code() {
    return code;
  }

  /** Whether it is a comparison; else it is an operation. */
  public boolean compares() {
    return code < GET.code;
  }

  /** Whether it may need memory for its key. */
  public boolean stores() {
    return this == PUT || this == INCR || this == APPEND || this == EXPIRE || this == PERSIST;
  }

  /** Whether it may change its key. */
  public boolean writes() {
    return stores() || this == DEL;
  }

  /** Whether the value that it leaves or returns begins with the value before it. */
  public boolean keepsValue() {
    return !compares() && this != PUT && this != DEL && this != INCR;
  }

  /** Whether its clause may have a value. */
  public boolean hasValue() {
    return this == VALUE || this == PUT || this == APPEND;
  }

  /** What is wrong with this number in its clause; null if nothing is. */
  public @Nullable String numberProblem(long number) {
    return switch (this) {
      case INCR -> null;
      case VERSION -> number > 0 ? null : "a version is 1 or more, not " + number;
      case PUT -> number == 0 ? null : EXPIRE.numberProblem(number);
      case EXPIRE ->
          number > 0 && number <= MOST_TIME_TO_LIVE_MILLIS
              ? null
              : "a time to live is 1 ms to 100 years, not " + number + " ms";
      case ABSENT, VALUE, PRESENT, GET, DEL, APPEND, PERSIST, TTL ->
          number == 0 ? null : "the number of " + name() + " is 0, not " + number;
    };
  }
}
