package io.apexkv.junit.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.ApexClient;
import io.apexkv.client.Watch;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.junit.ApexTest;
import io.apexkv.junit.Faults;
import io.apexkv.junit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** A cache of service names. It misses those that register between its list and its watch. */
class ListThenWatch {

  static void wrongVersion(ApexClient client, Set<String> cache) {
    Retries.run(() -> client.keys("service/").forEach(cache::add));
    Watch watch = Retries.get(() -> client.watch(WatchRequest.prefix("service/")));
    var _ = watch.listen(event -> cache.add(event.keyText()));
  }

  static void rightVersion(ApexClient client, Set<String> cache) {
    Watch watch = Retries.get(() -> client.watch(WatchRequest.prefix("service/")));
    Retries.run(() -> client.keys("service/").forEach(cache::add));
    var _ = watch.listen(event -> cache.add(event.keyText()));
  }

  private static void test(SimulatedCluster cluster, BiConsumer<ApexClient, Set<String>> follow) {
    List<String> services = List.of("service/a", "service/b", "service/c");
    Set<String> cache = new TreeSet<>();
    ApexClient registrar = cluster.newClient();
    cluster.runConcurrently(
        () -> follow.accept(cluster.newClient(), cache),
        () -> {
          for (String service : services) {
            cluster.advance(Duration.ofMillis(50));
            Retries.run(() -> registrar.put(service, "up"));
          }
        });
    cluster.heal();
    cluster.advance(Duration.ofSeconds(10));
    assertEquals(services, List.copyOf(cache), "BUG: the cache has missed a service");
  }

  @ApexTest(seeds = 20, faults = Faults.ALL)
  void wrong(SimulatedCluster cluster) {
    test(cluster, ListThenWatch::wrongVersion);
  }

  @ApexTest(seeds = 200, faults = Faults.ALL)
  void right(SimulatedCluster cluster) {
    test(cluster, ListThenWatch::rightVersion);
  }
}
