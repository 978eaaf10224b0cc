package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.AdminOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** A cluster whose servers stop and start, with a client at its leader. */
final class DowntimeCluster {

  static final long MINUTE = 60_000;
  static final long HOUR = 60 * MINUTE;

  final MiniCluster mini;
  private long connections;

  DowntimeCluster(int size) {
    this(new MiniCluster(size, 1));
  }

  DowntimeCluster(MiniCluster mini) {
    this.mini = mini;
    mini.wallAheadMillis = 1_790_000_000_000L;
    mini.awaitMap();
    mini.run(10);
  }

  /** The server that leads and serves. */
  MiniServer leader() {
    mini.await(
        () -> {
          MiniServer leader = mini.leader(1);
          return leader != null && leader.kernel.groups().group(1).leadsUpToDate();
        },
        "a leader");
    return Objects.requireNonNull(mini.leader(1));
  }

  MiniClient client() {
    return new MiniClient(mini, leader(), ++connections);
  }

  String run(String transaction) {
    return MiniTransaction.run(client(), transaction);
  }

  /** The time to live of a key must be this, give or take what elections and messages take. */
  void assertLeft(long millis, String key) {
    String answer = run("TTL " + key);
    assertTrue(answer.startsWith("THEN #"), answer);
    long leftMillis = Long.parseLong(answer.substring("THEN #".length()));
    assertTrue(Math.abs(leftMillis - millis) <= 150, "left " + leftMillis + ", not " + millis);
  }

  /** True time. */
  long nowMillis() {
    return mini.now / 1_000_000;
  }

  /** Kills all servers, and lets time pass. */
  void down(long millis) {
    mini.run(10);
    Arrays.stream(mini.servers).forEach(mini::kill);
    mini.now += millis * 1_000_000;
  }

  void start(Integer... nodes) {
    start(false, List.of(nodes));
  }

  void startSkippingDowntime(Integer... nodes) {
    start(true, List.of(nodes));
  }

  private void start(boolean skips, List<Integer> nodes) {
    for (int node : nodes) {
      mini.server(node).isDead = false;
      mini.server(node).boot();
      if (skips) {
        mini.server(node).kernel.admin(mini.now, AdminOrder.SKIP_DOWNTIME);
      }
    }
    mini.connectAll();
  }
}
