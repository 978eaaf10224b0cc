package io.apexkv.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.MapClient;
import io.apexkv.cli.ApexRun;
import io.apexkv.client.core.Address;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.server.node.RunningNode;
import io.apexkv.server.node.SuperblockPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three processes as in containers: one configuration, host names, and empty directories. */
@Tag("full")
@Tag("long")
class BootstrapEndToEndTest {

  @TempDir Path temporary;
  private final Map<Integer, SpawnedNode> nodes = new HashMap<>();
  private final List<Integer> ports = new ArrayList<>();

  @AfterEach
  void stop() throws InterruptedException {
    for (SpawnedNode node : nodes.values()) {
      node.close();
    }
  }

  @Test
  @Timeout(240)
  void aNodeThatLostItsDirectoryReturnsOnlyUnderANewId() throws Exception {
    configure();
    resolve("node1", "node2");
    start(1);
    start(2);
    await(1, "there is no answer from node3:");
    String token = Files.readString(data(1).resolve("founding"));
    String http = RunningNode.members(1).getFirst().address();
    start(1, "--http=" + Address.parse(http).port()); // an interrupted first start
    await(1, "there is no answer from node3:");
    assertTrue(HttpText.of("http://" + http + "/health/live", "").startsWith("200 "));
    assertTrue(HttpText.of("http://" + http + "/health/ready", "").startsWith("503 "));
    String metrics = HttpText.of("http://" + http + "/metrics", "");
    assertTrue(metrics.startsWith("200 ") && metrics.contains("apexkv_serving 0"), metrics);
    assertEquals(token, Files.readString(data(1).resolve("founding")));

    start(3);
    resolve("node1", "node2", "node3");
    for (int id = 1; id <= 3; id++) {
      await(id, "peer connected");
    }
    apex("cli", "PUT", "greeting", "hello");

    // Those who know node 3 are down when it comes back empty.
    stop();
    Files.move(data(3), temporary.resolve("lost"));
    start(3);
    await(3, "there is no answer from node1:");
    start(1);
    start(2);
    await(3, "run 'apex server replace 3 ");
    assertFalse(Files.exists(data(3).resolve("superblock-0000000000000000")));

    apex("server", "set", "3", "--zone", "attic", "--virtual-nodes", "77");
    apex("server", "replace", "3");
    await(3, "as server 4");
    await(3, "peer connected");
    start(3); // still with --id 3
    await(3, "\"node\":\"4\"");
    assertEquals("hello\n", apex("cli", "GET", "greeting"));
    ServerRow successor = Objects.requireNonNull(mapWith(4).server(4));
    assertEquals("attic 77", successor.zone() + " " + successor.virtualNodes());
  }

  @Test
  @Timeout(240)
  void neitherALoneFounderNorItsJoinedServerFoundsASecondCluster() throws Exception {
    configure();
    resolve("node1", "node2");
    String first = "node1:" + ports.get(0) + ":1";
    Files.createDirectories(data(1).resolve("lost+found"));
    start(1, "--peers", first, "--zone", "cellar");
    await(1, "applied --zone cellar");
    start(3, "--peers", first + ",node2:" + ports.get(2) + ":3");
    assertRefusedWithoutPin(3);
    start(1, "--peers", first, pin());
    // It lists itself, as in a container, and gets another id than the one in that entry.
    start(3, "--peers", first + ",node2:" + ports.get(2) + ":3", "--zone", "attic");
    await(3, "as server 2");
    assertEquals(
        List.of("cellar", "attic"), mapWith(2).servers().stream().map(ServerRow::zone).toList());
    await(3, "peer connected");
    String advice = apex("server", "policy", "--copies", "3");
    assertTrue(advice.contains("--bootstrap"), advice);

    start(1, "--peers", first);
    assertRefusedWithoutPin(1);

    Files.move(data(1), temporary.resolve("lost1"));
    start(1, "--peers", first);
    await(1, "founds no new one");
    stop();
    start(1, "--peers", first); // now nobody connects
    await(1, "founds no new one");

    Files.move(data(3), temporary.resolve("lost3"));
    start(3, "--peers", "node2:" + ports.get(2) + ":3");
    SpawnedNode alone = Objects.requireNonNull(nodes.get(3));
    assertEquals(64, alone.awaitExit());
    assertTrue(alone.errors().contains("Only node 1 founds a cluster alone"), alone.errors());
  }

  @Test
  @Timeout(240)
  void foundersWithTlsFindEachOtherAndNoticeAServerThatKnewThem() throws Exception {
    configure();
    resolve("node1", "node2", "node3");
    Path tls = temporary.resolve("tls");
    ApexRun.apex("certs", tls.toString(), "--hosts", "127.0.0.1").ended(0);
    Files.writeString(
        temporary.resolve("apexkv.yaml"),
        """
        secure: true
        cluster-key: '%1$s/cluster-key'
        tls-cert: '%1$s/node.pem'
        tls-key: '%1$s/node-key.pem'
        tls-client-ca: '%1$s/ca.pem'
        """
            .formatted(tls),
        StandardOpenOption.APPEND);
    String first = "node1:" + ports.get(0) + ":1";
    start(1, "--peers", first);
    await(1, "formatted the directory");
    start(2, "--peers", first + ",node2:" + ports.get(1) + ":2");
    assertRefusedWithoutPin(2);
    start(1, "--peers", first, pin());
    start(2, "--peers", first + ",node2:" + ports.get(1) + ":2");
    await(2, "peer connected with TLS");

    Objects.requireNonNull(nodes.get(1)).kill();
    Files.move(data(1), temporary.resolve("lost"));
    start(1, "--peers", first);
    await(1, "founds no new one");

    stop();
    Files.move(data(1), temporary.resolve("lost1"));
    Files.move(data(2), temporary.resolve("lost2"));
    for (int id = 1; id <= 3; id++) {
      start(id, "--zone", "rack" + id);
    }
    await(3, "peer connected with TLS");
    for (int id = 1; id <= 3; id++) {
      await(id, "applied --zone rack" + id);
    }
  }

  @Test
  @Timeout(240)
  void oneOfSeveralFoundersOfAGrownClusterStartsWithoutItsPin() throws Exception {
    configure();
    resolve("node1", "node2", "node3");
    String two = "node1:%d:1,node2:%d:2".formatted(ports.get(0), ports.get(1));
    start(1, "--peers", two);
    start(2, "--peers", two);
    await(1, "peer connected");
    start(1, "--peers", two, pin());
    await(1, "peer connected");
    start(3);
    await(3, "peer connected");
    apex("ring", "--wait");

    start(2, "--peers", two);
    await(2, "peer connected");
    start(1, "--peers", two);
    await(1, "peer connected");
  }

  private ClusterId cluster() {
    return SuperblockPaths.peek(data(1)).orElseThrow().cluster();
  }

  private String pin() {
    return "--cluster=" + cluster();
  }

  private void assertRefusedWithoutPin(int id) throws Exception {
    SpawnedNode node = Objects.requireNonNull(nodes.get(id));
    assertEquals(64, node.awaitExit());
    assertTrue(node.errors().contains(cluster().toString()), node.errors());
  }

  private ClusterMap mapWith(int server) {
    return new MapClient(List.of("127.0.0.1:" + ports.getFirst()), Duration.ofSeconds(60))
        .await("find the server", map -> map.server(server) != null);
  }

  private void configure() throws IOException {
    RunningNode.members(3).forEach(one -> ports.add(Address.parse(one.address()).port()));
    StringBuilder text =
        new StringBuilder(
            """
            bootstrap: true
            groups: 2
            memory: 128m
            segment-bytes: 8m
            http: off
            peers: node1:%d:1,node2:%d:2,node3:%d:3
            nodes:
            """
                .formatted(ports.toArray()));
    for (int id = 1; id <= 3; id++) {
      text.append("  %d: {port: %d, data-dir: '%s'}\n".formatted(id, ports.get(id - 1), data(id)));
    }
    Files.writeString(temporary.resolve("apexkv.yaml"), text);
  }

  private Path data(int id) {
    return temporary.resolve("data" + id);
  }

  private void resolve(String... names) throws IOException {
    Files.writeString(temporary.resolve("hosts"), "127.0.0.1 " + String.join(" ", names) + "\n");
  }

  /** Kills the node first, if it runs. */
  private void start(int id, String... options) throws Exception {
    SpawnedNode old = nodes.get(id);
    if (old != null) {
      old.kill();
    }
    List<String> arguments = new ArrayList<>(List.of("node", "--id", "" + id));
    arguments.addAll(List.of("--config", "" + temporary.resolve("apexkv.yaml")));
    arguments.addAll(List.of(options));
    nodes.put(
        id,
        SpawnedNode.startWithJava(
            "-Djdk.net.hosts.file=" + temporary.resolve("hosts"), temporary, arguments));
  }

  private void await(int id, String words) throws Exception {
    SpawnedNode node = Objects.requireNonNull(nodes.get(id));
    while (!node.output().contains(words)) {
      assertTrue(node.isAlive(), node.output() + node.errors());
      Thread.sleep(20);
    }
  }

  /** This process can't resolve the nodes' names, like a client behind a port mapping. */
  private String apex(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add(arguments[0].equals("cli") ? 1 : all.size(), "--servers=127.0.0.1:" + ports.getFirst());
    return ApexRun.of(all).ended(0).out();
  }
}
