package io.apexkv.cli.config;

import io.apexkv.console.text.Amounts;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks {@code --memory} against the machine's memory. With too high a value, the OOM killer stops
 * the node once its data has grown, long after startup.
 *
 * @param bytes the physical memory, or the lowest limit of this process's cgroup and its parents
 */
public record MachineMemory(long bytes) {

  /** The default of {@code --memory} on machines with enough memory. */
  private static final long DEFAULT_BYTES = 1L << 30;

  /** Java's heap of 256 MiB, its code, and the usual buffers of connections. */
  private static final long OVERHEAD_BYTES = 384L << 20;

  private static final long MIN_BYTES = 128L << 20;

  /** Detects this machine's memory; unlimited if the JVM does not report it. */
  public static MachineMemory detect() {
    long reported =
        ManagementFactory.getOperatingSystemMXBean()
                    instanceof com.sun.management.OperatingSystemMXBean system
                && system.getTotalMemorySize() > 0
            ? system.getTotalMemorySize()
            : Long.MAX_VALUE;
    return new MachineMemory(Math.min(reported, CgroupMemory.limitBytes(Path.of("/"))));
  }

  /** The part that no process uses now, as far as Linux reports it. */
  public long availableBytes() {
    try (Stream<String> lines = Files.lines(Path.of("/proc/meminfo"))) {
      return lines
          .filter(line -> line.startsWith("MemAvailable:"))
          .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
          .reduce(bytes, Math::min);
    } catch (IOException otherSystem) {
      return bytes;
    }
  }

  /** A reduced default for {@code --memory}, if the normal default does not fit. */
  Optional<String> smallerDefault() {
    return fittingBytes() < DEFAULT_BYTES ? Optional.of(fittingSize()) : Optional.empty();
  }

  /** The warning for a {@code --memory} that does not fit. */
  public Optional<String> warning(long memoryBytes) {
    if (memoryBytes <= bytes - OVERHEAD_BYTES) {
      return Optional.empty();
    }
    return Optional.of(
        ("--memory is %s, and Java needs %s besides, but this machine or container has %s. The"
                + " system may kill the node when its data grows. %s")
            .formatted(
                Amounts.bytes(memoryBytes),
                Amounts.bytes(OVERHEAD_BYTES),
                Amounts.bytes(bytes),
                bytes < MIN_BYTES + OVERHEAD_BYTES
                    ? "Give it at least " + Amounts.bytes(MIN_BYTES + OVERHEAD_BYTES) + "."
                    : "Give at most --memory " + fittingSize() + "."));
  }

  private long fittingBytes() {
    return Math.max(MIN_BYTES, bytes - OVERHEAD_BYTES);
  }

  private String fittingSize() {
    return (fittingBytes() >> 20) + "m";
  }
}
