package io.apexkv.bench;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.console.shell.ShutdownHooks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Equal CPU quotas for processes: one cgroup (v1) for each, below this process's own. */
final class CpuQuotas implements AutoCloseable {
  /** Shorter than Linux's default of 100 ms, because a commit waits for throttled replicas. */
  private static final int PERIOD_MICROS = 25_000;

  private final Path parent;
  private final List<Path> cgroups = new ArrayList<>();
  private final Thread onExit = new Thread(this::remove, "remove-cgroups");
  private int used;

  /**
   * Creates empty cgroups.
   *
   * @param root the file system's root, which has {@code proc} and {@code sys}
   * @throws UserMistake if quotas can't be set
   */
  CpuQuotas(Path root, int count, int percent) {
    Runtime.getRuntime().addShutdownHook(onExit);
    try {
      parent = ownCgroup(root);
      for (int i = 0; i < count; i++) {
        create(percent);
      }
    } catch (IOException failed) {
      close();
      throw new UserMistake(
          "can't set CPU quotas: " + failed.getMessage() + ".",
          "--cpu-quota needs Linux with cgroup v1, and write access to /sys/fs/cgroup/cpu.");
    }
  }

  private static Path ownCgroup(Path root) throws IOException {
    for (String line : Files.readAllLines(root.resolve("proc/self/cgroup"))) {
      String[] fields = line.split(":", 3);
      if (List.of(fields[1].split(",", -1)).contains("cpu")) {
        return root.resolve("sys/fs/cgroup/cpu" + fields[2]);
      }
    }
    throw new IOException("there is no cgroup v1 cpu controller");
  }

  private synchronized void create(int percent) throws IOException {
    Path cgroup = Files.createTempDirectory(parent, "apex-bench-");
    cgroups.add(cgroup);
    write(cgroup.resolve("cpu.cfs_period_us"), PERIOD_MICROS);
    write(cgroup.resolve("cpu.cfs_quota_us"), PERIOD_MICROS / 100L * percent);
  }

  /** Moves each process into an unused cgroup. */
  synchronized void limit(List<Long> pids) throws IOException {
    for (long pid : pids) {
      write(cgroups.get(used++).resolve("cgroup.procs"), pid);
    }
  }

  /** Creates no file, so that a directory that is no cgroup fails. */
  private static void write(Path file, long value) throws IOException {
    Files.writeString(file, Long.toString(value), StandardOpenOption.WRITE);
  }

  /** After Ctrl-C, other shutdown hooks are still stopping the processes. */
  private synchronized void remove() {
    Deadline deadline = Deadline.after(Duration.ofSeconds(30));
    while (!cgroups.isEmpty()) {
      try {
        Files.delete(cgroups.getLast());
        cgroups.removeLast();
      } catch (IOException inUse) {
        if (!deadline.pause(Duration.ofMillis(50))) {
          throw new UncheckedIOException(inUse);
        }
      }
    }
  }

  /** Removes the cgroups. Stop their processes first. */
  @Override
  public void close() {
    remove();
    ShutdownHooks.remove(onExit);
  }
}
