package io.apexkv.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.console.command.UserMistake;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CpuQuotasTest {
  @ParameterizedTest
  @ValueSource(strings = {"0::/", "3:cpuset:/", "1:cpu,cpuacct:/", "1:cpu:/missing"})
  void withoutAControllerItFailsAndLeavesNothing(String cgroup, @TempDir Path root)
      throws IOException {
    Path plain = Files.createDirectories(root.resolve("sys/fs/cgroup/cpu"));
    Files.writeString(Files.createDirectories(root.resolve("proc/self")).resolve("cgroup"), cgroup);
    UserMistake error = assertThrows(UserMistake.class, () -> new CpuQuotas(root, 2, 20));
    assertTrue(error.toString().contains("can't set CPU quotas"), error::toString);
    try (var left = Files.list(plain)) {
      assertEquals(0, left.count());
    }
  }
}
