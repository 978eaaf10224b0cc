package io.apexkv.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CgroupMemoryTest {

  @TempDir Path root;

  private void write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), text + "\n");
  }

  @Test
  void theLowestLimitOfAllParentsCounts() throws IOException {
    assertEquals(Long.MAX_VALUE, CgroupMemory.limitBytes(root));
    write("proc/self/cgroup", "0::/a.slice/b.slice/c.service");
    write("sys/fs/cgroup/a.slice/b.slice/c.service/memory.max", "max");
    write("sys/fs/cgroup/a.slice/b.slice/memory.max", "900");
    write("sys/fs/cgroup/a.slice/memory.max", "600");

    assertEquals(600, CgroupMemory.limitBytes(root));
  }

  @Test
  void aContainerOfVersion1SeesOnlyItsOwnCgroup() throws IOException {
    write("proc/self/cgroup", "5:cpu,cpuacct:/pod/one\n4:memory:/pod/one\n0::/");
    write("sys/fs/cgroup/memory/memory.stat", "cache 5\nhierarchical_memory_limit 700\nrss 6");

    assertEquals(700, CgroupMemory.limitBytes(root));
  }
}
