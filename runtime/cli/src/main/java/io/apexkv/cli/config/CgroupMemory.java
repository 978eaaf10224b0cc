package io.apexkv.cli.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads the memory limits of cgroups. The JVM may miss a parent's, such as a systemd slice's. */
final class CgroupMemory {

  private CgroupMemory() {}

  /**
   * The lowest limit of this process's cgroup and its parents; {@link Long#MAX_VALUE} if none.
   *
   * @param root the directory with {@code proc} and {@code sys}
   */
  static long limitBytes(Path root) {
    long bytes = Long.MAX_VALUE;
    for (String line : lines(root.resolve("proc/self/cgroup"))) {
      String[] fields = line.split(":/?", 3); // hierarchy, controllers, path
      boolean isVersion2 = fields.length == 3 && fields[1].isEmpty();
      if (isVersion2 || (fields.length == 3 && fields[1].equals("memory"))) {
        Path mount = root.resolve("sys/fs/cgroup").resolve(fields[1]);
        Path cgroup = mount.resolve(fields[2]).normalize();
        for (; cgroup != null && cgroup.startsWith(mount); cgroup = cgroup.getParent()) {
          bytes =
              Math.min(bytes, limitIn(cgroup.resolve(isVersion2 ? "memory.max" : "memory.stat")));
        }
      }
    }
    return bytes;
  }

  /** The limit of version 1 includes the parents that a container can't see. */
  private static long limitIn(Path file) {
    return lines(file).stream()
        .filter(line -> line.matches("(hierarchical_memory_limit )?\\d{1,18}"))
        .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException absent) {
      return List.of();
    }
  }
}
