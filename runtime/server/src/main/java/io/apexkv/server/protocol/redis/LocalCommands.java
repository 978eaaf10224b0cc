package io.apexkv.server.protocol.redis;

import java.util.Locale;

/** The commands about a connection. They need no kernel, so they also work without a leader. */
final class LocalCommands {

  private static final int MOST_NAME_BYTES = 256;

  private LocalCommands() {}

  /**
   * Writes the reply.
   *
   * @throws RedisError if an argument is invalid; then nothing was written or changed
   */
  static void run(RedisCommand command, RedisWords words, Conversation talk) {
    RespWriter out = talk.port.out;
    switch (command) {
      case PING -> ping(words, out);
      case ECHO -> out.bulk(words.buffer(), words.offset(1), words.length(1));
      case TIME -> time(talk.port.wallMillis.getAsLong(), out);
      case HELLO -> hello(words, talk);
      case SELECT -> {
        talk.keyspace = null; // only SELECT of the default keyspace comes here, from EXEC
        out.ok();
      }
      case CLIENT -> client(words, talk);
      case UNWATCH -> {
        talk.multi.discard();
        out.ok();
      }
      case SCRIPT -> ScriptCommands.script(words, out);
      case APEXKV -> AdminCommands.run(words, talk);
      case INFO -> ServerFacts.info(words, talk.port, talk.sink().badge().known().table());
      case COMMAND -> ServerFacts.command(words, out);
      case CONFIG -> ServerFacts.config(words, talk.port);
      // Cluster clients would place keys by another hash.
      case CLUSTER -> throw RedisError.failed("This instance has cluster support disabled");
      default -> throw new IllegalArgumentException(command + " needs the kernel");
    }
  }

  private static void ping(RedisWords words, RespWriter out) {
    switch (words.count()) {
      case 1 -> out.status("PONG");
      case 2 -> out.bulk(words.buffer(), words.offset(1), words.length(1));
      default -> throw RedisError.wrongNumberOfArguments("ping");
    }
  }

  private static void time(long millis, RespWriter out) {
    out.array(2);
    out.bulk(Long.toString(Math.floorDiv(millis, 1000)));
    out.bulk(Integer.toString(1000 * Math.floorMod(millis, 1000)));
  }

  /** Only the HELLO of a transaction comes here. */
  private static void hello(RedisWords words, Conversation talk) {
    RedisHello hello = RedisHello.of(words, talk);
    if (hello.user() != 0) {
      throw RedisError.failed("AUTH inside MULTI is not allowed");
    }
    hello.answer(talk);
  }

  private static void client(RedisWords words, Conversation talk) {
    RespWriter out = talk.port.out;
    if (isSubcommand(words, "SETNAME", 3)) {
      talk.name = name(words, 2);
      out.ok();
    } else if (isSubcommand(words, "ID", 2)) {
      out.integer(talk.id);
    } else if (!isSubcommand(words, "GETNAME", 2)) {
      help(words, out, "GETNAME", "ID", "SETNAME <name>");
    } else if (talk.name.isEmpty()) {
      out.nil();
    } else {
      out.bulk(talk.name);
    }
  }

  static String name(RedisWords words, int word) {
    if (words.length(word) > MOST_NAME_BYTES) {
      throw RedisError.failed("a client's name has at most " + MOST_NAME_BYTES + " bytes");
    }
    String name = words.text(word, MOST_NAME_BYTES);
    if (name.chars().anyMatch(each -> each < '!' || each > '~')) {
      throw RedisError.failed(
          "Client names cannot contain spaces, newlines or special characters.");
    }
    return name;
  }

  /**
   * Whether the second word is this one.
   *
   * @param arity as that of a {@link RedisCommand}
   * @throws RedisError if it is, but the number of words is wrong
   */
  static boolean isSubcommand(RedisWords words, String capitals, int arity) {
    if (!words.is(1, capitals)) {
      return false;
    }
    if (arity > 0 ? words.count() != arity : words.count() < -arity) {
      String name = words.text(0, RedisCommand.QUOTED_BYTES) + "|" + capitals;
      throw RedisError.wrongNumberOfArguments(name.toLowerCase(Locale.ROOT));
    }
    return true;
  }

  /**
   * Answers the subcommand HELP.
   *
   * @throws RedisError if it is another one
   */
  static void help(RedisWords words, RespWriter out, String... subcommands) {
    String command = words.text(0, RedisCommand.QUOTED_BYTES).toUpperCase(Locale.ROOT);
    if (!isSubcommand(words, "HELP", 2)) {
      String unknown = words.text(1, RedisCommand.QUOTED_BYTES);
      throw RedisError.failed("unknown subcommand '" + unknown + "'. Try " + command + " HELP.");
    }
    out.array(1 + subcommands.length);
    out.status(command + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
    for (String subcommand : subcommands) {
      out.status(subcommand);
    }
  }
}
