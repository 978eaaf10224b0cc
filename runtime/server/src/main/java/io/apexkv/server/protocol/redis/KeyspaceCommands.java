package io.apexkv.server.protocol.redis;

import java.util.EnumSet;
import java.util.Set;

/** What a connection may do in a quorum keyspace. A command that is not listed here is refused. */
final class KeyspaceCommands {

  /** Each needs one GET or DEL for each of its keys, or the pages of a SCAN. */
  private static final Set<RedisCommand> PLAIN =
      EnumSet.of(
          RedisCommand.GET,
          RedisCommand.MGET,
          RedisCommand.EXISTS,
          RedisCommand.STRLEN,
          RedisCommand.TYPE,
          RedisCommand.DEL,
          RedisCommand.UNLINK,
          RedisCommand.SCAN,
          RedisCommand.KEYS);

  private static final int PLAIN_SET_WORDS = 3;

  private KeyspaceCommands() {}

  /**
   * Checks that the connection's keyspace has a command.
   *
   * @throws RedisError if it has not
   */
  static void require(RedisCommand command, RedisWords words, Conversation talk) {
    if (!talk.isInQuorumKeyspace() || needsNoKey(command)) {
      return;
    }
    if (talk.multi.isOpen()) {
      throw refusal("transactions");
    }
    if (command == RedisCommand.SET) {
      if (words.count() != PLAIN_SET_WORDS) {
        throw refusal("SET with options");
      }
    } else if (!PLAIN.contains(command)) {
      throw refusal(command.name());
    }
  }

  /**
   * MULTI is among them. If it were refused, the commands of a pipeline behind it would run one by
   * one.
   */
  private static boolean needsNoKey(RedisCommand command) {
    return switch (command.family) {
      case LOCAL -> true;
      case CONTROL -> command != RedisCommand.WATCH;
      case READ, WRITE, WALK -> false;
    };
  }

  /** The error for something that only the default keyspace has. */
  static RedisError refusal(String what) {
    return RedisError.failed(
        "UNSUPPORTED: a quorum keyspace has no "
            + what
            + ". It only lists keys, and reads, sets and deletes single ones; for more, use SELECT"
            + " default");
  }
}
