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
  /** Sets the key to the clause's value. */
  PUT(0x11),
  /** Removes the key. */
  DEL(0x12),
  /** Adds the clause's number to the decimal number in the key. An absent key counts as 0. */
  INCR(0x13),
  /** Adds the clause's value at the end of the key's. An absent key counts as empty. */
  APPEND(0x14);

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
    return this == PUT || this == INCR || this == APPEND;
  }

  /** Whether it may change its key. */
  public boolean writes() {
    return stores() || this == DEL;
  }

  /** Whether the value that it leaves or returns begins with the value before it. */
  public boolean keepsValue() {
    return this == GET || this == APPEND;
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
      case ABSENT, VALUE, PRESENT, GET, PUT, DEL, APPEND ->
          number == 0 ? null : "the number of " + name() + " is 0, not " + number;
    };
  }
}
