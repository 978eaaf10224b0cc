package io.apexkv.sim.campaign;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Executes the seeds of a campaign, on local threads or on other machines. */
public interface Workers {

  /** Creates workers on other machines. */
  interface Remote {

    /**
     * @param master the cluster, if the command line names one
     * @param classPath the user's folders and jars
     * @throws CampaignRefused if it is clear that there is no such cluster
     */
    Workers at(Optional<String> master, SeedWork work, List<Path> classPath);
  }

  /**
   * Takes seeds until the queue is exhausted, and returns when all have finished.
   *
   * @param ended receives the result of each seed exactly once, on any thread. One call has at most
   *     {@link Totals#MAX_FAILURES} seeds.
   * @throws CampaignAborted if the workers can't continue
   */
  void run(SeedQueue seeds, Consumer<Totals> ended) throws InterruptedException;
}
