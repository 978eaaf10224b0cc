package io.apexkv.cli.config;

import io.apexkv.console.command.UserMistake;
import io.apexkv.server.protocol.redis.RedisAtomicity;
import picocli.CommandLine.Option;

/** A node's options for the Redis protocol. */
final class RedisOptions {

  @Option(
      names = "--redis-atomic",
      paramLabel = "SCOPE",
      defaultValue = "whole",
      description =
          "What Redis' MSET and EXEC do with keys of several partitions, if cross-partition"
              + " transactions are off or a limit is exceeded. whole: they fail with"
              + " CROSSSLOT. partition: they run, atomic in each partition only, which is enough"
              + " for a cache. Default: ${DEFAULT-VALUE}.")
  private String scope;

  /**
   * Parses {@code --redis-atomic}.
   *
   * @throws UserMistake if it is invalid
   */
  RedisAtomicity atomicity() {
    for (RedisAtomicity each : RedisAtomicity.values()) {
      if (each.name().equalsIgnoreCase(scope)) {
        return each;
      }
    }
    throw new UserMistake(
        "--redis-atomic is '" + scope + "', expected whole or partition.",
        "The default is whole. See docs/reference/redis.md.");
  }
}
