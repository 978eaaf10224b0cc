package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import java.util.List;
import java.util.Locale;

/** The commands of Redis that a node knows. The most frequent ones come first. */
enum RedisCommand {
  GET(2, Family.READ),
  SET(-3, Family.WRITE),
  INCR(2, Family.WRITE),
  DEL(-2, Family.WRITE, 1),
  UNLINK(-2, Family.WRITE, 1),
  EXISTS(-2, Family.READ, 1),
  MGET(-2, Family.READ, 1),
  MSET(-3, Family.WRITE, 2),
  MSETNX(-3, Family.WRITE, 2),
  SETNX(3, Family.WRITE),
  SETEX(4, Family.WRITE),
  PSETEX(4, Family.WRITE),
  GETSET(3, Family.WRITE),
  GETDEL(2, Family.WRITE),
  DECR(2, Family.WRITE),
  INCRBY(3, Family.WRITE),
  DECRBY(3, Family.WRITE),
  APPEND(3, Family.WRITE),
  STRLEN(2, Family.READ),
  TYPE(2, Family.READ),
  EXPIRE(-3, Family.WRITE),
  PEXPIRE(-3, Family.WRITE),
  EXPIREAT(-3, Family.WRITE),
  PEXPIREAT(-3, Family.WRITE),
  PERSIST(2, Family.WRITE),
  TTL(2, Family.READ),
  PTTL(2, Family.READ),
  GETEX(-2, Family.WRITE),
  GETRANGE(4, Family.READ),
  SUBSTR(4, Family.READ),
  SETRANGE(4, Family.WRITE),
  INCRBYFLOAT(3, Family.WRITE),
  RENAME(3, Family.WRITE),
  RENAMENX(3, Family.WRITE),
  COPY(-3, Family.WRITE),
  EXPIRETIME(2, Family.READ),
  PEXPIRETIME(2, Family.READ),
  TOUCH(-2, Family.READ, 1),
  EVAL(-3, Family.WRITE),
  EVALSHA(-3, Family.WRITE),
  SCAN(-2, Family.WALK),
  KEYS(2, Family.WALK),
  DBSIZE(1, Family.WALK),
  FLUSHALL(-1, Family.WALK),
  FLUSHDB(-1, Family.WALK),
  MULTI(1, Family.CONTROL),
  EXEC(1, Family.CONTROL),
  DISCARD(1, Family.CONTROL),
  WATCH(-2, Family.CONTROL, 1),
  QUIT(-1, Family.CONTROL),
  RESET(1, Family.CONTROL),
  AUTH(-2, Family.CONTROL),
  UNWATCH(1, Family.LOCAL),
  PING(-1, Family.LOCAL),
  ECHO(2, Family.LOCAL),
  TIME(1, Family.LOCAL),
  HELLO(-1, Family.LOCAL),
  SELECT(2, Family.LOCAL),
  CLIENT(-2, Family.LOCAL),
  INFO(-1, Family.LOCAL),
  COMMAND(-1, Family.LOCAL),
  CONFIG(-2, Family.LOCAL),
  SCRIPT(-2, Family.LOCAL),
  APEXKV(-2, Family.LOCAL),
  CLUSTER(-2, Family.LOCAL);

  /** Who runs a command. */
  enum Family {
    /** {@link KeyCommands} or {@link ValueCommands}; it changes nothing. */
    READ,
    /** {@link KeyCommands}, {@link ValueCommands} or {@link ScriptCommands}; it may write. */
    WRITE,
    /** It needs a {@link KeyWalk}. No transaction can have it. */
    WALK,
    /** It runs at once, also after MULTI. */
    CONTROL,
    /** {@link LocalCommands}, without the kernel. Only a {@link SelectErrand} asks it. */
    LOCAL
  }

  static final List<RedisCommand> ALL = List.of(values());

  private static final List<String> SCRIPTING =
      List.of("EVAL_RO", "EVALSHA_RO", "FCALL", "FCALL_RO", "FUNCTION");

  /** So many bytes of a client's words are repeated in an error, as in Redis. */
  static final int QUOTED_BYTES = 128;

  /** The number of words with the name. If it is negative: at least so many. */
  final int arity;

  final Family family;

  /** From one key to the next, in words; 0 unless it takes any number of keys. */
  final int keyStep;

  RedisCommand(int arity, Family family) {
    this(arity, family, 0);
  }

  RedisCommand(int arity, Family family, int keyStep) {
    this.arity = arity;
    this.family = family;
    this.keyStep = keyStep;
  }

  /** The command that a word names, or null. */
  static @Nullable RedisCommand named(RedisWords words, int word) {
    for (int i = 0; i < ALL.size(); i++) {
      if (words.is(word, ALL.get(i).name())) {
        return ALL.get(i);
      }
    }
    return null;
  }

  /**
   * The command of these words, at least one.
   *
   * @throws RedisError if there is none, or it has another number of arguments
   */
  static RedisCommand of(RedisWords words) {
    RedisCommand command = named(words, 0);
    if (command == null) {
      throw unknown(words);
    }
    if (command.arity > 0 ? words.count() != command.arity : words.count() < -command.arity) {
      throw RedisError.wrongNumberOfArguments(command.word());
    }
    return command;
  }

  private static RedisError unknown(RedisWords words) {
    for (String command : SCRIPTING) {
      if (words.is(0, command)) {
        return KnownScript.unsupported(command);
      }
    }
    StringBuilder arguments = new StringBuilder();
    for (int i = 1; i < words.count() && arguments.length() < QUOTED_BYTES; i++) {
      String argument = words.text(i, QUOTED_BYTES - arguments.length());
      arguments.append('\'').append(argument).append("' ");
    }
    String name = words.text(0, QUOTED_BYTES);
    return RedisError.failed(
        "unknown command '" + name + "', with args beginning with: " + arguments);
  }

  /** Its name as Redis writes it. */
  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Whether it becomes clauses of a {@link ClausePlan}. */
  boolean isAboutKeys() {
    return family == Family.READ || family == Family.WRITE;
  }

  /** The word of its last key as COMMAND tells it: 0 without keys, -1 for any number of them. */
  int lastKey() {
    if (keyStep > 0) {
      return -1;
    }
    return hasTarget() ? 2 : isAboutKeys() && !isScript() ? 1 : 0;
  }

  /** The same in these words. */
  int lastKey(RedisWords words) {
    if (isScript()) {
      return KnownScript.hasOneKey(words) ? KnownScript.KEY : 0;
    }
    return keyStep > 0 ? words.count() - 1 : lastKey();
  }

  /** Whether a word from 1 to that of its last key is a key. */
  boolean isKey(int word) {
    return isScript() ? word == KnownScript.KEY : keyStep != 2 || word % 2 == 1;
  }

  boolean isScript() {
    return this == EVAL || this == EVALSHA;
  }

  private boolean hasTarget() {
    return this == RENAME || this == RENAMENX || this == COPY;
  }

  /** Whether what it does to one key depends on another one. */
  boolean isIndivisible() {
    return hasTarget() || this == MSETNX;
  }

  boolean isDeletion() {
    return this == DEL || this == UNLINK;
  }

  /** Whether it has a meaning if it runs {@link KeyByKey}. */
  boolean maySplit() {
    return keyStep == 1;
  }
}
