package io.apexkv.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.MapClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.WithheldServers;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.server.node.RunningNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(120)
class WithheldServersTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir private Path directory;

  @Test
  void aFailedRequestIsNoEmptyList() throws Exception {
    try (NodeWithHttp node = NodeWithHttp.start(directory, 1)) {
      NodeConnection connection =
          NodeDialer.PLAIN.connection(node.served().localAddress(), TIMEOUT);
      ClusterDescription own;
      try (connection) {
        own = connection.describe();
        assertEquals(List.of(), WithheldServers.of(own, connection));
      }
      assertThrows(IOException.class, () -> WithheldServers.of(own, connection));
    }
  }

  @Test
  void aWithheldPeerKeepsItsTimeSeries() throws Exception {
    try (NodeWithHttp node = NodeWithHttp.start(directory, 1)) {
      String address = node.served().localAddress();
      MapClient cluster = new MapClient(List.of(address), TIMEOUT);
      cluster.change(new MapChange.Move(1, address.replace("127.0.0.1", "localhost")));
      cluster.change(new MapChange.Join(RunningNode.members(1).getFirst().address(), "", 150, 2));
      assertEquals(1, cluster.describe().members().size());
      String page = "";
      // A scrape omits what the node does not report in time.
      for (int tries = 0;
          !page.contains("apexkv_peer_lagging{peer=\"2\"}") && tries < 20;
          tries++) {
        page = node.ask("GET /metrics").body();
      }
      assertTrue(page.contains("apexkv_peer_lagging{peer=\"2\"}"), page);
    }
  }
}
