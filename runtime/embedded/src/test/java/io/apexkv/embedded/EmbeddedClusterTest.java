package io.apexkv.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.MapClient;
import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.bootstrap.Joining;
import io.apexkv.admin.bootstrap.Labels;
import io.apexkv.admin.tls.ClusterKeyFile;
import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexClientBuilder;
import io.apexkv.client.ClientTls;
import io.apexkv.client.FailedException;
import io.apexkv.client.FencedLock;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.server.net.ClusterKeys;
import io.apexkv.server.node.SuperblockPaths;
import io.apexkv.server.tls.PeerTlsIdentity;
import io.apexkv.server.tls.TlsContexts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members in one JVM, with TLS by default. */
@Tag("full")
@Timeout(180)
class EmbeddedClusterTest {
  @TempDir private Path directory;
  private final List<String> addresses = new ArrayList<>();
  private final List<ApexNode> started = Collections.synchronizedList(new ArrayList<>());

  @BeforeEach
  void prepare() throws IOException {
    Files.writeString(directory.resolve("key"), ClusterKeys.generate());
    addAddresses(3);
  }

  private void addAddresses(int total) throws IOException {
    while (addresses.size() < total) {
      try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        String address = "127.0.0.1:" + free.getLocalPort();
        if (!addresses.contains(address)) {
          addresses.add(address);
        }
      }
    }
  }

  @AfterEach
  void close() {
    started.forEach(ApexNode::close);
  }

  private ApexNodeBuilder member(int index, String folder) {
    return plainMember(index, folder).tls(directory.resolve("key"));
  }

  private ApexNodeBuilder plainMember(int index, String folder) {
    return ApexNode.builder(directory.resolve(folder + index))
        .address(addresses.get(index))
        .members(String.join(",", addresses));
  }

  private ApexNode start(int index, String folder) {
    return start(member(index, folder));
  }

  private ApexNode start(ApexNodeBuilder member) {
    ApexNode node = member.start();
    started.add(node);
    return node;
  }

  @Test
  void aMemberAloneDoesNotFoundTheCluster() {
    assertThrows(
        IllegalArgumentException.class, member(0, "data").members(addresses.get(1))::start);
    ApexNodeTest.assertRefused(
        "no answer from " + addresses.get(1), member(0, "data").startTimeout(Duration.ofMillis(1)));
  }

  @Test
  void membersLockRestartAndAreReplaced() throws InterruptedException {
    List<ApexNode> nodes =
        new ArrayList<>(AdminClient.fanOut(List.of(0, 1, 2), i -> start(i, "data")));
    AdminClient.fanOut(nodes, node -> countUnderLock(node.client()));
    assertEquals(Optional.of("60"), nodes.getFirst().client().get("count"));
    var identity = ClusterKeyFile.identity(ClusterKeyFile.read(directory.resolve("key")));
    var withoutKey = TlsContexts.ofClient(identity.asNodeCertificate().clientCas(), null);
    assertRejected(ApexClient.builder(addresses.getFirst()));
    assertRejected(
        ApexClient.builder(addresses.getFirst())
            .tls(ClientTls.of(withoutKey).withServerName(PeerTlsIdentity.NAME)));

    int leader = leaderSeenBy(nodes.getFirst());
    nodes.get(leader - 1).close();
    assertNotEquals(leader, leaderSeenBy(nodes.get(leader % 3)));
    nodes.set(leader - 1, start(leader - 1, "data"));

    nodes.get(2).close();
    ApexNodeTest.assertRefused(
        "apex server replace 3", member(2, "empty").startTimeout(Duration.ofSeconds(1)));
    MapClient admin = new MapClient(NodeDialer.of(identity), addresses, Duration.ofMinutes(1));
    replaceOnceSilent(admin, 3);
    ApexNode replacement = start(2, "empty");
    assertEquals(4, replacement.client().describe(replacement.address()).node());
    nodes.get(1).close(); // the replacement must have its vote
    assertEquals(Optional.of("the node has stopped"), nodes.get(1).notReadyReason());
    assertEquals(Optional.of("60"), replacement.client().get("count"));
  }

  @Test
  @Tag("long")
  void oneInstanceGrowsToFiveAndShrinksToAnother() throws Exception {
    try (ApexNode single = ApexNode.start(directory.resolve("data0"))) {
      single.client().put("k", "kept");
    }
    addAddresses(5);
    List<ApexNode> nodes =
        new ArrayList<>(AdminClient.fanOut(List.of(0, 1, 2, 3, 4), i -> start(i, "data")));
    nodes.subList(0, 2).forEach(ApexNode::close);
    nodes.getLast().client().put("five", "survive two failures");
    assertThrows(ApexNodeException.class, nodes.getLast()::leave);
    nodes.set(0, start(0, "data"));
    nodes.set(1, start(1, "data"));

    var identity = ClusterKeyFile.identity(ClusterKeyFile.read(directory.resolve("key")));
    MapClient admin =
        new MapClient(NodeDialer.of(identity), addresses.subList(0, 1), Duration.ofMinutes(1));
    admin.change(
        new MapChange.CreateKeyspace(new KeyspaceSettings("wide", 5, 3, 3, false, 3_600_000)));
    int wide =
        admin
            .await(
                "create",
                map -> map.keyspaces().rows().stream().anyMatch(row -> row.partitionsOn(1) != 0))
            .keyspaces()
            .rows()
            .getFirst()
            .id();
    assertThrows(ApexNodeException.class, nodes.getFirst()::leave);
    admin.change(new MapChange.DropKeyspace(wide));
    assertEquals(5, admin.await("drop", map -> map.keyspaces().rows().isEmpty()).policy().copies());

    nodes.subList(0, 4).forEach(ApexNode::leave);
    nodes.getFirst().terminated().join();
    assertThrows(ApexNodeException.class, nodes.getLast()::leave);
    nodes.getLast().close();
    try (ApexNode last = member(4, "data").members(addresses.getLast()).start()) {
      assertEquals(Optional.of("kept"), last.client().get("k"));
    }
  }

  /** Server 2 has joined, but has stored no map. It dials server 1, and server 3 dials it. */
  @Test
  @Tag("long")
  void aMemberWithoutAMapFollowsAChangeOfAllAddresses() throws Exception {
    start(plainMember(0, "data").members(addresses.getFirst())).client().put("k", "kept");
    for (int i = 1; i < 3; i++) {
      Joining.run(
          directory.resolve("data" + i),
          addresses.subList(0, 1),
          addresses.get(i),
          new Labels("", 1));
    }
    start(plainMember(2, "data"));
    long version = admin(2).call(node -> node.map().version());
    while (SuperblockPaths.peek(directory.resolve("data2")).orElseThrow().mapCommitIndex()
        < version) {
      Thread.sleep(50);
    }
    close();
    addAddresses(6);
    addresses.subList(0, 3).clear();

    try (var threads = Executors.newCachedThreadPool()) {
      var second = threads.submit(() -> start(plainMember(1, "data")));
      var third = threads.submit(() -> start(plainMember(2, "data")));
      while (!admin(2).tryCall(node -> node.map().connected().contains(2)).orElse(false)) {
        assertFalse(third.isDone(), "server 3 did not find server 2");
        Thread.sleep(50);
      }
      start(plainMember(0, "data"));
      assertEquals(Optional.of("kept"), second.get().client().get("k"));
      assertEquals(Optional.of("kept"), third.get().client().get("k"));
      assertEquals(addresses.get(1), admin(0).call(node -> node.describe()).addressOf(2));
    }
  }

  @Test
  @Tag("long")
  void aLeaveThatTimedOutMayTakeEffectAndCanBeRepeated() throws Exception {
    List<ApexNode> nodes = AdminClient.fanOut(List.of(0, 1, 2), i -> start(plainMember(i, "data")));
    ApexNode leaving = nodes.getLast();
    leaving.client().put("k", "kept");
    MapClient admin = new MapClient(addresses.subList(0, 1), Duration.ofMinutes(1));
    AtomicInteger connections = new AtomicInteger();
    // Only the first request gets through, which lowers the replication factor.
    NodeDialer failing =
        NodeDialer.PLAIN.through(
            at -> Optional.of(at).filter(_ -> connections.incrementAndGet() == 1));
    String error;
    do {
      connections.set(0);
      error =
          assertThrows(
                  ApexNodeException.class,
                  () ->
                      leaving.leave(new MapClient(failing, addresses.subList(0, 1), Duration.ZERO)))
              .toString();
    } while (connections.get() < 2);
    assertTrue(error.contains("may still take effect"), error);
    admin.await("see the lower factor", map -> map.policy().copies() == 2);

    admin.change(new MapChange.Leave(3)); // the request arrives late
    leaving.terminated().get();
    leaving.leave();
    assertEquals(Optional.of("kept"), nodes.getFirst().client().get("k"));

    nodes.forEach(ApexNode::close); // nobody is left to tell it
    var again = plainMember(2, "data").startTimeout(Duration.ofSeconds(3));
    error = assertThrows(ApexNodeException.class, again::start).toString();
    assertTrue(error.contains("has left the cluster"), error);
  }

  @Test
  @Tag("long")
  void leaveThrowsIfAnotherMemberStopsMeanwhile() throws Exception {
    List<ApexNode> nodes = AdminClient.fanOut(List.of(0, 1, 2), i -> start(plainMember(i, "data")));
    new MapClient(addresses, Duration.ofMinutes(1))
        .await("get an incarnation", map -> map.incarnation() != 0);
    NodeDialer stopping =
        NodeDialer.PLAIN.through(
            at -> {
              nodes.get(1).close();
              return Optional.of(at);
            });
    MapClient cluster = new MapClient(stopping, addresses.subList(0, 1), Duration.ofMinutes(1));
    String error =
        assertThrows(ApexNodeException.class, () -> nodes.getLast().leave(cluster)).toString();
    assertTrue(error.contains("Then the removal continues"), error);
  }

  private AdminClient admin(int index) {
    return AdminClient.of(addresses.get(index), Duration.ofMinutes(1));
  }

  private static void replaceOnceSilent(MapClient admin, int server) throws InterruptedException {
    while (true) {
      try {
        admin.change(new MapChange.Replace(server));
        return;
      } catch (UserMistake stillConsideredAlive) {
        Thread.sleep(200);
      }
    }
  }

  private static void assertRejected(ApexClientBuilder builder) {
    try (ApexClient client = builder.timeout(Duration.ofSeconds(1)).build()) {
      assertThrows(FailedException.class, () -> client.get("count"));
    }
  }

  private static int leaderSeenBy(ApexNode node) {
    return node.client().describe(node.address()).groups().getFirst().leader();
  }

  private static int countUnderLock(ApexClient client) {
    FencedLock lock = client.reentrantLock("lock");
    int count = 0;
    for (int i = 0; i < 20; i++) {
      lock.lock();
      try {
        count = Integer.parseInt(client.get("count").orElse("0")) + 1;
        client.put("count", Integer.toString(count));
      } finally {
        lock.unlock();
      }
    }
    return count;
  }
}
