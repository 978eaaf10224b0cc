package io.apexkv.cli.exchange;

import io.apexkv.kernel.base.Nullable;

/**
 * Something that an import can't take.
 *
 * @param place see {@link ImportSource}; may be empty
 * @param key null if it is not known, or if this is not about one key
 * @param problem what is wrong, and what to do
 */
record LeftOut(Cause cause, String place, byte @Nullable [] key, String problem) {

  enum Cause {
    INVALID("invalid"),
    UNKNOWN_FIELD("unknown field"),
    TOO_LARGE("too large"),
    EXPIRED("expired"),
    KEYSPACE("keyspace"),
    REDIS_TYPE("Redis type"),
    UNREAD("not read"),
    CUT_OFF("cut off");

    /** For people and for {@code --json}. */
    final String words;

    Cause(String words) {
      this.words = words;
    }
  }

  /** The same for a key or value that is longer than the cluster allows. */
  static LeftOut tooLarge(String place, byte[] key, String what, long bytes, int mostBytes) {
    String problem = "the %s has %d bytes, expected at most %d".formatted(what, bytes, mostBytes);
    return new LeftOut(Cause.TOO_LARGE, place, key, problem);
  }
}
