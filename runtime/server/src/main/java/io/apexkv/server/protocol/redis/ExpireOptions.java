package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.wire.ExpiryCondition;

/** NX, XX, GT and LT of EXPIRE, as the cases of an {@link ExpiryCondition}. */
final class ExpireOptions {

  private ExpireOptions() {}

  /**
   * The cases that all options from a word on allow.
   *
   * @throws RedisError if one is unknown, or if two contradict each other
   */
  static int cases(RedisWords words, int first) {
    boolean nx = false;
    boolean xx = false;
    boolean gt = false;
    boolean lt = false;
    for (int i = first; i < words.count(); i++) {
      if (words.is(i, "NX")) {
        nx = true;
      } else if (words.is(i, "XX")) {
        xx = true;
      } else if (words.is(i, "GT")) {
        gt = true;
      } else if (words.is(i, "LT")) {
        lt = true;
      } else {
        throw RedisError.failed("Unsupported option " + words.text(i, RedisCommand.QUOTED_BYTES));
      }
    }
    if (nx && (xx || gt || lt)) {
      throw RedisError.failed("NX and XX, GT or LT options at the same time are not compatible");
    }
    if (gt && lt) {
      throw RedisError.failed("GT and LT options at the same time are not compatible");
    }
    int cases = nx ? ExpiryCondition.NEVER : ExpiryCondition.ALWAYS;
    if (xx) {
      cases &= ~ExpiryCondition.NEVER;
    }
    if (gt) { // the old time must be the sooner one
      cases &= ExpiryCondition.SOONER;
    }
    if (lt) {
      cases &= ExpiryCondition.LATER | ExpiryCondition.NEVER;
    }
    return cases;
  }
}
