package io.apexkv.bench.etcd;

import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** Runs a fixed number of calls on several threads, and measures their throughput. */
public final class ParallelCalls {

  /** One of the calls. */
  @FunctionalInterface
  public interface NumberedCall {
    void run(int number) throws IOException;
  }

  private ParallelCalls() {}

  /** Runs calls 0 to {@code count - 1}, stopping at the first failure. Returns calls per second. */
  public static double perSecond(int threads, int count, NumberedCall call) throws IOException {
    AtomicInteger next = new AtomicInteger();
    AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    Runnable work =
        () -> {
          try {
            for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
              call.run(i);
            }
          } catch (IOException | RuntimeException failed) {
            failure.compareAndSet(null, failed);
            next.set(count);
          }
        };
    long beganNanos = System.nanoTime();
    try (ExecutorService pool = Executors.newCachedThreadPool()) {
      for (int thread = 0; thread < threads; thread++) {
        pool.execute(work);
      }
    }
    Exception failed = failure.get();
    if (failed != null) {
      throw new IOException("a request failed: " + failed.getMessage(), failed);
    }
    return count * 1e9 / (System.nanoTime() - beganNanos);
  }
}
