package io.apexkv.bench;

import io.apexkv.admin.MapClient;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.console.shell.Deadline;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Waits for leader balancing, because a transfer ends a load that is sent to the leader. */
final class PlannedLeaders {

  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private PlannedLeaders() {}

  /** Waits only if the cluster balances its leaders. A timeout is reported as progress. */
  static void awaitIfBalancing(List<String> servers, Consumer<String> progress) {
    if (ApexTarget.view(servers).balancesLeaders()) {
      progress.accept("waiting for leader balancing");
      if (!await(servers)) {
        progress.accept("the leaders may still move");
      }
    }
  }

  /** Whether each partition gets its planned leader in time, unless that server is down. */
  private static boolean await(List<String> servers) {
    return Deadline.after(TIMEOUT).await(POLL_INTERVAL, () -> areLeading(servers));
  }

  /** Like {@link #await}, for a measurement that is meaningless without balanced leaders. */
  static void require(List<String> servers) throws IOException {
    if (!await(servers)) {
      throw new IOException("the leaders were not balanced within " + TIMEOUT.toSeconds() + " s");
    }
  }

  private static boolean areLeading(List<String> servers) {
    ClusterMap map = new MapClient(servers, TIMEOUT).await("read the map", _ -> true);
    ClusterView view = ApexTarget.view(servers);
    for (Assignment partition : map.partitions()) {
      int planned = partition.target().getFirst().server();
      if (view.running().contains(planned) && view.leaderOf(partition.group()) != planned) {
        return false;
      }
    }
    return true;
  }
}
