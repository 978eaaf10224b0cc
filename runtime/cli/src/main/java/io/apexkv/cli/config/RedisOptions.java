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
          "What Redis clients get on several partitions. whole: a command is atomic or fails, and"
              + " pipelines keep their order. partition: a command that cannot be atomic is split,"
              + " and order holds within each partition, which is enough for a cache. Default:"
              + " ${DEFAULT-VALUE}.")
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
