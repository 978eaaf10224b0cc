package io.apexkv.bench.growth;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.apexkv.bench.load.CpuMeter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * A Linux process's CPU time in nanoseconds, without Java's compiler threads. Unlike a sum over its
 * threads, the process's own clock includes the threads that have exited.
 */
final class ProcessClock {

  private static final int MAX_READS = 20;

  @SuppressWarnings("restricted")
  private static final MethodHandle CLOCK_GETTIME =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("clock_gettime"),
              FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS));

  private final long pid;

  /** Also those that have exited, which a compiler does only after it was idle. */
  private final Map<Path, Long> compilers = new HashMap<>();

  ProcessClock(long pid) {
    this.pid = pid;
  }

  synchronized long nanos() {
    try {
      compilers.putAll(CpuMeter.nanosByThread(pid, true));
    } catch (IOException exited) {
      throw new UncheckedIOException("process " + pid + " has exited", exited);
    }
    long total = 0;
    long compiling = compilerNanos();
    // A scheduler tick between the reads would add milliseconds to only one of them.
    for (long before = -1, reads = 0; before != compiling && reads < MAX_READS; reads++) {
      before = compiling;
      total = totalNanos();
      compiling = compilerNanos();
    }
    return total - compiling;
  }

  private long compilerNanos() {
    compilers.replaceAll((thread, last) -> Math.max(last, CpuMeter.threadNanos(thread)));
    return compilers.values().stream().mapToLong(Long::longValue).sum();
  }

  private long totalNanos() {
    int clock = (~(int) pid << 3) | 2; // as clock_getcpuclockid(3) computes it
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment time = arena.allocate(JAVA_LONG, 2);
      if ((int) CLOCK_GETTIME.invokeExact(clock, time) == 0) {
        return time.getAtIndex(JAVA_LONG, 0) * 1_000_000_000 + time.getAtIndex(JAVA_LONG, 1);
      }
    } catch (Throwable impossible) {
      throw new IllegalStateException(impossible);
    }
    throw new UncheckedIOException(new IOException("process " + pid + " has no CPU clock"));
  }
}
