package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.ExpiryCondition;
import io.apexkv.kernel.wire.ExpiryDate;
import java.util.function.LongSupplier;

/** Turns the commands about named keys into clauses. It allocates nothing, except for errors. */
final class KeyCommands {

  private static final int KEY = 1;
  private static final int FIRST_OPTION = 3;
  private static final long NO_EXPIRY = 0;

  /** In the place of a time to live: the time is over already. */
  private static final long OVER = Long.MIN_VALUE;

  /** In the place of a time to live: the key keeps the one that it has. */
  private static final long KEPT = -1;

  /** The ways to say when a key expires. */
  private enum Expiry {
    EX(1000, false),
    PX(1, false),
    EXAT(1000, true),
    PXAT(1, true);

    static final Expiry[] ALL = values();

    final long unitMillis;
    final boolean isDate;

    Expiry(long unitMillis, boolean isDate) {
      this.unitMillis = unitMillis;
      this.isDate = isDate;
    }
  }

  private final ClausePlan plan;
  private final LongSupplier wallMillis;

  /**
   * @param wallMillis turns a date into a time to live
   */
  KeyCommands(ClausePlan plan, LongSupplier wallMillis) {
    this.plan = plan;
    this.wallMillis = wallMillis;
  }

  /**
   * Adds a command's clauses to the plan.
   *
   * @param words as many as the command's arity allows
   * @return how its results become its reply
   * @throws RedisError if an argument is invalid; then nothing was added
   */
  ReplyForm add(RedisCommand command, RedisWords words) {
    return switch (command) {
      case GET -> eachKey(ClauseKind.GET, words, ReplyForm.VALUE);
      case SET -> set(words);
      case GETEX -> getAndExpire(words);
      case MGET -> eachKey(ClauseKind.GET, words, ReplyForm.VALUES);
      case STRLEN -> plan.thenLength(words, KEY);
      case DEL, UNLINK -> eachKey(ClauseKind.DEL, words, ReplyForm.COUNT);
      case EXISTS, TOUCH -> eachKey(presenceTest(words), words, ReplyForm.COUNT);
      case TYPE -> eachKey(presenceTest(words), words, ReplyForm.TYPE);
      case TTL -> eachKey(ClauseKind.TTL, words, ReplyForm.SECONDS);
      case PTTL -> eachKey(ClauseKind.TTL, words, ReplyForm.MILLIS);
      case MSET -> setPairs(command, words, ReplyForm.OK);
      case SETNX, MSETNX -> setPairs(command, words, ReplyForm.ONE_IF_RAN);
      case SETEX -> setExpiring(command, words, Expiry.EX);
      case PSETEX -> setExpiring(command, words, Expiry.PX);
      case GETSET -> both(ClauseKind.GET, ClauseKind.PUT, words, ReplyForm.VALUE);
      case GETDEL -> both(ClauseKind.GET, ClauseKind.DEL, words, ReplyForm.VALUE);
      case PERSIST -> both(ClauseKind.TTL, ClauseKind.PERSIST, words, ReplyForm.HAD_EXPIRY);
      case INCR -> increment(words, 1);
      case DECR -> increment(words, -1);
      case INCRBY -> increment(words, words.number(2));
      case DECRBY -> increment(words, negated(words.number(2)));
      case APPEND -> append(words);
      case EXPIRE -> expire(command, words, Expiry.EX);
      case PEXPIRE -> expire(command, words, Expiry.PX);
      case EXPIREAT -> expire(command, words, Expiry.EXAT);
      case PEXPIREAT -> expire(command, words, Expiry.PXAT);
      default -> throw new IllegalArgumentException(command + " is not about named keys");
    };
  }

  private ReplyForm eachKey(ClauseKind kind, RedisWords words, ReplyForm form) {
    for (int key = KEY; key < words.count(); key++) {
      plan.then(kind, words, key);
      plan.get(plan.count() - 1).wantsPresence =
          kind != ClauseKind.DEL && (form == ReplyForm.COUNT || form == ReplyForm.TYPE);
    }
    return form;
  }

  /**
   * A lone GET needs no tick, and omits its value. In a transaction, TTL spares the copy of the
   * value.
   */
  private ClauseKind presenceTest(RedisWords words) {
    return plan.isAlone() && words.count() == 2 ? ClauseKind.GET : ClauseKind.TTL;
  }

  private ReplyForm both(ClauseKind first, ClauseKind second, RedisWords words, ReplyForm form) {
    plan.then(first, words, KEY);
    plan.then(second, words, KEY, 0, second.hasValue() ? KEY + 1 : ClausePlan.NO_VALUE);
    return form;
  }

  private ReplyForm increment(RedisWords words, long delta) {
    plan.then(ClauseKind.INCR, words, KEY, delta, ClausePlan.NO_VALUE);
    return ReplyForm.NUMBER;
  }

  private static long negated(long number) {
    if (number == Long.MIN_VALUE) {
      throw RedisError.failed("decrement would overflow");
    }
    return -number;
  }

  private ReplyForm append(RedisWords words) {
    plan.then(ClauseKind.APPEND, words, KEY, 0, KEY + 1);
    return ReplyForm.NUMBER;
  }

  private ReplyForm setPairs(RedisCommand command, RedisWords words, ReplyForm form) {
    if (words.count() % 2 == 0) {
      throw RedisError.wrongNumberOfArguments(command.word());
    }
    boolean holds = true;
    for (int key = KEY; key < words.count() && command != RedisCommand.MSET; key += 2) {
      holds &= plan.require(words, key, false); // for each key, so that one attempt learns all
    }
    for (int key = KEY; key < words.count() && holds; key += 2) {
      plan.then(ClauseKind.PUT, words, key, NO_EXPIRY, key + 1);
    }
    return form;
  }

  private ReplyForm setExpiring(RedisCommand command, RedisWords words, Expiry expiry) {
    put(words, KEY + 2, positiveTimeToLive(command, words.number(KEY + 1), expiry));
    return ReplyForm.OK;
  }

  private ReplyForm set(RedisWords words) {
    boolean ifAbsent = false;
    boolean ifPresent = false;
    boolean gets = false;
    boolean keepsExpiry = false;
    Expiry expiry = null;
    int time = 0;
    for (int i = FIRST_OPTION; i < words.count(); i++) {
      Expiry named = expiryNamed(words, i);
      if (words.is(i, "NX") && !ifPresent) {
        ifAbsent = true;
      } else if (words.is(i, "XX") && !ifAbsent) {
        ifPresent = true;
      } else if (words.is(i, "GET")) {
        gets = true;
      } else if (words.is(i, "KEEPTTL") && expiry == null) {
        keepsExpiry = true;
      } else if (named == null || keepsExpiry || (expiry != null && expiry != named)) {
        throw RedisError.syntax();
      } else {
        expiry = named;
        time = ++i;
      }
    }
    if (time == words.count()) {
      throw RedisError.syntax();
    }
    long millis = keepsExpiry ? KEPT : NO_EXPIRY;
    if (expiry != null) {
      millis = positiveTimeToLive(RedisCommand.SET, words.number(time), expiry);
    }
    boolean hasCondition = ifAbsent || ifPresent;
    if (gets && hasCondition) {
      plan.getInAnyCase(words, KEY);
    } else if (gets) {
      plan.then(ClauseKind.GET, words, KEY);
    }
    if (!hasCondition || plan.require(words, KEY, ifPresent)) {
      put(words, KEY + 1, millis);
    }
    return gets ? ReplyForm.VALUE : ReplyForm.OK;
  }

  /** {@code GETEX key [EX seconds | PX ms | EXAT date | PXAT date | PERSIST]}. */
  private ReplyForm getAndExpire(RedisWords words) {
    boolean persists = false;
    Expiry expiry = null;
    int time = 0;
    for (int i = KEY + 1; i < words.count(); i++) {
      Expiry named = expiryNamed(words, i);
      if (words.is(i, "PERSIST") && expiry == null) {
        persists = true;
      } else if (named == null || persists || (expiry != null && expiry != named)) {
        throw RedisError.syntax();
      } else {
        expiry = named;
        time = ++i;
      }
    }
    if (time == words.count()) {
      throw RedisError.syntax();
    }
    long millis =
        expiry == null
            ? NO_EXPIRY
            : positiveTimeToLive(RedisCommand.GETEX, words.number(time), expiry);
    plan.then(ClauseKind.GET, words, KEY);
    if (persists) {
      plan.then(ClauseKind.PERSIST, words, KEY);
    } else if (millis == OVER) {
      plan.then(ClauseKind.DEL, words, KEY);
    } else if (expiry != null) {
      thenExpiring(ClauseKind.EXPIRE, words, millis, ClausePlan.NO_VALUE);
    }
    return ReplyForm.VALUE;
  }

  private static @Nullable Expiry expiryNamed(RedisWords words, int word) {
    for (Expiry expiry : Expiry.ALL) {
      if (words.is(word, expiry.name())) {
        return expiry;
      }
    }
    return null;
  }

  private void put(RedisWords words, int value, long timeToLiveMillis) {
    if (timeToLiveMillis == OVER) {
      plan.then(ClauseKind.DEL, words, KEY);
    } else if (timeToLiveMillis == KEPT) {
      plan.then(ClauseKind.PUT_KEEP_TTL, words, KEY, 0, value);
    } else {
      thenExpiring(ClauseKind.PUT, words, timeToLiveMillis, value);
    }
  }

  private void thenExpiring(ClauseKind kind, RedisWords words, long number, int value) {
    long nowMillis = ExpiryDate.isIn(kind, number) ? wallMillis.getAsLong() : 0;
    plan.thenDated(kind, words, KEY, number, value, nowMillis);
  }

  private ReplyForm expire(RedisCommand command, RedisWords words, Expiry expiry) {
    int cases = ExpireOptions.cases(words, FIRST_OPTION);
    long millis = timeToLive(command, words.number(KEY + 1), expiry);
    if (cases != ExpiryCondition.ALWAYS) {
      if (millis == OVER && !plan.isAlone()) { // the plan would not know whether the key is left
        throw RedisError.failed("after MULTI, NX, XX, GT and LT need a time in the future");
      }
      long number = ExpiryCondition.of(cases, millis == OVER ? 0 : millis);
      thenExpiring(ClauseKind.EXPIRE_IF, words, number, ClausePlan.NO_VALUE);
    } else if (millis == OVER) {
      plan.then(ClauseKind.DEL, words, KEY);
    } else {
      thenExpiring(ClauseKind.EXPIRE, words, millis, ClausePlan.NO_VALUE);
    }
    return ReplyForm.COUNT;
  }

  private long positiveTimeToLive(RedisCommand command, long time, Expiry expiry) {
    if (time <= 0) {
      throw invalidTime(command);
    }
    return timeToLive(command, time, expiry);
  }

  /** In milliseconds, from 1; or an {@link ExpiryDate}, or {@link #OVER}. */
  private long timeToLive(RedisCommand command, long time, Expiry expiry) {
    if (time > Long.MAX_VALUE / expiry.unitMillis || time < Long.MIN_VALUE / expiry.unitMillis) {
      throw invalidTime(command);
    }
    long from = expiry.isDate ? wallMillis.getAsLong() : 0;
    long until = time * expiry.unitMillis;
    if (until <= from) {
      return OVER;
    }
    if (until - from > ClauseKind.MOST_TIME_TO_LIVE_MILLIS) {
      throw invalidTime(command);
    }
    return expiry.isDate ? ExpiryDate.FLAG + until : until;
  }

  static RedisError invalidTime(RedisCommand command) {
    return RedisError.failed("invalid expire time in '" + command.word() + "' command");
  }
}
