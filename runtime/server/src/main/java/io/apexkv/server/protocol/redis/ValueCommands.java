package io.apexkv.server.protocol.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.ExpiryDate;
import io.apexkv.kernel.wire.ResultCodes;
import java.util.Arrays;

/**
 * The Redis commands without a kernel operation, such as GETRANGE and RENAME. This node computes
 * their reply from a read, or their new value from {@link SpeculativeReads}.
 */
final class ValueCommands {

  private static final int KEY = 1;
  private static final int TARGET = 2;
  private static final long NO_KEY = -2;

  private final ClausePlan plan;
  private final SpeculativeReads reads;
  private final long nowMillis;

  /**
   * @param nowMillis the wall clock time, to convert a TTL to an expiry time
   */
  ValueCommands(ClausePlan plan, SpeculativeReads reads, long nowMillis) {
    this.plan = plan;
    this.reads = reads;
    this.nowMillis = nowMillis;
  }

  static boolean has(RedisCommand command) {
    return switch (command) {
      case GETRANGE, SUBSTR, SETRANGE, INCRBYFLOAT, RENAME, RENAMENX, COPY -> true;
      case EXPIRETIME, PEXPIRETIME -> true;
      default -> false;
    };
  }

  /**
   * Adds a command's clauses to the plan.
   *
   * @throws RedisError with its reply; then no operation was added
   */
  RedisReply add(RedisCommand command, RedisWords words) {
    return switch (command) {
      case GETRANGE, SUBSTR -> getRange(words, words.number(2), words.number(3));
      case SETRANGE -> setRange(words, words.number(2));
      case INCRBYFLOAT -> addFloat(words);
      case RENAME -> rename(words, /* replaces= */ true);
      case RENAMENX -> rename(words, /* replaces= */ false);
      case COPY -> copy(words);
      case EXPIRETIME -> expireTime(words, 1000);
      case PEXPIRETIME -> expireTime(words, 1);
      default -> throw new IllegalArgumentException(command + " is a clause of the kernel");
    };
  }

  private RedisReply getRange(RedisWords words, long start, long end) {
    plan.then(ClauseKind.GET, words, KEY);
    return (results, out) -> {
      int length = results.next() && results.isFound() ? results.valueLength() : 0;
      long first = Math.max(0, start < 0 ? start + length : start);
      long last = Math.min(length - 1L, Math.max(0, end < 0 ? end + length : end));
      if (first > last || (start < 0 && end < 0 && start > end)) {
        out.bulk("");
      } else {
        out.bulk(results.buffer(), results.valueOffset() + (int) first, (int) (last - first + 1));
      }
    };
  }

  private RedisReply setRange(RedisWords words, long offset) {
    int length = words.length(3);
    if (offset < 0) {
      throw RedisError.failed("offset is out of range");
    }
    if (length == 0) {
      return plan.thenLength(words, KEY);
    }
    if (offset > ClausePlan.MOST_VALUE_BYTES - length) {
      throw RedisError.failed("string exceeds maximum allowed size (proto-max-bulk-len)");
    }
    byte[] old = reads.value(words, KEY);
    int end = (int) offset + length;
    byte[] value = old == null ? new byte[end] : Arrays.copyOf(old, Math.max(old.length, end));
    words.buffer().get(words.offset(3), value, (int) offset, length);
    reads.count(value);
    plan.then(ClauseKind.PUT_KEEP_TTL, words, KEY, 0, value);
    return ReplyForm.NUMBER;
  }

  private RedisReply addFloat(RedisWords words) {
    String sum = LongDouble.sum(reads.value(words, KEY), words.bytes(2));
    byte[] value = sum.getBytes(ISO_8859_1);
    reads.count(value);
    plan.then(ClauseKind.PUT_KEEP_TTL, words, KEY, 0, value);
    return (results, out) -> out.bulk(sum);
  }

  private RedisReply rename(RedisWords words, boolean replaces) {
    byte[] value = reads.value(words, KEY);
    if (value == null) {
      throw RedisError.failed("no such key");
    }
    boolean moves = !words.isSame(KEY, words, TARGET) && putTarget(words, value, replaces);
    if (moves) {
      plan.then(ClauseKind.DEL, words, KEY);
    }
    return replaces ? (results, out) -> out.ok() : RedisReply.integer(moves ? 1 : 0);
  }

  /** {@code COPY source target [DB 0] [REPLACE]}. */
  private RedisReply copy(RedisWords words) {
    boolean replaces = false;
    for (int i = TARGET + 1; i < words.count(); i++) {
      if (words.is(i, "REPLACE")) {
        replaces = true;
      } else if (!words.is(i, "DB") || i + 1 == words.count()) {
        throw RedisError.syntax();
      } else if (words.number(++i) != 0) {
        throw RedisError.failed("DB index is out of range");
      }
    }
    if (words.isSame(KEY, words, TARGET)) {
      throw RedisError.failed("source and destination objects are the same");
    }
    byte[] value = reads.value(words, KEY);
    return RedisReply.integer(value != null && putTarget(words, value, replaces) ? 1 : 0);
  }

  /** Gives the target the source's value and time to live; false if the target stays. */
  private boolean putTarget(RedisWords words, byte[] value, boolean replaces) {
    if (!replaces && reads.isPresent(words, TARGET)) {
      return false;
    }
    plan.then(ClauseKind.PUT, words, TARGET, reads.timeToLive(words, KEY), value);
    return true;
  }

  private RedisReply expireTime(RedisWords words, long unitMillis) {
    plan.thenDated(ClauseKind.TTL, words, KEY, ExpiryDate.FLAG, ClausePlan.NO_VALUE, nowMillis);
    return (results, out) -> {
      if (!results.next() || !results.isFound()) {
        out.integer(NO_KEY);
      } else if (results.number() == ResultCodes.NO_EXPIRY) {
        out.integer(ResultCodes.NO_EXPIRY);
      } else {
        long number = results.number();
        long date = number >= ExpiryDate.FLAG ? number - ExpiryDate.FLAG : nowMillis + number;
        out.integer((date + unitMillis / 2) / unitMillis);
      }
    };
  }
}
