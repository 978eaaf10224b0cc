package io.apexkv.bench.growth;

import io.apexkv.bench.load.CpuMeter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures what requests cost a data set's servers, while a bystander writes one key every 5 ms.
 * The counters come from Linux's {@code /proc}.
 */
public record CostMeter<D extends DataSet>(D data, List<Long> pids) implements AutoCloseable {

  private static final long BYSTANDER_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final int MAX_QUIET_POLLS = 600;

  /** CPU time and disk reads per request, and the bystander's longest wait. */
  public record Cost(double cpuMillis, double readKib, double waitMillis, long elapsedNanos) {}

  public static boolean isSupported() {
    return Files.isReadable(Path.of("/proc/self/schedstat"))
        && Files.isReadable(Path.of("/proc/self/io"));
  }

  /** Waits up to 30 s for the compactions that earlier requests have caused. */
  public void awaitIdleDisk() {
    long before = -1;
    for (int i = 0; i < MAX_QUIET_POLLS && before != readBytes(); i++) {
      before = readBytes();
      sleep(QUIET_NANOS);
    }
  }

  /** Repeats a request for so long, and at least once. */
  public Cost repeat(RequestKind.Step<D> request, long nanos) throws IOException {
    AtomicBoolean isOver = new AtomicBoolean();
    FutureTask<Long> bystander = new FutureTask<>(() -> longestWaitNanos(isOver));
    Map<Path, Long> cpuBefore = cpuNanosByThread();
    long readBefore = readBytes();
    Thread.ofPlatform().daemon().start(bystander);
    long beganNanos = System.nanoTime();
    int requests = 0;
    try {
      do {
        request.run(data);
        requests++;
      } while (System.nanoTime() - beganNanos < nanos);
    } finally {
      isOver.set(true);
    }
    long waitNanos;
    try {
      waitNanos = bystander.get();
    } catch (ExecutionException | InterruptedException failed) {
      throw new IOException("the bystander's write failed: " + failed.getMessage(), failed);
    }
    long cpuNanos =
        cpuNanosByThread().entrySet().stream()
            .mapToLong(now -> now.getValue() - cpuBefore.getOrDefault(now.getKey(), 0L))
            .sum();
    return new Cost(
        cpuNanos / 1e6 / requests,
        (readBytes() - readBefore) / 1024.0 / requests,
        waitNanos / 1e6,
        System.nanoTime() - beganNanos);
  }

  /** Sends a request once, and measures its background work for so much longer. */
  public Cost once(RequestKind.Step<D> request, long nanos) throws IOException {
    return repeat(
        _ -> {
          request.run(data);
          sleep(nanos);
          awaitIdleDisk();
        },
        0);
  }

  private long longestWaitNanos(AtomicBoolean isOver) throws IOException {
    long longest = 0;
    do {
      long sentNanos = System.nanoTime();
      data.putAsBystander();
      longest = Math.max(longest, System.nanoTime() - sentNanos);
      sleep(BYSTANDER_PAUSE_NANOS);
    } while (!isOver.get());
    return longest;
  }

  private long readBytes() {
    return pids.stream().mapToLong(CpuMeter::readBytesOf).sum();
  }

  /** Leaves out the JIT compiler, whose work would dominate rounds this short. */
  private Map<Path, Long> cpuNanosByThread() throws IOException {
    Map<Path, Long> nanos = new HashMap<>();
    for (long pid : pids) {
      nanos.putAll(CpuMeter.nanosByThread(pid, false));
    }
    return nanos;
  }

  @Override
  public void close() throws IOException {
    data.close();
  }

  static void sleep(long nanos) {
    for (long end = System.nanoTime() + nanos; end - System.nanoTime() > 0; ) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
  }
}
