package io.apexkv.bench.command;

import io.apexkv.bench.Preset;
import io.apexkv.bench.load.Load;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that shape a load, shared by the commands that run one. */
final class LoadOptions {

  private static final String CUSTOM = "custom";
  private static final int MOST_IN_FLIGHT = 1 << 16;

  /** This process keeps them in buffers. */
  private static final long MOST_BYTES_IN_FLIGHT = 512L << 20;

  private static final int MOST_VALUE_BYTES = 1 << 20;
  private static final int WARM_UP_SECONDS = 3;

  /** A few thousand requests a second take this long until the JIT compilers are done with them. */
  private static final int LONE_WARM_UP_SECONDS = 8;

  @Option(
      names = "--connections",
      paramLabel = "N",
      description = "Connections of a custom load. Default: 8.")
  private @Nullable Integer connections;

  @Option(
      names = "--depth",
      paramLabel = "N",
      description = "In-flight requests per connection of a custom load. Default: 32.")
  private @Nullable Integer depth;

  @Option(
      names = "--read-share",
      paramLabel = "PERCENT",
      description =
          "Percentage of GETs in a custom load, 0 to 100. The rest are PUTs. Default: 50.")
  private @Nullable Integer readPercent;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Requests per second, sent at fixed times (an open loop). Default: the next request is"
              + " sent after an answer (a closed loop).")
  private int rate;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description =
          "Number of different keys. All are written before the load. Default: 100000, or 5000000"
              + " for put-many and get-many.")
  private @Nullable Integer keys;

  @Option(
      names = "--zipf",
      paramLabel = "EXPONENT",
      defaultValue = "0",
      description =
          "Exponent of a Zipf distribution of keys, for example 0.99. Default: 0, uniform.")
  private double zipf;

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      description =
          "Length of each value, at least 8. Keys have 8 bytes. Default: 256, or 64 for put-many"
              + " and get-many.")
  private @Nullable Integer valueBytes;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      converter = Durations.InSeconds.class,
      defaultValue = "5",
      description = "Length of each measurement. Default: ${DEFAULT-VALUE}.")
  private int seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      converter = Durations.InSeconds.class,
      description =
          "Length of the warm-up before each measurement. Default: 3, or 8 for a load with one"
              + " request at a time.")
  private @Nullable Integer warmUpSeconds;

  @Option(
      names = "--threads",
      paramLabel = "N",
      defaultValue = "1",
      description = "Threads that send requests. Default: ${DEFAULT-VALUE}.")
  private int threads;

  @Mixin private ServerDirectory directory;

  /** Whether it is a load of the user's own. */
  private boolean isCustom() {
    return connections != null || depth != null || readPercent != null;
  }

  /**
   * The loads to run, by name.
   *
   * @throws UserMistake if a name is none, or a number is out of its range
   */
  Map<String, Load> loads(List<String> names, List<Preset> usual, boolean sessions) {
    check();
    if (!names.isEmpty() && isCustom()) {
      throw new UserMistake(
          "a named load has its own --connections, --depth and --read-share.",
          "Leave out the names, or these options.");
    }
    Map<String, Load> loads = new LinkedHashMap<>();
    if (isCustom()) {
      loads.put(CUSTOM, load(Preset.Shape.of(8, 32, 50), sessions));
    } else {
      for (Preset preset : names.isEmpty() ? usual : names.stream().map(Preset::named).toList()) {
        loads.put(preset.word(), load(preset.shape(), sessions));
      }
    }
    loads.values().forEach(LoadOptions::checkInFlight);
    return loads;
  }

  private Load load(Preset.Shape usual, boolean sessions) {
    int itsConnections = connections != null ? connections : usual.connections();
    int itsDepth = depth != null ? depth : usual.depth();
    return new Load(
        itsConnections,
        itsDepth,
        keys != null ? keys : usual.keys(),
        valueBytes != null ? valueBytes : usual.valueBytes(),
        readPercent != null ? readPercent : usual.readPercent(),
        zipf,
        sessions,
        rate,
        threads,
        TimeUnit.SECONDS.toNanos(warmUpSeconds(itsConnections * itsDepth)),
        TimeUnit.SECONDS.toNanos(seconds));
  }

  private int warmUpSeconds(int inFlight) {
    if (warmUpSeconds != null) {
      return warmUpSeconds;
    }
    return inFlight == 1 ? LONE_WARM_UP_SECONDS : WARM_UP_SECONDS;
  }

  private void check() {
    requireIfGiven("--connections", connections, 1, 10_000);
    requireIfGiven("--depth", depth, 1, 10_000);
    requireIfGiven("--read-share", readPercent, 0, 100);
    OptionRange.require("--rate", rate, 0, 100_000_000);
    requireIfGiven("--keys", keys, 1, 100_000_000);
    requireIfGiven("--value-bytes", valueBytes, Load.KEY_BYTES, MOST_VALUE_BYTES);
    OptionRange.require("--seconds", seconds, 1, 86_400);
    requireIfGiven("--warm-up", warmUpSeconds, 0, 86_400);
    OptionRange.require("--threads", threads, 1, 64);
    if (!(zipf >= 0 && zipf <= 10)) {
      throw new UserMistake("--zipf is " + zipf + ", expected 0 to 10.", "0.99 is usual.");
    }
  }

  private static void requireIfGiven(String option, @Nullable Integer value, int least, int most) {
    if (value != null) {
      OptionRange.require(option, value, least, most);
    }
  }

  private static void checkInFlight(Load load) {
    if (load.inFlight() > MOST_IN_FLIGHT) {
      throw new UserMistake(
          load.connections()
              + " connections with --depth "
              + load.depth()
              + " keep "
              + load.inFlight()
              + " requests open, expected at most "
              + MOST_IN_FLIGHT
              + ".",
          "Use fewer connections, or a smaller --depth.");
    }
    Load filling = load.filling(0); // is deeper, and every key is written before
    long bytes = (long) filling.inFlight() * filling.valueBytes();
    if (bytes > MOST_BYTES_IN_FLIGHT) {
      throw new UserMistake(
          filling.inFlight()
              + " open requests with values of "
              + filling.valueBytes()
              + " bytes are "
              + (bytes >> 20)
              + " MiB, expected at most "
              + (MOST_BYTES_IN_FLIGHT >> 20)
              + ".",
          "Use smaller --value-bytes, or a smaller --depth.");
    }
  }

  /** Whether the user said where servers keep their data. */
  boolean hasDirectory() {
    return directory.isGiven();
  }

  /**
   * Where servers keep their data; it is there when this returns.
   *
   * @throws UserMistake if it can't be made or written
   */
  Path directory() throws IOException {
    return directory.create();
  }
}
