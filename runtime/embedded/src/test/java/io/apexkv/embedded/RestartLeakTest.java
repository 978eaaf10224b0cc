package io.apexkv.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.File;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.ForkJoinWorkerThread;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Tag("long")
@EnabledOnOs(OS.LINUX)
class RestartLeakTest {
  /** What the process holds. The JDK's own pools grow and shrink, so their threads do not count. */
  private record Usage(long threads, long files, long heapKib, long directKib, long residentKib) {
    static Usage now() throws IOException {
      System.gc();
      return new Usage(
          Thread.getAllStackTraces().keySet().stream()
              .filter(thread -> !(thread instanceof ForkJoinWorkerThread))
              .count(),
          Objects.requireNonNull(new File("/proc/self/fd").list()).length,
          ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 10,
          ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                  .mapToLong(BufferPoolMXBean::getMemoryUsed)
                  .sum()
              >> 10,
          Long.parseLong(
              Files.readString(Path.of("/proc/self/status"))
                  .split("VmRSS:|kB\\nRssAnon")[1]
                  .strip()));
    }

    /** One leaked chunk per start would add 400 MiB. The allowance is for malloc and the heap. */
    boolean exceeds(Usage before) {
      return threads > before.threads
          || files > before.files
          || heapKib > before.heapKib + (4 << 10)
          || directKib > before.directKib + (1 << 10)
          || residentKib > before.residentKib + (300 << 10);
    }
  }

  @Test
  void aHundredStartsLeakNothing(@TempDir Path directory) throws Exception {
    startAndClose(directory, 1);
    Usage before = Usage.now();
    for (int start = 2; start <= 100; start++) {
      startAndClose(directory, start);
    }
    for (int i = 0; i < 100 && Usage.now().exceeds(before); i++) {
      Thread.sleep(100); // cleaners and idle threads finish in the background
    }
    Usage after = Usage.now();
    System.out.println(before + " -> " + after);
    assertFalse(after.exceeds(before), before + " -> " + after);
  }

  private static void startAndClose(Path directory, int start) {
    try (ApexNode node = ApexNode.start(directory);
        var lock = node.client().lock("lock")) {
      assertEquals(start, lock.fenced().increment("starts", 1));
    }
  }
}
