package io.apexkv.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeDialer;
import io.apexkv.client.ApexClient;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class AdminClientTest {

  @TempDir Path directory;

  private static Path checkpoint(NodeWithHttp node) throws IOException {
    AdminClient admin =
        new AdminClient(NodeDialer.PLAIN, node.served().localAddress(), Duration.ofMinutes(1));
    return Path.of(admin.checkpoint(Instant.EPOCH));
  }

  @Test
  void aNodeServesAfterAFailedCheckpointAndLaterWritesLeaveACheckpointUnchanged() throws Exception {
    try (NodeWithHttp node = NodeWithHttp.start(directory.resolve("data"), 1);
        ApexClient client =
            ApexClient.builder(node.served().localAddress())
                .timeout(Duration.ofMinutes(1))
                .build()) {
      Path blocker =
          Files.createFile(node.served().settings().dataDirectory().resolve("set-aside"));
      assertThrows(ProtocolException.class, () -> checkpoint(node));
      Files.delete(blocker);
      client.put("k", "written before");
      Path checkpoint = checkpoint(node);
      client.put("k", "written after");
      assertEquals(checkpoint, checkpoint(node));
      String log =
          Files.readString(checkpoint.resolve("wal-0000000000000001"), StandardCharsets.ISO_8859_1);
      assertTrue(log.contains("written before"));
      assertFalse(log.contains("written after"));
    }
  }
}
