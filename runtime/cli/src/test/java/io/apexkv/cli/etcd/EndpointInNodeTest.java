package io.apexkv.cli.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.core.Address;
import io.apexkv.kernel.Member;
import io.apexkv.server.node.RunningNode;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.StatusRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code apex node}, with and without {@code --etcd-port}. */
@Tag("full")
@Tag("long")
@Timeout(300)
class EndpointInNodeTest {
  @TempDir Path directory;
  private final List<Member> free;

  EndpointInNodeTest() throws IOException {
    free = RunningNode.members(2);
  }

  @Test
  void theNodeIsTheMember() throws Exception {
    String url = "http://" + free.getLast().address();
    Process node = start("--etcd-port=" + URI.create(url).getPort());
    try (RawEtcd client = new RawEtcd(url)) {
      awaitOutput(node, "serves the keyspace");
      assertTrue(hasLoadedGrpc());
      var member =
          client
              .call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
              .getMembers(0);
      assertEquals(List.of(url), member.getClientURLsList());
      assertEquals(
          member.getID(),
          client
              .call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
              .getLeader());
      assertTrue(RawEtcd.post(url + "/v3/cluster/member/add", "{}").contains("apex server"));

      long revision = client.put("a", "1");
      assertTrue(
          RawEtcd.get(url + "/metrics")
              .matches("(?s).*\\netcd_disk_wal_fsync_duration_seconds_count [1-9].*"));
      int hash = hash(client, 0);
      client.put("a", "2");
      assertNotEquals(hash, hash(client, 0));
      assertEquals(hash, hash(client, revision));

      RawWatches watch = client.watch(RawEtcd.watching("a"));
      node.destroy();
      assertEquals("UNAVAILABLE: etcdserver: server stopped", watch.error());
      assertEquals(0, node.waitFor());
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  @Test
  void aNodeWithoutAnEndpointLoadsNoGrpc() throws Exception {
    Process node = start("--log-level=info");
    try {
      awaitOutput(node, "LEADER");
      assertFalse(hasLoadedGrpc());
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  private static int hash(RawEtcd client, long revision) {
    return client
        .call(
            MaintenanceGrpc.getHashKVMethod(),
            HashKVRequest.newBuilder().setRevision(revision).build())
        .getHash();
  }

  private Process start(String option) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Xlog:class+load:file=" + directory.resolve("classes"),
            "-cp",
            System.getProperty("java.class.path"),
            "io.apexkv.cli.Main",
            "node",
            "--bootstrap",
            "--id=1",
            "--http=off",
            "--gossip-interval=0",
            "--segment-bytes=8m",
            "--port=" + Address.parse(free.getFirst().address()).port(),
            "--data-dir=" + directory.resolve("data"),
            option)
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("log").toFile())
        .start();
  }

  private void awaitOutput(Process node, String text) throws Exception {
    RawEtcd.eventually(
        () -> {
          String log = Files.readString(directory.resolve("log"));
          assertTrue(node.isAlive(), log);
          return log.contains(text);
        });
  }

  private boolean hasLoadedGrpc() throws IOException {
    return Pattern.compile("] io\\.(grpc|netty|etcd)\\.")
        .matcher(Files.readString(directory.resolve("classes")))
        .find();
  }
}
