package job;

import io.apexkv.embedded.ApexNode;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** One instance of the application. Arguments: DIRECTORY ADDRESS MEMBERS CLUSTER_KEY_FILE. */
final class Main {
  static void main(String[] args) {
    ApexNode node =
        ApexNode.builder(Path.of(args[0]))
            .address(args[1])
            .members(args[2])
            .tls(Path.of(args[3]))
            .start();
    Job job = new Job(node.client(), Main::work);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  job.close();
                  node.close();
                }));
    try (var scheduler = Executors.newSingleThreadScheduledExecutor()) {
      scheduler.scheduleWithFixedDelay(job, 0, 200, TimeUnit.MILLISECONDS);
      IO.println("started");
      node.terminated().join();
    }
  }

  private static void work() {
    IO.println("working");
    try {
      Thread.sleep(1000);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }
}
