package io.apexkv.sim.campaign;

import java.io.IOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A simulation campaign: runs many seeds on workers, and sums results on the calling thread. */
public final class Campaign {

  /** Receives a campaign's events, on the thread that runs the campaign. */
  public interface Listener {

    /** Some seeds have ended. They are counted only if this returns. */
    void ended(Totals some) throws IOException;

    /** Reports the current state: after each result, and otherwise several times a second. */
    void progressed(CampaignSummary summary) throws IOException;
  }

  private static final long POLL_MILLIS = 50;

  /** The capacity of the result queue. Workers block when it is full. */
  private static final int BACKLOG = 1024;

  private final BlockingQueue<Totals> results = new ArrayBlockingQueue<>(BACKLOG);
  private final CampaignSummary before;
  private final Totals totals = new Totals();
  private final long startNanos = System.nanoTime();
  private boolean hasEnded;

  /** Resumes from a summary, without modifying it. */
  public Campaign(CampaignSummary before) {
    this.before = before;
    totals.add(before.totals());
  }

  /**
   * Runs until the workers are done.
   *
   * @param isStopped whether to return at once, discarding the seeds in flight
   * @throws CampaignAborted if the workers can't continue
   */
  public void run(Workers workers, SeedQueue seeds, Listener listener, BooleanSupplier isStopped)
      throws IOException, InterruptedException {
    FutureTask<Boolean> work =
        new FutureTask<>(
            () -> {
              workers.run(seeds, this::deliver);
              return true;
            });
    Thread.ofPlatform().name("campaign").daemon().start(work);
    try {
      while (!isStopped.getAsBoolean()) {
        if (work.isDone() && results.isEmpty()) {
          work.get();
          hasEnded = true;
          return;
        }
        Totals some = results.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
        if (some != null) {
          listener.ended(some);
          totals.add(some);
          seeds.ended(some.seeds());
          if (totals.coverage().isSampleDue(elapsedNanos())) {
            totals.sampleCoverage(elapsedNanos());
          }
        }
        listener.progressed(summary());
      }
    } catch (ExecutionException died) {
      throw switch (died.getCause()) {
        case CampaignAborted known -> known;
        case CampaignRefused known -> known;
        case null, default -> new IllegalStateException("the workers died", died);
      };
    } finally {
      work.cancel(true);
      totals.sampleCoverage(elapsedNanos());
    }
  }

  private void deliver(Totals some) {
    try {
      results.put(some);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** The summary of the finished seeds. Its totals change while the campaign runs. */
  public CampaignSummary summary() {

    return new CampaignSummary(before.build(), before.options(), totals, elapsedNanos(), !hasEnded);
  }

  private long elapsedNanos() {
    return before.elapsedNanos() + System.nanoTime() - startNanos;
  }
}
