package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;

/**
 * The Lua scripts that a node recognizes by their SHA-1 digest. It has no Lua engine: {@link
 * ScriptCommands} does what each script does. All of them have one key.
 */
enum KnownScript {
  /** django-redis: increments a key that exists. */
  INCREMENT_IF_PRESENT("f4a7da3e5d8ea3b46642af08427151cae0190400", 1),
  /** django-redis, with {@code ignore_key_check}. */
  INCREMENT("4d15273b16b10c15e1d9202cbe93c959ab7d250b", 1),
  /** redis-py's Lock. The first argument of its scripts is the holder's token. */
  RELEASE("c3f8721cbb97f72bc19e972846bd7aaf91901658", 1),
  /** From redis-py 8.2: adds to the TTL or replaces it, unless the result is not positive. */
  EXTEND("f335028e570b0f7f958d558097d9857b8dd9b09b", 3),
  /** From redis-py 8.2: replaces the TTL with a positive one. */
  REACQUIRE("86adac77e1e4eac7090cbbe12386ad98a2b4124c", 2),
  /** redis-py 3.5 to 8.1: a TTL that is not positive deletes the lock. */
  EXTEND_OR_DELETE("a4e8783852e6b949f9ef3a97212805108459a890", 3),
  /** redis-py up to 8.1. */
  REACQUIRE_OR_DELETE("1cac51482acf5858da00f6d685d68f886cd6b6b2", 2),
  /** redis-py up to 3.4: always adds to the TTL. */
  ADD_TIME_OR_DELETE("4a484ac024e9b025224cd9f8e1d59dbf3c15d00d", 2);

  /** The word of EVAL and EVALSHA that is the key. The arguments follow it. */
  static final int KEY = 3;

  /** No known script is longer, so no time goes into the digest of a long one. */
  static final int MAX_BYTES = 1024;

  final String digest;
  private final int arguments;

  KnownScript(String digest, int arguments) {
    this.digest = digest;
    this.arguments = arguments;
  }

  /**
   * The script of an EVAL or EVALSHA.
   *
   * @throws RedisError if it is unknown, or lacks its key or an argument
   */
  static KnownScript require(RedisCommand command, RedisWords words) {
    KnownScript script = find(command, words);
    if (script == null) {
      throw command == RedisCommand.EVAL
          ? unsupported("this script")
          : new RedisError("NOSCRIPT No matching script. Please use EVAL.");
    }
    if (!hasOneKey(words) || words.count() <= KEY + script.arguments) {
      throw RedisError.failed(
          "wrong number of keys or arguments: this script takes 1 and " + script.arguments);
    }
    return script;
  }

  static @Nullable KnownScript find(RedisCommand command, RedisWords words) {
    return command == RedisCommand.EVAL ? withText(words, 1) : withDigest(words, 1);
  }

  /** Whether an EVAL or EVALSHA declares exactly one key, and has it. */
  static boolean hasOneKey(RedisWords words) {
    return words.count() > KEY && words.is(KEY - 1, "1");
  }

  static @Nullable KnownScript withText(RedisWords words, int word) {
    if (words.length(word) > MAX_BYTES) {
      return null;
    }
    try {
      byte[] digest = MessageDigest.getInstance("SHA-1").digest(words.bytes(word));
      return withDigest(HexFormat.of().formatHex(digest));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every Java has SHA-1", impossible);
    }
  }

  static @Nullable KnownScript withDigest(RedisWords words, int word) {
    return withDigest(words.text(word, RedisCommand.QUOTED_BYTES).toLowerCase(Locale.ROOT));
  }

  private static @Nullable KnownScript withDigest(String digest) {
    for (KnownScript script : values()) {
      if (script.digest.equals(digest)) {
        return script;
      }
    }
    return null;
  }

  /** Not "unknown command": Redisson retries a script forever after that reply. */
  static RedisError unsupported(String what) {
    return RedisError.failed(
        "UNSUPPORTED: "
            + what
            + " needs Lua, which ApexKV does not have. Use WATCH and MULTI, or the locks of"
            + " ApexKV's clients; docs/reference/redis.md lists the scripts that work");
  }

  boolean isCounter() {
    return this == INCREMENT_IF_PRESENT || this == INCREMENT;
  }
}
