package io.apexkv.sim.spark;

import io.apexkv.sim.campaign.BuildIdentity;
import io.apexkv.sim.campaign.CampaignAborted;
import io.apexkv.sim.campaign.CampaignRefused;
import io.apexkv.sim.campaign.SeedQueue;
import io.apexkv.sim.campaign.SeedWork;
import io.apexkv.sim.campaign.Totals;
import io.apexkv.sim.campaign.Workers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;

/** Connects to a Spark cluster, sends it the classes, and runs {@link SeedJobs} there. */
final class SparkWorkers implements Workers {

  private final SparkConf settings;
  private final SeedWork work;
  private final List<Path> classPath;

  private SparkWorkers(SparkConf settings, SeedWork work, List<Path> classPath) {
    this.settings = settings;
    this.work = work;
    this.classPath = classPath;
  }

  /** As {@link Workers.Remote#at}. Other settings come from spark-submit or system properties. */
  static Workers at(Optional<String> master, SeedWork work, List<Path> classPath) {
    SparkConf settings =
        new SparkConf()
            .setIfMissing("spark.app.name", "apex sim")
            .setIfMissing("spark.ui.enabled", "false")
            // Many clusters choose Kryo, which can't write the records in a result.
            .set("spark.serializer", "org.apache.spark.serializer.JavaSerializer")
            .set("spark.ui.showConsoleProgress", "false"); // the campaign has its own bar
    master.ifPresent(settings::setMaster);
    if (!settings.contains("spark.master")) {
      throw new CampaignRefused("found no master, expected --spark MASTER, or spark-submit");
    }
    return new SparkWorkers(settings, work, classPath);
  }

  @Override
  public void run(SeedQueue seeds, Consumer<Totals> ended) throws InterruptedException {
    SeedTask task = new SeedTask(work, SeedTask.ownBuild());
    try (ExecutorJars shipped = new ExecutorJars();
        JavaSparkContext spark = connect()) {
      if (!settings.contains("spark.submit.deployMode")) { // spark-submit sends our jar itself
        spark.addJar(shipped.add(BuildIdentity.location(SparkWorkers.class)).toUri().toString());
      }
      for (Path place : classPath) {
        spark.addJar(shipped.add(place).toUri().toString());
      }
      new SeedJobs(spark, task, seeds).run(ended);
    } catch (IOException failed) {
      throw new CampaignAborted("the classes for the executors can't be packed: " + failed, failed);
    }
  }

  private JavaSparkContext connect() {
    try {
      return new JavaSparkContext(settings);
    } catch (Exception failed) { // Scala throws checked exceptions without declaring them
      throw new CampaignAborted(
          "Spark did not start with the master '"
              + settings.get("spark.master")
              + "': "
              + SeedJobs.reason(failed)
              + ". Name a running cluster, such as spark://HOST:7077, or local[4]",
          failed);
    }
  }
}
