package io.apexkv.cli.etcd;

import static io.apexkv.cli.etcd.RawEtcd.eventually;
import static io.apexkv.cli.etcd.RawEtcd.statusOf;
import static io.apexkv.cli.etcd.RawEtcd.watching;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.StringValue;
import io.apexkv.cli.ApexRun;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.etcd.service.ProtocolExtensions;
import io.apexkv.server.node.RunningNode;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The endpoint while its cluster or its keyspace is away, and when it stops itself. */
@Tag("full")
@Tag("long")
@Timeout(300)
class EndpointOutageTest {

  @TempDir Path directory;

  @Test
  void withoutALeaderItServesNoDataButKeepsWatches() throws Exception {
    Metadata header = new Metadata();
    header.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    try (NodeWithEndpoint own = new NodeWithEndpoint(directory);
        RawEtcd client = new RawEtcd(own.endpoint.url());
        RawWatches patient = client.watch(watching("a"));
        RawWatches strict =
            new RawWatches(
                ClientInterceptors.intercept(
                    client.channel, MetadataUtils.newAttachHeadersInterceptor(header)))) {
      long revision = client.put("b", "");
      assertEquals(1, client.call(ProtocolExtensions.HEALTH, StringValue.of("")).getValue());
      own.stopNode();
      assertEquals("UNAVAILABLE: etcdserver: no leader", strict.error());
      String unsure = "UNAVAILABLE: apexkv: the endpoint reaches no leader; see its log";
      eventually(() -> statusOf(() -> client.count("b")).equals(unsure));
      RawWatches late = new RawWatches(client.channel);
      late.create(watching("a").setStartRevision(revision));
      String url = own.endpoint.url();
      assertEquals("200 ok", RawEtcd.get(url + "/livez"));
      assertTrue(RawEtcd.get(url + "/readyz").startsWith("503 [-]linearizable_read"));
      assertTrue(RawEtcd.get(url + "/health").startsWith("503"));
      assertTrue(RawEtcd.get(url + "/health?serializable=true").startsWith("200"));
      assertTrue(RawEtcd.get(url + "/metrics").contains("etcd_server_has_leader 0.0"));
      assertEquals(2, client.call(ProtocolExtensions.HEALTH, StringValue.of("")).getValue());

      own.startNode();
      eventually(() -> statusOf(() -> client.count("b")).equals("OK"));
      assertEquals(
          1, client.watch(watching("b").setStartRevision(revision)).next().getEventsCount());
      long after = client.put("a", "");
      assertEquals(after, patient.next().getEvents(0).getKv().getModRevision());
      assertTrue(late.next().getCreated());
      assertEquals(after, late.next().getEvents(0).getKv().getModRevision());
    }
  }

  @Test
  void itGoesOnWithARestoredCluster() throws Exception {
    String file = directory.resolve("backup").toString();
    Path restored = directory.resolve("restored");
    try (NodeWithEndpoint own = new NodeWithEndpoint(directory);
        RawEtcd client = new RawEtcd(own.endpoint.url())) {
      client.put("a", "");
      ApexRun.apex("backup", file, "--servers", own.address).ended(0);
      long lost = client.put("b", "");
      long before = own.link.leaderStatus().cluster();
      ApexRun.apex("restore", file, "--cluster", "5eed2", "--id", "1", restored.toString())
          .ended(0);
      own.stopNode();
      own.startNode(restored);
      eventually(() -> own.link.leaderStatus().cluster() != before);
      eventually(() -> statusOf(() -> client.count("a")).equals("OK"));
      assertEquals(List.of(1L, 0L), List.of(client.count("a"), client.count("b")));
      assertTrue(
          client.watch(watching("b").setStartRevision(lost)).next().getCompactRevision() > lost);
    }
  }

  @Test
  void itFindsAKeyspaceThatWasMadeAnew() throws Exception {
    try (NodeWithEndpoint own = new NodeWithEndpoint(directory);
        RawEtcd client = new RawEtcd(own.endpoint.url());
        RawWatches old = client.watch(watching("a"))) {
      client.put("b", "");
      new HistoryCalls(own.link::submit, own.link.keyspace())
          .drop(HistoryCallback.of(_ -> {}, _ -> {}));
      assertEquals("FAILED_PRECONDITION: apexkv: the endpoint's keyspace was dropped", old.error());
      ClusterLink.await(List.of(own.address), "etcd").close();
      eventually(() -> statusOf(() -> client.count("b")).equals("OK"));
      RawWatches fresh = client.watch(watching("a"));
      assertEquals(2, client.put("a", ""));
      assertEquals(2, fresh.next().getHeader().getRevision());
    }
  }

  @Test
  void itDoesNotWaitForAKeyspaceThatCannotBeCreated() throws Exception {
    try (NodeWithEndpoint own = new NodeWithEndpoint(directory)) {
      for (int i = 1; i < 32; i++) {
        ClusterLink.await(List.of(own.address), "k" + i).close();
      }
      UserMistake refusal =
          assertThrows(UserMistake.class, () -> ClusterLink.await(List.of(own.address), "extra"));
      assertTrue(refusal.paragraph().contains("TOO_MANY_KEYSPACES"), refusal.paragraph());
    }
  }

  @Test
  void itsProcessWaitsForTheClusterAndStopsCleanly() throws Exception {
    var members = RunningNode.members(1);
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                "io.apexkv.cli.Main",
                "etcd",
                "--port=0",
                "--servers=" + members.getFirst().address())
            .redirectErrorStream(true)
            .start();
    try {
      awaitLine(process, "waits for the cluster");
      try (RunningNode _ =
              RunningNode.start(RunningNode.formatted(directory.resolve("data"), 1, members, 1));
          RawEtcd client = new RawEtcd(awaitLine(process, "http://127[0-9.:]+"));
          RawWatches watch = client.watch(watching("a"))) {
        process.toHandle().destroy();
        assertEquals("UNAVAILABLE: etcdserver: server stopped", watch.error());
        assertEquals(0, process.waitFor());
      }
    } finally {
      process.destroyForcibly();
    }
  }

  private static String awaitLine(Process process, String regex) {
    return process
        .inputReader()
        .lines()
        .flatMap(line -> Pattern.compile(regex).matcher(line).results())
        .findFirst()
        .orElseThrow()
        .group();
  }
}
