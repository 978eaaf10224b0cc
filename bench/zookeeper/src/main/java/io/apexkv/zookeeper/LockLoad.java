package io.apexkv.zookeeper;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Reads commands "NAME THREADS MILLIS CYCLES" from standard input. Each thread locks and unlocks
 * its own lock until either limit is reached. The answer is the total of cycles per second.
 */
final class LockLoad {
  /** Locks and unlocks once. */
  interface Cycle {
    void run() throws Exception;
  }

  private LockLoad() {}

  /** Ends the process when its input ends, or when a request fails. */
  static void serve(Function<String, Cycle> locks) {
    try {
      for (String line = IO.readln(); line != null; line = IO.readln()) {
        IO.println(rate(locks, line.split(" ")));
      }
    } catch (InterruptedException | ExecutionException failed) {
      IO.println(failed);
    } finally {
      Runtime.getRuntime().halt(0);
    }
  }

  private static double rate(Function<String, Cycle> locks, String[] command)
      throws InterruptedException, ExecutionException {
    int threads = Integer.parseInt(command[1]);
    long nanos = TimeUnit.MILLISECONDS.toNanos(Long.parseLong(command[2]));
    long maxCycles = Long.parseLong(command[3]);
    long startNanos = System.nanoTime();
    List<Callable<Long>> tasks = new ArrayList<>();
    for (int thread = 0; thread < threads; thread++) {
      Cycle cycle = locks.apply(command[0] + "-" + thread);
      tasks.add(
          () -> {
            long cycles = 0;
            for (; cycles < maxCycles && System.nanoTime() - startNanos < nanos; cycles++) {
              cycle.run();
            }
            return cycles;
          });
    }
    try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      long total = 0;
      for (Future<Long> cycles : pool.invokeAll(tasks)) {
        total += cycles.get();
      }
      return total * 1e9 / (System.nanoTime() - startNanos);
    }
  }
}
