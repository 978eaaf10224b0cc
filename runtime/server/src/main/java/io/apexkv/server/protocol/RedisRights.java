package io.apexkv.server.protocol;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Right;
import io.apexkv.kernel.users.Rights;
import io.apexkv.server.access.Badge;
import io.apexkv.server.access.LoginRefusal;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Set;

/**
 * Judges a command of Redis or text as a whole, before it begins. So one with many keys is never
 * done in part. The kernel judges each request again, but trusts this class that no client names a
 * hidden key, and that a long transaction has only keys of its user.
 */
final class RedisRights {

  private static final Set<RedisCommand> FOR_STRANGERS =
      EnumSet.of(
          RedisCommand.AUTH,
          RedisCommand.HELLO,
          RedisCommand.PING,
          RedisCommand.QUIT,
          RedisCommand.RESET);

  private static final ByteBuffer ALL_KEYS = ByteBuffer.allocate(0);

  private RedisRights() {}

  /**
   * Checks a command that has its number of words.
   *
   * @throws RedisError if the client may not run it
   */
  static void require(RedisCommand command, RedisWords words, Conversation talk) {
    Badge badge = talk.sink().badge();
    Rights rights = badge.rights();
    if ((rights != null && rights.isUnlimited()) || FOR_STRANGERS.contains(command)) {
      return;
    }
    if (badge.isStranger()) {
      throw needsLogin();
    }
    if (rights == null) {
      throw RedisError.failed("RECOVERING: " + LoginRefusal.TOO_EARLY.sentence());
    }
    String lack =
        talk.isInQuorumKeyspace() && command.lastKey() != 0 ? null : lack(command, words, rights);
    if (lack != null) {
      throw RedisError.ofKernel(lack);
    }
  }

  static RedisError needsLogin() {
    return new RedisError("NOAUTH Authentication required: " + Badge.NEEDS_LOGIN);
  }

  private static @Nullable String lack(RedisCommand command, RedisWords words, Rights rights) {
    return switch (command) {
      case INFO, CONFIG -> rights.has(Right.MONITOR) ? null : Rights.lack(Right.MONITOR);
      case APEXKV -> {
        Right needed = AdminCommands.permission(words);
        yield rights.has(needed) ? null : Rights.lack(needed);
      }
      case FLUSHALL, FLUSHDB ->
          rights.hasPrefix(Right.WRITE, Grant.DEFAULT_KEYSPACE, ALL_KEYS, 0, 0)
              ? null
              : Rights.lack(Right.WRITE, "all keys");
      default -> lackOfKeys(command, words, rights);
    };
  }

  private static @Nullable String lackOfKeys(
      RedisCommand command, RedisWords words, Rights rights) {
    for (int word = 1; word <= command.lastKey(words); word++) {
      boolean isSource = command == RedisCommand.COPY && word == 1;
      Right right =
          command.family == RedisCommand.Family.WRITE && !isSource ? Right.WRITE : Right.READ;
      if (command.isKey(word)
          && !rights.hasKey(
              right,
              Grant.DEFAULT_KEYSPACE,
              words.buffer(),
              words.offset(word),
              words.length(word))) {
        return Rights.lack(right, "this key");
      }
    }
    return null;
  }

  /** The same for a line of text. Its commands are named like those of Redis. */
  static void requireText(RedisWords words, Conversation talk) {
    RedisCommand command = RedisCommand.named(words, 0);
    if (command == null) {
      return;
    }
    boolean hasKey =
        command == RedisCommand.GET || command == RedisCommand.SET || command == RedisCommand.DEL;
    if (hasKey && words.count() > 1) {
      require(command == RedisCommand.DEL ? RedisCommand.GETDEL : command, words, talk);
    } else if (command == RedisCommand.KEYS || command == RedisCommand.SELECT) {
      require(command, words, talk);
    }
  }
}
