package io.apexkv.bench.load;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** CPU time and disk writes of a target's processes and of this one, from a moment on. */
public final class CpuMeter {

  /**
   * CPU time of one process.
   *
   * @param process its name for a person
   */
  record Used(String process, long nanos, long writtenBytes) {}

  private static final String WRITTEN = "write_bytes: ";

  private final List<Target.Server> processes;
  private final long[] before;
  private final long[] writtenBefore;

  private CpuMeter(List<Target.Server> processes) {
    this.processes = processes;
    this.before = new long[processes.size()];
    writtenBefore = new long[processes.size()];
    for (int i = 0; i < before.length; i++) {
      before[i] = nanosOf(processes.get(i).pid());
      writtenBefore[i] = writtenBytesOf(processes.get(i).pid());
    }
  }

  /** Begins to count. */
  static CpuMeter start(List<Target.Server> servers) {
    List<Target.Server> processes = new ArrayList<>(servers);
    processes.add(new Target.Server("client", ProcessHandle.current().pid()));
    return new CpuMeter(processes);
  }

  /** What each used since; the client last. */
  List<Used> used() {
    List<Used> used = new ArrayList<>();
    for (int i = 0; i < before.length; i++) {
      Target.Server process = processes.get(i);
      long nanos = nanosOf(process.pid()) - before[i];
      long bytes = writtenBytesOf(process.pid()) - writtenBefore[i];
      // One that has ended tells none.
      used.add(new Used(process.name(), Math.max(0, nanos), Math.max(0, bytes)));
    }
    return used;
  }

  /** User and system time, which Linux counts in steps of 10 ms (/proc/PID/stat). */
  public static long nanosOf(long pid) {
    return ProcessHandle.of(pid)
        .flatMap(process -> process.info().totalCpuDuration())
        .map(Duration::toNanos)
        .orElse(0L);
  }

  /** The CPU time of a JVM's JIT compilers; 0 where the system does not report it. */
  public static long compilerNanosOf(long pid) {
    try {
      return nanosByThread(pid, true).values().stream().mapToLong(Long::longValue).sum();
    } catch (IOException unknown) {
      return 0;
    }
  }

  /** The CPU time of each JIT compiler thread of a process, or of each other thread. */
  public static Map<Path, Long> nanosByThread(long pid, boolean ofCompilers) throws IOException {
    Map<Path, Long> nanos = new HashMap<>();
    try (DirectoryStream<Path> threads =
        Files.newDirectoryStream(Path.of("/proc/" + pid, "task"))) {
      for (Path thread : threads) {
        try {
          if (Files.readString(thread.resolve("comm")).contains(" Compiler") == ofCompilers) {
            nanos.put(thread, threadNanos(thread));
          }
        } catch (IOException exited) {
          // the thread has just exited
        }
      }
    }
    return nanos;
  }

  /** The CPU time of a thread, by its directory in /proc; 0 if it has exited. */
  public static long threadNanos(Path thread) {
    try {
      return Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0]);
    } catch (IOException exited) {
      return 0;
    }
  }

  /** What it has sent to block devices; 0 where the system does not tell. */
  private static long writtenBytesOf(long pid) {
    return ioCounter(pid, WRITTEN);
  }

  /** The bytes that a process has read from block devices. */
  public static long readBytesOf(long pid) {
    return ioCounter(pid, "read_bytes: ");
  }

  private static long ioCounter(long pid, String label) {
    try {
      return Files.readAllLines(Path.of("/proc", Long.toString(pid), "io")).stream()
          .filter(line -> line.startsWith(label))
          .mapToLong(line -> Long.parseLong(line.substring(label.length())))
          .sum();
    } catch (IOException unknown) {
      return 0;
    }
  }
}
