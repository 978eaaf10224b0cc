package io.apexkv.server.protocol.redis;

import static io.apexkv.server.protocol.redis.KnownScript.KEY;

import io.apexkv.kernel.wire.ClauseKind;
import java.util.Arrays;

/** Turns a {@link KnownScript} into clauses, and answers SCRIPT. */
final class ScriptCommands {

  private static final int DELTA = KEY + 1;
  private static final int TOKEN = KEY + 1;
  private static final int MILLIS = KEY + 2;
  private static final int REPLACES = KEY + 3;

  private final ClausePlan plan;
  private final SpeculativeReads reads;

  ScriptCommands(ClausePlan plan, SpeculativeReads reads) {
    this.plan = plan;
    this.reads = reads;
  }

  /** {@code SCRIPT LOAD text} and {@code SCRIPT EXISTS digest...}. Every node has all scripts. */
  static void script(RedisWords words, RespWriter out) {
    if (LocalCommands.isSubcommand(words, "LOAD", 3)) {
      KnownScript script = KnownScript.withText(words, 2);
      if (script == null) {
        throw KnownScript.unsupported("this script");
      }
      out.bulk(script.digest);
    } else if (LocalCommands.isSubcommand(words, "EXISTS", -3)) {
      ServerFacts.requireFewWords(words);
      out.array(words.count() - 2);
      for (int word = 2; word < words.count(); word++) {
        out.integer(KnownScript.withDigest(words, word) == null ? 0 : 1);
      }
    } else {
      throw KnownScript.unsupported("SCRIPT, except LOAD and EXISTS,");
    }
  }

  /** Whether a script needs a plan with speculative reads, also if it runs alone. */
  static boolean readsFirst(KnownScript script, RedisWords words) {
    return switch (script) {
      case INCREMENT, INCREMENT_IF_PRESENT, RELEASE -> false;
      case REACQUIRE, REACQUIRE_OR_DELETE -> !words.text(MILLIS, 13).matches("[1-9][0-9]{0,11}");
      case EXTEND, EXTEND_OR_DELETE, ADD_TIME_OR_DELETE -> true;
    };
  }

  /**
   * Adds a script's clauses to the plan.
   *
   * @throws RedisError with its reply; then no operation was added
   */
  RedisReply add(KnownScript script, RedisWords words) {
    if (!script.isCounter() && plan.isAlone()) {
      plan.ifValue(words, KEY, words.bytes(TOKEN));
      expire(
          words, script == KnownScript.RELEASE ? 0 : words.number(MILLIS), /* mayDelete= */ true);
      return ReplyForm.ONE_IF_RAN;
    }
    if (!script.isCounter() && !Arrays.equals(reads.value(words, KEY), words.bytes(TOKEN))) {
      return RedisReply.integer(0);
    }
    return switch (script) {
      case INCREMENT -> increment(words, words.number(DELTA));
      case INCREMENT_IF_PRESENT -> incrementIfPresent(words);
      case RELEASE -> expire(words, 0, /* mayDelete= */ true);
      case REACQUIRE -> expire(words, words.number(MILLIS), /* mayDelete= */ false);
      case REACQUIRE_OR_DELETE -> expire(words, words.number(MILLIS), /* mayDelete= */ true);
      case EXTEND -> extend(words, words.is(REPLACES, "0"), /* mayDelete= */ false);
      case EXTEND_OR_DELETE -> extend(words, words.is(REPLACES, "0"), /* mayDelete= */ true);
      case ADD_TIME_OR_DELETE -> extend(words, /* adds= */ true, /* mayDelete= */ true);
    };
  }

  private RedisReply increment(RedisWords words, long delta) {
    plan.then(ClauseKind.INCR, words, KEY, delta, ClausePlan.NO_VALUE);
    return ReplyForm.NUMBER;
  }

  private RedisReply incrementIfPresent(RedisWords words) {
    if (!plan.require(words, KEY, /* present= */ true)) {
      return (results, out) -> out.nil();
    }
    try {
      increment(words, words.number(DELTA));
      return nilUnlessRan((results, out) -> out.integer(results.number()));
    } catch (RedisError noNumber) { // the script looks at its argument only if the key exists
      plan.then(ClauseKind.TTL, words, KEY);
      return nilUnlessRan(RedisReply.error(noNumber));
    }
  }

  private static RedisReply nilUnlessRan(RedisReply reply) {
    return (results, out) -> {
      if (results.next()) {
        reply.write(results, out);
      } else {
        out.nil();
      }
    };
  }

  private RedisReply extend(RedisWords words, boolean adds, boolean mayDelete) {
    long left = reads.timeToLive(words, KEY);
    if (left == SpeculativeReads.NO_EXPIRY) {
      return RedisReply.integer(0);
    }
    long millis = Math.min(words.number(MILLIS), Long.MAX_VALUE - left);
    return expire(words, adds ? left + millis : millis, mayDelete);
  }

  private RedisReply expire(RedisWords words, long millis, boolean mayDelete) {
    if (millis > ClauseKind.MOST_TIME_TO_LIVE_MILLIS) {
      throw KeyCommands.invalidTime(RedisCommand.PEXPIRE);
    }
    if (millis > 0) {
      plan.then(ClauseKind.EXPIRE, words, KEY, millis, ClausePlan.NO_VALUE);
    } else if (mayDelete) {
      plan.then(ClauseKind.DEL, words, KEY);
    }
    return RedisReply.integer(1);
  }
}
