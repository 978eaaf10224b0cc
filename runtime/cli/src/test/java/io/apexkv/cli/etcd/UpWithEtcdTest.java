package io.apexkv.cli.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apexkv.cli.ApexRun;
import io.apexkv.cli.local.Ports;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.EtcdPorts;
import io.apexkv.cli.process.LocalEtcd;
import io.apexkv.cli.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of a local cluster start, show and stop its endpoint. */
@Tag("full")
@Tag("long")
class UpWithEtcdTest {

  @TempDir private Path directory;

  @AfterEach
  void stop() {
    apex("down --timeout 1");
  }

  @Test
  void theEndpointIsRememberedUntilItIsTurnedOff() throws IOException {
    List<Integer> free = Ports.someFree(2).ports();
    String up = "up --memory 256m --ports " + free.getFirst() + " --etcd-port ";
    EtcdPorts ports = new EtcdPorts(free.getLast(), 0);
    apex(up + free.getFirst()).ended(64).said("meant for the etcd endpoint");
    assertFalse(Files.exists(root()));

    apex(up + ports.grpc()).ended(0).said("etcdctl --endpoints http://127.0.0.1:" + ports.grpc());
    apex("keyspace list").said("etcd history");
    NodeProcess first = process();
    apex("up").ended(0);
    apex("status --json").said("\"etcd\":{\"state\":\"listening\"").said("\"pid\":" + first.pid());
    apex("restart all").ended(0).said("the etcd endpoint restarted");
    assertFalse(first.isAlive());
    apex("logs etcd").said("serves the keyspace");

    apex("down").ended(0).said("the etcd endpoint stopped");
    assertFalse(ports.areOpen());
    apex("status").ended(1).said("The etcd endpoint is down");
    apex("up --secure").ended(0).said("https://127.0.0.1:" + ports.grpc() + " --cacert");

    apex("up --no-etcd").ended(0);
    apex("up").ended(0);
    assertFalse(ports.areOpen());
    apex("restart etcd").ended(64).said("has no etcd endpoint");
    apex("down --wipe --yes").ended(0);
    assertFalse(Files.exists(root()));
  }

  @Test
  void anIdleEndpointFollowsWhenAllServersAreReplaced() throws Exception {
    List<Integer> free = Ports.someFree(7).ports();
    apex("up --memory 256m --ports %s,%s,%s --etcd-port %s"
            .formatted(free.get(0), free.get(1), free.get(2), free.getLast()))
        .ended(0);
    try (RawEtcd client = new RawEtcd("http://127.0.0.1:" + free.getLast())) {
      client.put("a", "");
      client.delete("b", false);
      free.subList(3, 6).forEach(port -> apex("up --add --port " + port).ended(0));
      Thread.sleep(Duration.ofSeconds(10)); // a client asks for the servers every 5 s
      List.of(1, 2, 3).forEach(server -> apex("server leave " + server).ended(0));

      client.put("b", "");
      assertEquals(1, client.count("a"));
      assertEquals(1, client.delete("b", false).getDeleted());
    }
  }

  private NodeProcess process() throws IOException {
    return Objects.requireNonNull(new LocalEtcd(new ClusterFiles(root())).process());
  }

  private Path root() {
    return directory.resolve("apex");
  }

  private ApexRun apex(String line) {
    return ApexRun.on(root(), line);
  }
}
