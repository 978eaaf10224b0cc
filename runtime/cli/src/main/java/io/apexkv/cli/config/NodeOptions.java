package io.apexkv.cli.config;

import io.apexkv.console.command.ByteSize;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.http.HttpSettings;
import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.ReadLeaseMode;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.tls.ServerTls;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * The settings of a node: options that {@code node} and {@code up} share.
 *
 * <p>{@code up} saves these options, and passes them to every node that it starts. So an option
 * that you add here works in both commands.
 */
public final class NodeOptions {

  private static final int MAX_ELECTION_TIMEOUT_MILLIS = 3_600_000;
  private static final long MAX_SEGMENT_BYTES = 1 << 30;
  private static final int HEARTBEATS_PER_TIMEOUT = 5;
  private static final long LEAST_LOG_FILE_BYTES = 64 << 10;

  /**
   * TCP repeats a lost packet after 200 ms at the earliest, and again after 400 ms. The heartbeats
   * also satisfy a peer that has the timeout of loopback.
   */
  private static final Timing NETWORK_TIMING =
      new Timing(TimeUnit.SECONDS.toNanos(1), TimeUnit.MILLISECONDS.toNanos(100));

  private static final List<String> LEVELS = List.of("error", "warn", "info", "debug", "trace");

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      defaultValue = "1g",
      converter = ByteSize.class,
      description =
          "A node's memory for memtables, block cache and recent log entries, like 512m."
              + " Default: ${DEFAULT-VALUE}, or less if the machine or container is small.")
  private long memoryBytes;

  @Option(
      names = "--memory-only",
      arity = "0..1",
      defaultValue = "false",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description =
          "Rejects new values when --memory is full, instead of flushing keys to SSTables."
              + " Default: false.")
  private boolean isMemoryOnly;

  @Option(
      names = "--lease-reads",
      arity = "0..1",
      defaultValue = "false",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description =
          "Serves reads under a leader lease, without a quorum round trip. Unsafe if a"
              + " machine's monotonic clock can stop. Default: false.")
  private boolean usesLeases;

  @Option(
      names = "--spill-at",
      paramLabel = "SIZE",
      defaultValue = "0",
      converter = ByteSize.class,
      description =
          "For tests: the memtable size that triggers a flush. Default: 0, only under"
              + " memory pressure.")
  private long spillAtBytes;

  @Option(
      names = "--log-budget",
      paramLabel = "SIZE",
      defaultValue = "8g",
      converter = ByteSize.class,
      description =
          "Disk space for the write-ahead log, excluding snapshots, like 512m. A small disk"
              + " lowers it, and a slow snapshot may double it. Default: ${DEFAULT-VALUE}.")
  private long logBudgetBytes;

  @Option(
      names = "--durability",
      paramLabel = "MODE",
      defaultValue = "durable",
      description =
          "When a write is acknowledged. durable: a quorum has it on disk. strict: the"
              + " leader too. unsafe: a quorum has it in memory, so crashes can lose it. Default:"
              + " ${DEFAULT-VALUE}.")
  private String durability;

  @Option(
      names = "--segment-bytes",
      paramLabel = "SIZE",
      defaultValue = "64m",
      converter = ByteSize.class,
      description = "Size of each write-ahead log segment. Default: ${DEFAULT-VALUE}.")
  private long segmentBytes;

  @Option(
      names = "--tail-bytes",
      paramLabel = "SIZE",
      converter = ByteSize.class,
      description =
          "Memory for caching recent log entries. Default: a 64th of --memory, 8m to 64m.")
  private @Nullable Long tailBytes;

  @Option(
      names = "--election-timeout",
      paramLabel = "MILLIS",
      converter = Durations.InMillis.class,
      description =
          "Raft election timeout, randomized up to twice this value. Default: 1000, or 150 if all"
              + " nodes are on loopback.")
  private @Nullable Integer electionTimeoutMillis;

  @Option(
      names = "--log-level",
      paramLabel = "LEVEL",
      defaultValue = "info",
      description = "Log verbosity: error, warn, info, debug or trace. Default: ${DEFAULT-VALUE}.")
  private String logLevel;

  @Option(
      names = "--log-file-size",
      paramLabel = "SIZE",
      defaultValue = "64m",
      converter = ByteSize.class,
      description =
          "Maximum total size of the log file and its rotated files (.1 to .4). Default:"
              + " ${DEFAULT-VALUE}.")
  private long logFileBytes;

  @Option(
      names = "--secure",
      arity = "0..1",
      defaultValue = "false",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description =
          "Requires TLS and authentication. 'up' creates the certificates and cluster key;"
              + " 'node' refuses to start without them. Default: false.")
  private boolean isSecure;

  @Mixin private CompatibilityOptions compatibility;
  @Mixin private GossipOptions gossip;
  @Mixin private HttpOptions http;
  @Mixin private RedisOptions redis;

  /**
   * Reads options that {@code up} saved.
   *
   * @param given names without dashes, and their values; the rest has its default
   * @throws UserMistake if a node would refuse them
   */
  public static NodeOptions of(Map<String, String> given) {
    NodeOptions options = new NodeOptions();
    try {
      new CommandLine(options).parseArgs(arguments(given).toArray(String[]::new));
    } catch (ParameterException wrong) {
      throw new UserMistake(wrong.getMessage() + ".", "To see all options: ./apex help up");
    }
    return options;
  }

  /** Those of these options that a command was given: names without dashes, and their values. */
  public static Map<String, String> given(CommandSpec command) {
    ParseResult parsed = command.commandLine().getParseResult();
    Map<String, String> given = new TreeMap<>();
    for (OptionSpec option : CommandSpec.forAnnotatedObject(new NodeOptions()).options()) {
      OptionSpec matched = parsed.matchedOption(option.longestName());
      if (matched != null) {
        given.put(option.longestName().substring(2), savedText(matched));
      }
    }
    return given;
  }

  /** The value in a form that every release reads, so that a rollback can start the cluster. */
  private static String savedText(OptionSpec option) {
    String typed = option.originalStringValues().getLast();
    boolean isPlainSize = option.paramLabel().equals("SIZE") && typed.matches("(?i)\\d+[kmg]");
    return isPlainSize ? typed : Objects.toString(option.getValue());
  }

  /** The arguments for {@code apex node} that say the same. */
  public static List<String> arguments(Map<String, String> given) {
    return given.entrySet().stream()
        .map(one -> "--" + one.getKey() + "=" + one.getValue())
        .toList();
  }

  /**
   * The settings of HTTP.
   *
   * @throws UserMistake if one is invalid
   */
  public HttpSettings http() {
    return http.settings();
  }

  /**
   * Checks each option alone.
   *
   * @throws UserMistake if one is invalid
   */
  public void requireValid() {
    checkRanges();
    durability();
    compatibility.chosen();
    gossip.timing();
    redis.atomicity();
    http.settings();
  }

  /**
   * Returns the TLS of a node if it is what {@code --secure} asks for.
   *
   * @throws UserMistake if it is less
   */
  public ServerTls requireMet(ServerTls tls) {
    if (isSecure && !tls.requiresAuthentication()) {
      throw new UserMistake(
          "--secure is given, but this node would let clients in without a certificate.",
          "Give --tls-cert, --tls-key and --tls-client-ca, and no --client-tls prefer.");
    }
    return tls;
  }

  /** How important a message must be to be written. */
  public String logLevel() {
    return logLevel;
  }

  /** What the file of messages may take of the disk, with its older parts; in bytes. */
  public long logFileBytes() {
    return logFileBytes;
  }

  /** Memory for values and the log's tail, in bytes. */
  public long memoryBytes() {
    return memoryBytes;
  }

  /**
   * The settings of a node, with what these options say.
   *
   * @throws UserMistake if an option is out of range, or they are not possible together
   */
  public NodeSettings applyTo(NodeSettings settings) {
    checkRanges();
    try {
      Limits usual = Limits.forMemory(memoryBytes);
      Limits limits =
          usual
              .but()
              .walSegmentBytes(Math.toIntExact(segmentBytes))
              .logBudgetBytes(logBudgetBytes)
              .tailBytes(tailBytes == null ? usual.tailBytes() : tailBytes)
              .build();
      Timing timing =
          raftTiming(settings)
              .with(gossip.timing())
              .withScrubs(TimeUnit.DAYS.toNanos(1))
              .with(usesLeases ? ReadLeaseMode.USED : ReadLeaseMode.HONOURED);
      return settings
          .withLimits(limits, timing, memoryBytes)
          .withSpilling(
              new MemtableFlushPolicy(
                  isMemoryOnly
                      ? MemtableFlushPolicy.Mode.MEMORY_ONLY
                      : MemtableFlushPolicy.Mode.ALWAYS,
                  spillAtBytes == 0 ? Long.MAX_VALUE : spillAtBytes))
          .withDurability(durability())
          .withRedisAtomicity(redis.atomicity())
          .withCompatibility(compatibility.chosen());
    } catch (IllegalArgumentException | ArithmeticException wrong) {
      throw new UserMistake(
          "these options do not work together: " + wrong.getMessage() + ".",
          "See 'apex node --help'.");
    }
  }

  private Timing raftTiming(NodeSettings settings) {
    if (electionTimeoutMillis == null) {
      return settings.isOnLoopback() ? Timing.DEFAULT : NETWORK_TIMING;
    }
    long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(electionTimeoutMillis);
    return new Timing(timeoutNanos, timeoutNanos / HEARTBEATS_PER_TIMEOUT);
  }

  private DurabilityMode durability() {
    for (DurabilityMode mode : DurabilityMode.values()) {
      if (mode.label().equalsIgnoreCase(durability)) {
        return mode;
      }
    }
    throw new UserMistake(
        "--durability is '" + durability + "', expected strict, durable or unsafe.",
        "The default is durable.");
  }

  /** Checks each option alone, so that the message can name the wrong one. */
  private void checkRanges() {
    if (!LEVELS.contains(logLevel.toLowerCase(Locale.ROOT))) {
      throw new UserMistake(
          "--log-level is '" + logLevel + "', expected one of " + String.join(", ", LEVELS) + ".",
          "Choose one of these.");
    }
    if (logFileBytes < LEAST_LOG_FILE_BYTES) {
      throw new UserMistake(
          "--log-file-size is "
              + logFileBytes
              + " bytes, expected at least "
              + LEAST_LOG_FILE_BYTES
              + ".",
          "The default is 64m.");
    }
    if (electionTimeoutMillis != null
        && (electionTimeoutMillis < 1 || electionTimeoutMillis > MAX_ELECTION_TIMEOUT_MILLIS)) {
      throw new UserMistake(
          "--election-timeout is "
              + electionTimeoutMillis
              + " ms, expected 1 to "
              + MAX_ELECTION_TIMEOUT_MILLIS
              + " ms.",
          "The default is 1000, or 150 on loopback.");
    }
    if (segmentBytes < 1
        || segmentBytes > MAX_SEGMENT_BYTES
        || segmentBytes % Memory.ALIGNMENT_BYTES != 0) {
      throw new UserMistake(
          "--segment-bytes is "
              + segmentBytes
              + ", expected a multiple of "
              + Memory.ALIGNMENT_BYTES
              + " up to "
              + MAX_SEGMENT_BYTES
              + ".",
          "The default is 64m.");
    }
    if (logBudgetBytes < 2 * segmentBytes) {
      throw new UserMistake(
          "--log-budget is "
              + logBudgetBytes
              + " bytes, expected at least two segments: "
              + 2 * segmentBytes
              + " bytes.",
          "The default is 8g.");
    }
  }
}
