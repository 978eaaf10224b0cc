package job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.ApexClient;
import io.apexkv.junit.ApexTest;
import io.apexkv.junit.Faults;
import io.apexkv.junit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

class JobTest {
  private int workers;

  @ApexTest(seeds = 3, faults = Faults.ALL)
  void oneOfThreeInstancesRunsIt(SimulatedCluster cluster) {
    List<Job> jobs =
        Stream.generate(() -> new Job(cluster.newClient(), () -> workers++)).limit(3).toList();
    for (int second = 0; second < 10; second++) {
      jobs.forEach(Job::run);
      cluster.advance(Duration.ofSeconds(1));
    }
    cluster.heal();
    cluster.advance(Duration.ofSeconds(30));
    workers = 0;
    jobs.forEach(Job::run);
    assertEquals(1, workers);
  }

  @ApexTest
  void aLeaderThatIsDeposedWhileItWorksWritesNothing(ApexClient client, SimulatedCluster cluster) {
    Job job =
        new Job(
            client,
            () -> {
              workers++;
              cluster.partitionClients(1, 2, 3);
              cluster.advance(Duration.ofSeconds(15));
              cluster.heal();
            });
    cluster.advance(Duration.ofSeconds(1));
    job.run();
    assertEquals(1, workers);
    assertEquals(Optional.empty(), client.get("{job}:runs"));
  }
}
