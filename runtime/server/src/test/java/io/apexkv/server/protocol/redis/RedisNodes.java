package io.apexkv.server.protocol.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.server.disk.DiskCounters;
import io.apexkv.server.node.KeyValueClient;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.RunningNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A cluster in this process. All its groups have leaders when the constructor returns. */
final class RedisNodes implements AutoCloseable {

  private final List<RunningNode> nodes = new ArrayList<>();
  private final List<Integer> ports = new ArrayList<>();

  /**
   * Cross-partition transactions begin off. Node 3, if there is one, is atomic in each partition
   * only.
   */
  RedisNodes(Path folder, int servers, int groups) throws Exception {
    List<Member> members = RunningNode.members(servers);
    for (int node = 1; node <= servers; node++) {
      Path directory = folder.resolve("node" + node);
      NodeSettings settings =
          RunningNode.formatted(directory, node, members, groups).foundingWithTransactions(false);
      nodes.add(
          RunningNode.start(
              node == 3 ? settings.withRedisAtomicity(RedisAtomicity.PARTITION) : settings));
      ports.add(settings.port());
    }
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    for (int node = 1; node <= servers; node++) {
      while (!serves(node)) {
        assertTrue(System.nanoTime() - end < 0, "the cluster has leaders");
      }
    }
  }

  private boolean serves(int node) throws IOException {
    try (RedisSocket client = connect(node)) {
      return client.call("DBSIZE").equals(":0")
          && client
              .call("INFO")
              .contains("apexkv_level:2\r\napexkv_cluster_level:" + Compatibility.PROGRAM_LEVEL);
    }
  }

  int port(int node) {
    return ports.get(node - 1);
  }

  long diskSyncs(int node) {
    DiskCounters counters = nodes.get(node - 1).node.diskCounters();
    return counters.durableWrites() + counters.syncs();
  }

  RedisSocket connect(int node) throws IOException {
    return new RedisSocket(port(node));
  }

  /** Makes a quorum keyspace with N = 3 and R = W = 2, and waits until each node serves it. */
  void createKeyspace(String name) throws Exception {
    try (KeyValueClient admin = new KeyValueClient(port(1))) {
      admin.change(
          new MapChange.CreateKeyspace(new KeyspaceSettings(name, 3, 2, 2, false, 60_000)));
    }
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    for (int node = 1; node <= nodes.size(); node++) {
      try (RedisSocket client = connect(node)) {
        while (!client.call("SELECT " + name).equals("+OK")
            || !client.call("GET k").equals("$-1")) {
          assertTrue(System.nanoTime() - end < 0, "the keyspace serves");
        }
      }
    }
  }

  /** Returns when all nodes know the setting. */
  void enableCrossPartitionTransactions() throws Exception {
    try (KeyValueClient admin = new KeyValueClient(port(1))) {
      admin.change(new MapChange.EnableCrossPartitionTransactions());
    }
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    for (int node = 1; node <= nodes.size(); node++) {
      try (RedisSocket client = connect(node)) {
        while (!client.call("INFO").contains("apexkv_cross_partition_transactions:yes")) {
          assertTrue(System.nanoTime() - end < 0, "the setting arrives");
        }
      }
    }
  }

  /** Sets keys that end with the numbers from 0 on. */
  void fill(String prefix, int keys) throws IOException {
    try (RedisSocket client = connect(1)) {
      for (int first = 0; first < keys; first += 1000) {
        int end = Math.min(keys, first + 1000);
        StringBuilder commands = new StringBuilder();
        for (int key = first; key < end; key++) {
          commands.append(RedisSocket.array("SET", prefix + key, "v"));
        }
        client.send(commands.toString());
        for (int key = first; key < end; key++) {
          assertEquals("+OK", client.reply());
        }
      }
    }
  }

  @Override
  public void close() throws Exception {
    for (RunningNode node : nodes) {
      node.close();
    }
  }
}
