package io.apexkv.sim.spark;

import io.apexkv.sim.campaign.CampaignAborted;
import io.apexkv.sim.campaign.SeedQueue;
import io.apexkv.sim.campaign.SeedSet;
import io.apexkv.sim.campaign.Totals;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaSparkContext;
import scala.concurrent.ExecutionContext;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;
import scala.util.Failure;
import scala.util.Success;
import scala.util.Try;

/**
 * Submits simulation seeds as Spark jobs. Spark schedules their tasks, retries the tasks of a lost
 * executor, and delivers one result per task.
 *
 * <p>One large job could not stop on time without losing the seeds in flight. So each job has one
 * task per core, and the next job waits in Spark's queue meanwhile.
 */
final class SeedJobs {

  private static final int MAX_SEEDS_IN_TASK = 20;

  /** A job takes at most 1/PARTS of the seeds taken so far, and of the remaining seeds. */
  private static final int PARTS = 50;

  private final JavaSparkContext spark;
  private final SeedTask task;
  private final SeedQueue seeds;

  /** Results of tasks, and failures of jobs. Spark's own thread adds them, and must never wait. */
  private final BlockingQueue<Try<Totals>> results = new LinkedBlockingQueue<>();

  private long seedsTaken;
  private long openTasks;

  SeedJobs(JavaSparkContext spark, SeedTask task, SeedQueue seeds) {
    this.spark = spark;
    this.task = task;
    this.seeds = seeds;
  }

  /** Returns when the queue gives no more seeds, and all tasks have ended. */
  void run(Consumer<Totals> ended) throws InterruptedException {
    for (refill(); openTasks > 0; refill()) {
      Try<Totals> next = results.take();
      if (next instanceof Failure<Totals> failure) {
        throw aborted(failure.exception());
      }
      openTasks--;
      ended.accept(next.get());
    }
  }

  private void refill() {
    try {
      int cores = spark.defaultParallelism();
      while (openTasks <= cores) {
        List<SeedSet> partitions = take(cores);
        if (partitions.isEmpty()) {
          return;
        }
        submit(partitions);
      }
    } catch (IllegalStateException stopped) {
      throw aborted(stopped);
    }
  }

  /** Tasks are small at first and at last: progress shows early, and all cores end together. */
  private List<SeedSet> take(int tasks) {
    long seedsPerTask = Math.min(seedsTaken, seeds.left()) / PARTS / tasks;
    int size = Math.clamp(seedsPerTask, 1, MAX_SEEDS_IN_TASK);
    List<SeedSet> partitions = new ArrayList<>();
    while (partitions.size() < tasks) {
      SeedSet some = seeds.take(size);
      if (some.isEmpty()) {
        break;
      }
      seedsTaken += some.size();
      partitions.add(some);
    }
    return partitions;
  }

  private void submit(List<SeedSet> partitions) {
    List<Object> all = IntStream.range(0, partitions.size()).<Object>mapToObj(i -> i).toList();
    openTasks += partitions.size();
    spark
        .sc()
        .submitJob(
            spark.parallelize(partitions, partitions.size()).rdd(),
            task,
            CollectionConverters.asScala(all).toSeq(),
            (_, result) -> publish(new Success<>(result)),
            () -> BoxedUnit.UNIT)
        .onComplete(
            end -> end.isFailure() ? publish(new Failure<>(end.failed().get())) : BoxedUnit.UNIT,
            ExecutionContext.global());
  }

  private BoxedUnit publish(Try<Totals> result) {
    results.add(result);
    return BoxedUnit.UNIT;
  }

  private CampaignAborted aborted(Throwable failed) {
    String why =
        spark.sc().isStopped()
            ? "the master '"
                + spark.master()
                + "' does not answer, or has ended the application. Check that it runs, with"
                + " Spark "
                + spark.version()
            : "Spark gave up: " + reason(failed);
    return new CampaignAborted(why, failed);
  }

  /** The first line of a Spark error, without the stack trace that follows. */
  static String reason(Throwable failed) {
    String message = failed.getMessage();
    return message == null ? failed.toString() : message.lines().findFirst().orElse("");
  }
}
