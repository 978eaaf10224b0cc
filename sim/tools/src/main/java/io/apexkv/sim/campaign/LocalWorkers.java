package io.apexkv.sim.campaign;

import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Runs seeds on threads of this process.
 *
 * @param jobs the maximum number of threads, at least 1
 * @param prepared from {@link SeedWork#prepare}
 */
public record LocalWorkers(int jobs, LongFunction<Totals> prepared) implements Workers {

  @Override
  public void run(SeedQueue seeds, Consumer<Totals> ended) throws InterruptedException {
    long threads = Math.min(jobs, seeds.left());
    ExecutorService pool =
        Executors.newThreadPerTaskExecutor(Thread.ofPlatform().name("sim-", 0).daemon().factory());
    try {
      CompletionService<Void> ends = new ExecutorCompletionService<>(pool);
      for (int i = 0; i < threads; i++) {
        var _ = ends.submit(() -> work(seeds, ended), null);
      }
      for (int i = 0; i < threads; i++) {
        ends.take().get();
      }
    } catch (ExecutionException died) {
      throw died.getCause() instanceof CampaignAborted known
          ? known
          : new CampaignAborted("a thread died of " + died.getCause(), died);
    } finally {
      pool.shutdownNow();
    }
  }

  private void work(SeedQueue seeds, Consumer<Totals> ended) {
    for (SeedSet seed = seeds.take(1);
        !seed.isEmpty() && !Thread.currentThread().isInterrupted();
        seed = seeds.take(1)) {
      ended.accept(SeedWork.run(prepared, seed));
    }
  }
}
