package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.Permissions;
import io.apexkv.server.access.AuthContext;
import io.apexkv.server.access.LoginFailure;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Set;

/**
 * Authorizes a whole Redis or text command before it starts, so that a multi-key command is never
 * partly denied. The kernel checks each request again, but relies on this class to ensure that no
 * client names a hidden key, and that a long transaction has only keys its user may access.
 */
final class RedisAuthorizer {

  private static final Set<RedisCommand> NO_AUTH_COMMANDS =
      EnumSet.of(
          RedisCommand.AUTH,
          RedisCommand.HELLO,
          RedisCommand.PING,
          RedisCommand.QUIT,
          RedisCommand.RESET);

  private static final ByteBuffer ALL_KEYS = ByteBuffer.allocate(0);

  private RedisAuthorizer() {}

  /**
   * Authorizes a command whose arity is valid.
   *
   * @throws RedisError if the client may not run it
   */
  static void require(RedisCommand command, RedisWords words, Conversation conversation) {
    AuthContext authContext = conversation.sink().badge();
    Permissions permissions = authContext.permissions();
    if ((permissions != null && permissions.isUnlimited()) || NO_AUTH_COMMANDS.contains(command)) {
      return;
    }
    if (authContext.mustAuthenticate()) {
      throw needsLogin(authContext);
    }
    if (permissions == null) {
      throw RedisError.failed("RECOVERING: " + LoginFailure.TOO_EARLY.message());
    }
    String selected = conversation.keyspace;
    String denial;
    if (selected != null && command.lastKey(words) != 0) {
      Keyspace quorum = authContext.known().keyspaces().named(selected); // else the kernel refuses
      denial = quorum == null ? null : keyDenial(command, words, permissions, quorum.id());
    } else {
      denial = denial(command, words, permissions);
    }
    if (denial != null) {
      throw RedisError.ofKernel(denial);
    }
  }

  static RedisError needsLogin(AuthContext client) {
    return new RedisError("NOAUTH Authentication required: " + client.loginRequest());
  }

  private static @Nullable String denial(
      RedisCommand command, RedisWords words, Permissions permissions) {
    return switch (command) {
      case INFO, CONFIG ->
          permissions.has(Permission.MONITOR) ? null : Permissions.denial(Permission.MONITOR);
      case APEXKV -> {
        Permission needed = AdminCommands.permission(words);
        yield permissions.has(needed) ? null : Permissions.denial(needed);
      }
      case FLUSHALL, FLUSHDB ->
          permissions.hasPrefix(Permission.WRITE, Grant.DEFAULT_KEYSPACE, ALL_KEYS, 0, 0)
              ? null
              : Permissions.denial(Permission.WRITE, "all keys");
      default -> keyDenial(command, words, permissions, Grant.DEFAULT_KEYSPACE);
    };
  }

  private static @Nullable String keyDenial(
      RedisCommand command, RedisWords words, Permissions permissions, int keyspace) {
    for (int word = 1; word <= command.lastKey(words); word++) {
      boolean isSource = command == RedisCommand.COPY && word == 1;
      Permission permission =
          command.family == RedisCommand.Family.WRITE && !isSource
              ? Permission.WRITE
              : Permission.READ;
      if (command.isKey(word)
          && !permissions.hasKey(
              permission, keyspace, words.buffer(), words.offset(word), words.length(word))) {
        return Permissions.denial(permission, "this key");
      }
    }
    return null;
  }

  /** Authorizes a text protocol command. Its names match the Redis commands. */
  static void requireText(RedisWords words, Conversation conversation) {
    RedisCommand command = RedisCommand.named(words, 0);
    if (command == null) {
      return;
    }
    boolean hasKey =
        command == RedisCommand.GET || command == RedisCommand.SET || command == RedisCommand.DEL;
    if (hasKey && words.count() > 1) {
      require(command == RedisCommand.DEL ? RedisCommand.GETDEL : command, words, conversation);
    } else if (command == RedisCommand.KEYS || command == RedisCommand.SELECT) {
      require(command, words, conversation);
    }
  }
}
