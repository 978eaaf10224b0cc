package io.apexkv.bench.growth;

import io.apexkv.bench.load.CpuMeter;
import io.apexkv.console.shell.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Measures what requests cost a store's servers, including the background work that follows them.
 * It waits for that work on another thread, so other stores can take their turns meanwhile.
 */
public final class CostMeter {

  private static final Duration QUIET = Duration.ofMillis(20);
  private static final Duration MAX_SETTLING = Duration.ofSeconds(10);
  private static final Map<Long, ProcessClock> CLOCKS = new ConcurrentHashMap<>();

  private final Supplier<List<Long>> pids;
  private CompletableFuture<?> settled = CompletableFuture.completedFuture(0);

  /** Per request. */
  record Cost(double cpuMillis, double readKib, double wallMillis) {}

  /** Sends requests, and returns their number. */
  interface Work {
    int run() throws IOException;
  }

  CostMeter(Supplier<List<Long>> pids) {
    this.pids = pids;
  }

  public static boolean isSupported() {
    return Files.isReadable(Path.of("/proc/self/schedstat"))
        && Files.isReadable(Path.of("/proc/self/io"));
  }

  /**
   * Waits for the servers to settle, and does the work.
   *
   * @param clients processes whose CPU time during the work counts too
   * @param linger how late background work may begin
   */
  CompletableFuture<Cost> measure(Work work, List<Long> clients, Duration linger)
      throws IOException {
    settled.handle((_, _) -> 0).join(); // the earlier turn reports its own failure
    Map<Long, Long> serversBefore = cpuNanos(pids.get());
    long readBefore = readBytes();
    Map<Long, Long> clientsBefore = cpuNanos(clients);
    long beganNanos = System.nanoTime();
    double requests = work.run();
    long wallNanos = System.nanoTime() - beganNanos;
    long clientNanos = nanosSince(clientsBefore, clients);
    Supplier<Cost> cost =
        () -> {
          settle(linger);
          return new Cost(
              (clientNanos + nanosSince(serversBefore, pids.get())) / 1e6 / requests,
              (readBytes() - readBefore) / 1024.0 / requests,
              wallNanos / 1e6 / requests);
        };
    CompletableFuture<Cost> result =
        CompletableFuture.supplyAsync(cost, Thread.ofPlatform().daemon()::start);
    settled = result;
    return result;
  }

  /** Waits until the servers use under a tenth of a core, and read nothing. */
  private void settle(Duration linger) {
    sleep(linger);
    for (Deadline end = Deadline.after(MAX_SETTLING); !end.hasPassed(); ) {
      Map<Long, Long> before = cpuNanos(pids.get());
      long read = readBytes();
      sleep(QUIET);
      if (nanosSince(before, pids.get()) < QUIET.toNanos() / 10 && read == readBytes()) {
        return;
      }
    }
  }

  private long readBytes() {
    return pids.get().stream().mapToLong(CpuMeter::readBytesOf).sum();
  }

  private static Map<Long, Long> cpuNanos(List<Long> pids) {
    return pids.stream()
        .collect(
            Collectors.toMap(
                pid -> pid, pid -> CLOCKS.computeIfAbsent(pid, ProcessClock::new).nanos()));
  }

  /** A process that has started since then counts from its start. */
  private static long nanosSince(Map<Long, Long> before, List<Long> pids) {
    return cpuNanos(pids).entrySet().stream()
        .mapToLong(now -> now.getValue() - before.getOrDefault(now.getKey(), 0L))
        .sum();
  }

  static void sleep(Duration span) {
    Deadline.after(span).await(span, () -> false);
  }
}
