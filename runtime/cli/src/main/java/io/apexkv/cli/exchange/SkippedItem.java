package io.apexkv.cli.exchange;

import io.apexkv.kernel.base.Nullable;

/**
 * An input item that an import skips, with the reason.
 *
 * @param location see {@link ImportSource}; may be empty
 * @param key null if unknown, or if the item is not a single key
 * @param problem what is wrong, and what to do
 */
record SkippedItem(Cause cause, String location, byte @Nullable [] key, String problem) {

  enum Cause {
    INVALID("invalid"),
    UNKNOWN_FIELD("unknown field"),
    TOO_LARGE("too large"),
    EXPIRED("expired"),
    KEYSPACE("keyspace"),
    REDIS_TYPE("Redis type"),
    UNREAD("not read"),
    CUT_OFF("cut off");

    /** The name in text and {@code --json} output. */
    final String label;

    Cause(String label) {
      this.label = label;
    }
  }

  /** An item whose key or value exceeds the cluster's size limit. */
  static SkippedItem tooLarge(String location, byte[] key, String what, long bytes, int maxBytes) {
    String problem = "the %s has %d bytes, expected at most %d".formatted(what, bytes, maxBytes);
    return new SkippedItem(Cause.TOO_LARGE, location, key, problem);
  }
}
