package io.apexkv.cli.config;

import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.kernel.GossipTiming;
import io.apexkv.kernel.base.Nullable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;

/** The part of {@link NodeOptions} that is about the times of gossip. */
final class GossipOptions {

  private static final int MAX_INTERVAL_MILLIS = 3_600_000;
  private static final int MAX_SUSPICION_MILLIS = 24 * MAX_INTERVAL_MILLIS;
  private static final int MIN_INTERVAL_MILLIS = 5;

  @Option(
      names = "--gossip-interval",
      paramLabel = "MILLIS",
      converter = Durations.InMillis.class,
      defaultValue = "1000",
      description =
          "Interval between failure detector probes, on UDP port --port + 1000. 0 disables"
              + " gossip. Default: ${DEFAULT-VALUE}.")
  private int intervalMillis;

  @Option(
      names = "--gossip-timeout",
      paramLabel = "MILLIS",
      converter = Durations.InMillis.class,
      description =
          "Timeout of a direct probe, after which peers probe indirectly. Default: a fifth"
              + " of the interval.")
  private @Nullable Integer timeoutMillis;

  @Option(
      names = "--suspicion-min",
      paramLabel = "MILLIS",
      converter = Durations.InMillis.class,
      description =
          "Time until gossip declares a server dead if many peers suspect it. Default: 4"
              + " intervals.")
  private @Nullable Integer minSuspicionMillis;

  @Option(
      names = "--suspicion-max",
      paramLabel = "MILLIS",
      converter = Durations.InMillis.class,
      description =
          "Time until gossip declares a server dead if one peer suspects it. Default: 6"
              + " times --suspicion-min.")
  private @Nullable Integer maxSuspicionMillis;

  /**
   * What these options say.
   *
   * @throws UserMistake if one is out of range
   */
  GossipTiming timing() {
    if (intervalMillis == 0) {
      return GossipTiming.OFF;
    }
    int interval = intervalMillis;
    OptionRange.require("--gossip-interval", interval, MIN_INTERVAL_MILLIS, MAX_INTERVAL_MILLIS);
    int timeout = timeoutMillis == null ? interval / 5 : timeoutMillis;
    OptionRange.require("--gossip-timeout", timeout, 1, interval / 3);
    int min = minSuspicionMillis == null ? 4 * interval : minSuspicionMillis;
    OptionRange.require("--suspicion-min", min, 2 * interval, MAX_SUSPICION_MILLIS);
    int max = maxSuspicionMillis == null ? 6 * min : maxSuspicionMillis;
    OptionRange.require("--suspicion-max", max, min, 6 * MAX_SUSPICION_MILLIS);
    return new GossipTiming(nanos(interval), nanos(timeout), nanos(min), nanos(max));
  }

  private static long nanos(int millis) {
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }
}
