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
  /** A guard: the key is a lock, and the clause's number is the token of its holder. */
  FENCE(0x04),
  /** A guard: the key belongs to the lease that is the clause's number, or to any if that is 0. */
  LEASE(0x05),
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
  /** Reads how long the key still lives, or with the number {@link #LENGTH} its value's length. */
  TTL(0x17),
  /** A PUT with a time to live that begins a lease. The key is the first that belongs to it. */
  GRANT(0x18),
  /** Sets the key to the clause's value, and lets it belong to the lease of the LEASE guard. */
  PUT_LEASED(0x19),
  /** Gives all keys of the key's lease the clause's number as their time to live, in ms. */
  RENEW(0x1A),
  /** Removes all keys of the key's lease. */
  REVOKE(0x1B),
  /** Joins the queue of a lock. The clause's number is the time to live of the ticket, in ms. */
  LOCK(0x1C),
  /** Renews the ticket whose token is the clause's number. */
  RENEW_LOCK(0x1D),
  /** Removes the ticket whose token is the clause's number. */
  UNLOCK(0x1E),
  /** Sets the key to the clause's value. It keeps its time to live and its lease. */
  PUT_KEEP_TTL(0x1F),
  /** An EXPIRE that depends on the key's time to live: see {@link ExpiryCondition}. */
  EXPIRE_IF(0x20);

  /** The number of a TTL clause that reads the length instead. */
  public static final long LENGTH = 1;

  /** The longest time to live: a hundred years. */
  public static final long MOST_TIME_TO_LIVE_MILLIS = 36_525L * 86_400_000;

  private static final ClauseKind[] BY_CODE = new ClauseKind[1 << Byte.SIZE];

  static {
    for (ClauseKind kind : values()) {
      BY_CODE[kind.code] = kind;
    }
  }

  private final int code;

  ClauseKind(int code) {
    this.code = code;
  }

  /** The kind with this code; null if there is none. */
  public static @Nullable ClauseKind of(int code) {
    return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : null;
  }

  /** Its code on the wire. */
  public int code() {
    return code;
  }

  /** Whether it is a comparison; else it is an operation. */
  public boolean compares() {
    return code < GET.code;
  }

  /** Whether it is a comparison that must hold: otherwise neither branch runs. */
  public boolean guards() {
    return this == FENCE || this == LEASE;
  }

  /** Whether it is on a whole lease, and so must be the only operation of its transaction. */
  public boolean standsAlone() {
    return this == GRANT || this == RENEW || this == REVOKE;
  }

  /** Whether it uses a lease or changes a lock. */
  public boolean usesLeaseOrLock() {
    return switch (this) {
      case LEASE, GRANT, PUT_LEASED, RENEW, REVOKE, LOCK, RENEW_LOCK, UNLOCK -> true;
      default -> false;
    };
  }

  /** Whether it may need memory for its key. */
  public boolean stores() {
    return switch (this) {
      case PUT, INCR, APPEND, EXPIRE, PERSIST, GRANT, PUT_LEASED, LOCK, RENEW_LOCK, UNLOCK -> true;
      case PUT_KEEP_TTL, EXPIRE_IF -> true;
      case ABSENT, VALUE, VERSION, PRESENT, FENCE, LEASE, GET, DEL, TTL, RENEW, REVOKE -> false;
    };
  }

  /** Whether it may change its key. */
  public boolean writes() {
    return !compares() && this != GET && this != TTL;
  }

  /** Whether the value that it leaves or returns is made of the value before it. */
  public boolean keepsValue() {
    return switch (this) {
      case GET, APPEND, EXPIRE, EXPIRE_IF, PERSIST, TTL, LOCK, RENEW_LOCK, UNLOCK -> true;
      default -> false;
    };
  }

  /** Whether it needs no log entry. Guards do, because only an entry's time expires a ticket. */
  public boolean isRead() {
    return !writes() && !guards();
  }

  /** Whether it needs its key's stored value, and not only versions, expiry time and lease. */
  public boolean readsValue() {
    return this == VALUE || this == FENCE || this == INCR || (keepsValue() && this != TTL);
  }

  /** Whether its key may belong to a lease afterwards. */
  public boolean mayLease() {
    return switch (this) {
      case GRANT, PUT_LEASED, PUT_KEEP_TTL, INCR, APPEND -> true;
      default -> false;
    };
  }

  /** Whether its clause may have a value. */
  public boolean hasValue() {
    return switch (this) {
      case VALUE, PUT, PUT_KEEP_TTL, APPEND, GRANT, PUT_LEASED -> true;
      default -> false;
    };
  }

  /** What is wrong with this number in its clause; null if nothing is. */
  public @Nullable String numberProblem(long number) {
    return switch (this) {
      case INCR -> null;
      case VERSION ->
          number > 0
              ? null
              : "a version is 1 or more, not "
                  + number
                  + (number == 0 ? "; for a key that does not exist, use ABSENT" : "");
      case PUT -> number == 0 ? null : EXPIRE.numberProblem(number);
      case TTL -> number == 0 || number == LENGTH ? null : "the number of TTL is 0, not " + number;
      case LEASE -> number >= 0 ? null : "a lease is 1 or more, not " + number;
      case FENCE, RENEW_LOCK, UNLOCK -> number > 0 ? null : "a token is 1 or more, not " + number;
      case EXPIRE, GRANT, RENEW, LOCK ->
          number > 0 && number <= MOST_TIME_TO_LIVE_MILLIS
              ? null
              : "a time to live is 1 ms to 100 years, not " + number + " ms";
      case EXPIRE_IF ->
          ExpiryCondition.isValid(number)
              ? null
              : "EXPIRE_IF takes cases up to 0x0f and a time to live up to 100 years, not 0x"
                  + Long.toHexString(number);
      case ABSENT, VALUE, PRESENT, GET, DEL, APPEND, PERSIST, PUT_LEASED, PUT_KEEP_TTL, REVOKE ->
          number == 0 ? null : "the number of " + name() + " is 0, not " + number;
    };
  }
}
