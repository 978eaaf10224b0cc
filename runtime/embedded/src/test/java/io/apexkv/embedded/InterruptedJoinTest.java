package io.apexkv.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.admin.MapClient;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.server.node.JoinFiles;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(120)
class InterruptedJoinTest {

  @Test
  void aResumedJoinRaisesTheReplicationFactor(@TempDir Path directory) throws Exception {
    try (ApexNode founder = ApexNode.start(directory.resolve("founder"))) {
      String address;
      try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        address = "127.0.0.1:" + free.getLocalPort();
      }
      MapClient admin = new MapClient(List.of(founder.address()), Duration.ofMinutes(1));
      admin.setCopies(admin.await("read the map", _ -> true), 1); // one replica per member
      Path data = directory.resolve("joiner");
      try (JoinFiles crashed = JoinFiles.begin(data)) {
        admin.change(
            new MapChange.Join(address, "", ServerRow.DEFAULT_VIRTUAL_NODES, crashed.token()));
      }

      try (ApexNode _ =
          ApexNode.builder(data)
              .address(address)
              .members(founder.address() + "," + address)
              .start()) {
        assertEquals(2, admin.await("read the map", _ -> true).policy().copies());
      }
    }
  }
}
