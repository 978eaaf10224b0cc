package io.apexkv.cli.config;

import io.apexkv.console.command.UserMistake;
import io.apexkv.server.protocol.RedisAtomicity;
import picocli.CommandLine.Option;

/** How a node serves Redis clients. */
final class RedisOptions {

  @Option(
      names = "--redis-atomic",
      paramLabel = "SCOPE",
      defaultValue = "whole",
      description =
          "What Redis' MSET and EXEC do with keys of several partitions. whole: they fail with"
              + " CROSSSLOT. partition: they run, atomic in each partition only, which is enough"
              + " for a cache. Default: ${DEFAULT-VALUE}.")
  private String scope;

  /**
   * What the option says.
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
