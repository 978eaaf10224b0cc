package io.apexkv.bench.growth;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class ProcessClockTest {

  private static final long WORK_NANOS = 100_000_000;

  @Test
  @EnabledOnOs(OS.LINUX)
  void aThreadThatHasExitedCounts() throws InterruptedException {
    ProcessClock clock = new ProcessClock(ProcessHandle.current().pid());
    long before = clock.nanos();
    Thread.ofPlatform().start(ProcessClockTest::work).join();
    long used = clock.nanos() - before;
    assertTrue(used >= WORK_NANOS / 2, used + " ns");
  }

  private static void work() {
    while (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() < WORK_NANOS) {
      Thread.onSpinWait();
    }
  }
}
