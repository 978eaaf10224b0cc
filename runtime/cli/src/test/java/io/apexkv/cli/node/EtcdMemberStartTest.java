package io.apexkv.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.MapClient;
import io.apexkv.cli.DirectoryCopies;
import io.apexkv.server.node.Opened;
import io.apexkv.server.node.RunningNode;
import io.apexkv.server.node.SuperblockPaths;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members of {@code as-etcd} in processes of their own. */
@Tag("full")
@Tag("long")
@Timeout(400)
class EtcdMemberStartTest {
  private static final String KEY = "{\"key\":\"aw==\"}";

  @TempDir Path directory;
  @AutoClose private final Opened opened = new Opened();

  private final class EtcdProcess {
    final Path data;
    final String peer = "http://" + RunningNode.members(1).getFirst().address();
    final String client = "http://" + RunningNode.members(1).getFirst().address();

    String advertised = peer;
    String state = "new";
    List<String> variables = List.of();

    EtcdProcess(String name) throws IOException {
      data = directory.resolve(name);
    }

    SpawnedNode start(EtcdProcess... cluster) throws IOException {
      SpawnedNode node =
          SpawnedNode.startWithVariables(
              variables,
              directory,
              List.of("-cp", System.getProperty("java.class.path")),
              List.of(
                  "as-etcd",
                  "--name=" + data.getFileName(),
                  "--data-dir=" + data,
                  "--listen-client-urls=" + client,
                  "--advertise-client-urls=" + client,
                  "--listen-peer-urls=" + peer,
                  "--initial-advertise-peer-urls=" + advertised,
                  "--initial-cluster-state=" + state,
                  Stream.of(cluster)
                      .map(one -> one.data.getFileName() + "=" + one.advertised)
                      .collect(Collectors.joining(",", "--initial-cluster=", ""))));
      opened.add(node);
      return node;
    }

    /** Repeats a request until its status and body contain the text. */
    void await(String path, String body, String text) throws InterruptedException {
      while (!HttpText.of(client + path, body).contains(text)) {
        Thread.sleep(100);
      }
    }
  }

  @Test
  void aHeldLevelBelow4IsRefusedBeforeAnythingIsWritten() throws Exception {
    EtcdProcess member = new EtcdProcess("member");
    member.variables = List.of("APEX_NODE_HOLD_LEVEL=3");
    SpawnedNode refused = member.start(member);
    assertEquals(64, refused.awaitExit());
    assertTrue(refused.errors().contains("APEX_NODE_HOLD_LEVEL"), refused.errors());
    assertFalse(Files.exists(member.data));
  }

  @Test
  void aCopyIsRefusedBesideItsOriginalAndOtherwiseChangesOnlyItself() throws Exception {
    EtcdProcess live = new EtcdProcess("live");
    EtcdProcess copy = new EtcdProcess("copy");
    SpawnedNode original = live.start(live);
    live.await("/v3/kv/put", KEY, "200 ");
    DirectoryCopies.copy(live.data, copy.data);
    var before = DirectoryCopies.times(copy.data);
    SpawnedNode refused = copy.start(copy);
    assertEquals(64, refused.awaitExit());
    assertTrue(refused.errors().contains("is a copy"), refused.errors());
    assertEquals(before, DirectoryCopies.times(copy.data));

    original.kill();
    copy.start(copy);
    copy.await("/v3/cluster/member/list", "{}", copy.peer);
    live.start(live);
    live.await("/readyz", "", "200 ");
    copy.await("/v3/kv/deleterange", KEY, "200 ");
    assertTrue(HttpText.of(live.client + "/v3/kv/range", KEY).contains("kvs"));
  }

  @Test
  void aCopyThatKeepsItsAdvertisedUrlChangesOnlyItself() throws Exception {
    EtcdProcess live = new EtcdProcess("live");
    EtcdProcess copy = new EtcdProcess("copy");
    try (SpawnedNode _ = live.start(live)) {
      live.await("/v3/kv/put", KEY, "200 ");
    }
    DirectoryCopies.copy(live.data, copy.data);
    copy.advertised = live.peer;
    copy.start(copy);
    copy.await("/readyz", "", "200 ");
    live.start(live);
    live.await("/readyz", "", "200 ");
    for (int second = 0; second < 7; second++) { // clients probe the leader's address every 5 s
      copy.await("/v3/kv/deleterange", KEY, "200 ");
      assertTrue(HttpText.of(live.client + "/v3/kv/range", KEY).contains("kvs"));
      Thread.sleep(1000);
    }
  }

  @Test
  void aRestoredMemberNeedsTheFoundersListOnlyOnce() throws Exception {
    EtcdProcess b = new EtcdProcess("b");
    try (SpawnedNode _ = b.start(b)) {
      b.await("/v3/kv/put", KEY, "200 ");
    }
    Files.delete(b.data.resolve("initial-cluster")); // a restore creates none
    try (SpawnedNode _ = b.start(b)) {
      b.await("/v3/kv/range", KEY, "kvs");
    }
    SpawnedNode second = b.start(new EtcdProcess("a"), b);
    while (!HttpText.of(b.client + "/v3/kv/range", KEY).contains("kvs")) {
      assertTrue(second.isAlive(), second.errors());
      Thread.sleep(100);
    }
  }

  @Test
  void aJoiningMemberAnswersProbesWhileItsClusterIsDown() throws Exception {
    EtcdProcess joiner = new EtcdProcess("joiner");
    joiner.state = "existing";
    joiner.start(joiner, new EtcdProcess("down"));
    joiner.await("/livez", "", "200 ok");
    assertTrue(HttpText.of(joiner.client + "/readyz", "").startsWith("503 "));
  }

  @Test
  void aJoinedMemberTakesPeerAddressesFromTheNodeVariable() throws Exception {
    EtcdProcess founder = new EtcdProcess("founder");
    EtcdProcess joiner = new EtcdProcess("joiner");
    founder.start(founder);
    founder.await("/v3/cluster/member/add", "{\"peerURLs\":[\"" + joiner.peer + "\"]}", "200 ");
    joiner.state = "existing";
    try (SpawnedNode _ = joiner.start(joiner, founder)) {
      joiner.await("/v3/kv/put", KEY, "200 ");
    }
    String alias = "localhost:" + URI.create(founder.peer).getPort();
    joiner.variables = List.of("APEX_NODE_PEERS=" + alias + ":1");
    joiner.start(joiner, founder);
    var client =
        new MapClient(List.of(URI.create(joiner.peer).getAuthority()), Duration.ofMinutes(1));
    assertEquals(alias, client.describe().addressOf(1));
  }

  @Test
  void aMemberMovesAlthoughItsListHasOnlyTheFirstAddressOfItsPeer() throws Exception {
    EtcdProcess a = new EtcdProcess("a");
    EtcdProcess b = new EtcdProcess("b");
    EtcdProcess movedA = new EtcdProcess("a");
    EtcdProcess movedB = new EtcdProcess("b");
    try (SpawnedNode _ = a.start(a, b);
        SpawnedNode _ = b.start(a, b)) {
      a.await("/v3/kv/put", KEY, "200 ");
      b.await("/readyz", "", "200 ");
    }
    movedB.start(a, movedB);
    try (SpawnedNode _ = a.start(a, movedB)) {
      a.await("/v3/cluster/member/list", "{}", movedB.peer);
      long version =
          AdminClient.of(URI.create(a.peer).getAuthority(), Duration.ofMinutes(1))
              .call(node -> node.map().version());
      Deployment.await(
          () ->
              SuperblockPaths.peek(a.data.resolve("apexkv")).orElseThrow().mapCommitIndex()
                  >= version);
    }
    movedA.start(movedA, b);
    movedA.await("/v3/kv/range", KEY, "kvs");
  }

  @Test
  void withoutAQuorumProbesAreAnsweredAndCallsWait() throws Exception {
    EtcdProcess a = new EtcdProcess("a");
    EtcdProcess b = new EtcdProcess("b");
    for (int boot = 1; boot <= 2; boot++) {
      try (SpawnedNode _ = a.start(a, b);
          Socket grpc = new Socket()) {
        a.await("/livez", "", "200 ok");
        assertTrue(HttpText.of(a.client + "/readyz", "").startsWith("503 "));
        assertTrue(HttpText.of(a.client + "/metrics", "").contains("etcd_server_has_leader 0"));
        grpc.connect(
            new InetSocketAddress(
                InetAddress.getLoopbackAddress(), URI.create(a.client).getPort()));
        grpc.getOutputStream()
            .write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        a.await("/health?serializable=true", "", "200 ");
        assertEquals(0, grpc.getInputStream().available());
        try (SpawnedNode _ = b.start(a, b)) {
          a.await("/v3/kv/put", KEY, "200 ");
          assertEquals(4, grpc.getInputStream().readNBytes(4)[3], "the type of a SETTINGS frame");
        }
      }
    }
  }

  @Test
  void aCopyOfAStoppedMemberMovesUnlessItListsAnotherCluster() throws Exception {
    EtcdProcess a = new EtcdProcess("a");
    EtcdProcess b = new EtcdProcess("b");
    EtcdProcess copy = new EtcdProcess("copy");
    SpawnedNode original = a.start(a, b);
    b.start(a, b);
    a.await("/v3/kv/put", KEY, "200 ");
    original.terminate();
    DirectoryCopies.copy(a.data, copy.data);

    SpawnedNode drill = copy.start(copy);
    while (!drill.output().contains("contacts only the listed members")
        || !drill.output().contains("CANDIDATE")) {
      assertFalse(drill.output().contains("peer connected"), drill.output());
      assertTrue(drill.isAlive(), drill.errors());
      Thread.sleep(100);
    }
    drill.kill();
    assertFalse(drill.output().contains("peer connected"), drill.output());

    SpawnedNode moved = copy.start(copy, b);
    copy.await("/v3/kv/range", KEY, "kvs");
    b.await("/v3/cluster/member/list", "{}", copy.peer);

    moved.terminate();
    EtcdProcess withoutList = new EtcdProcess("copy");
    withoutList.start();
    withoutList.await("/v3/kv/range", KEY, "kvs");
  }

  @Test
  void aLearnerServesOnlyAfterItsPromotionAndARemovedMemberMustBeAddedAgain() throws Exception {
    EtcdProcess a = new EtcdProcess("a");
    EtcdProcess b = new EtcdProcess("b");
    a.start(a);
    a.await("/v3/kv/put", KEY, "200 ");
    String added =
        HttpText.of(
            a.client + "/v3/cluster/member/add",
            "{\"isLearner\":true,\"peerURLs\":[\"" + b.peer + "\"]}");
    String id = added.replaceFirst("(?s).*\"member\":\\{(\"ID\":\"\\d+\").*", "{$1}");
    b.state = "existing";
    SpawnedNode learner = b.start(a, b);
    b.await("/v3/kv/range", "{\"key\":\"aw==\",\"serializable\":true}", "kvs");
    b.await("/v3/maintenance/status", "{}", "\"isLearner\":true");
    for (String path : List.of("kv/range", "kv/put", "kv/txn", "cluster/member/list")) {
      String answer = HttpText.of(b.client + "/v3/" + path, KEY);
      assertTrue(answer.matches("(?s)412 .*rpc not supported for learner.*"), answer);
    }
    assertTrue(HttpText.of(b.client + "/readyz", "").startsWith("503 "));
    a.await("/v3/cluster/member/promote", id, "200 ");
    b.await("/v3/kv/put", KEY, "200 ");
    b.await("/readyz", "", "200 ");

    a.await("/v3/cluster/member/remove", id, "200 ");
    assertEquals(7, learner.awaitExit());
    Files.move(b.data, directory.resolve("removed"));
    b.state = "new";
    SpawnedNode returning = b.start(a, b);
    Deployment.await(() -> !returning.isAlive() || returning.output().contains("joined cluster"));
    assertFalse(returning.isAlive(), returning.output());
    assertEquals(64, returning.awaitExit());
    assertTrue(returning.errors().replaceAll("\\s+", " ").contains("etcdctl member add"));
  }
}
