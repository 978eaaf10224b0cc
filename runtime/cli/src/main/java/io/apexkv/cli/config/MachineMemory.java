package io.apexkv.cli.config;

import io.apexkv.console.text.Amounts;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/**
 * How much {@code --memory} a node can have here. Beyond that, the system kills the node when its
 * data has grown, long after the start.
 *
 * @param bytes the memory of the machine, or the limit of this process's cgroup if that is lower
 */
public record MachineMemory(long bytes) {

  /** The default of {@code --memory} where there is room for it. */
  private static final long USUAL_BYTES = 1L << 30;

  /** Java's heap of 256 MiB, its code, and the usual buffers of connections. */
  private static final long BESIDES_BYTES = 384L << 20;

  private static final long LEAST_BYTES = 128L << 20;

  /** Without a limit if Java does not tell. */
  public static MachineMemory here() {
    return ManagementFactory.getOperatingSystemMXBean()
                instanceof com.sun.management.OperatingSystemMXBean system
            && system.getTotalMemorySize() > 0
        ? new MachineMemory(system.getTotalMemorySize())
        : new MachineMemory(Long.MAX_VALUE);
  }

  /** The default of {@code --memory}, if the usual one does not fit. */
  Optional<String> smallerDefault() {
    return fittingBytes() < USUAL_BYTES ? Optional.of(fittingSize()) : Optional.empty();
  }

  /** What to say of a {@code --memory} that does not fit. */
  public Optional<String> warning(long memoryBytes) {
    if (memoryBytes <= bytes - BESIDES_BYTES) {
      return Optional.empty();
    }
    return Optional.of(
        ("--memory is %s, and Java needs %s besides, but this machine or container has %s. The"
                + " system may kill the node when its data grows. %s")
            .formatted(
                Amounts.bytes(memoryBytes),
                Amounts.bytes(BESIDES_BYTES),
                Amounts.bytes(bytes),
                bytes < LEAST_BYTES + BESIDES_BYTES
                    ? "Give it at least " + Amounts.bytes(LEAST_BYTES + BESIDES_BYTES) + "."
                    : "Give at most --memory " + fittingSize() + "."));
  }

  private long fittingBytes() {
    return Math.max(LEAST_BYTES, bytes - BESIDES_BYTES);
  }

  private String fittingSize() {
    return (fittingBytes() >> 20) + "m";
  }
}
