package io.apexkv.admin.bootstrap;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.kernel.Member;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.RunningNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class FounderPortTest {
  @Test
  void aCommandLearnsThatTheNodeWaits(@TempDir Path directory) throws Exception {
    List<Member> members = RunningNode.members(2);
    NodeSettings empty = RunningNode.settings(2, members, directory);
    AdminClient command = AdminClient.of(members.getLast().address(), Duration.ofMinutes(1));
    try (FounderPort _ = new FounderPort(empty, Founder.fresh(2, members, 1))) {
      IOException error =
          assertThrows(IOException.class, () -> command.call(NodeConnection::describe));
      assertTrue(error.toString().contains("waits for its cluster"), error.toString());
    }
  }

  /** The first founder dials the second, and has backed off as far as it can. */
  @Test
  void aFounderOnLoopbackListensUntilARunningServerHasDialledIt(@TempDir Path directory)
      throws Exception {
    List<Member> members = RunningNode.members(2);
    NodeSettings lost = RunningNode.settings(2, members, directory.resolve("2"));
    try (RunningNode _ =
        RunningNode.start(RunningNode.formatted(directory.resolve("1"), 1, members, 1))) {
      Thread.sleep(Duration.ofSeconds(2));
      try (FounderPort port = new FounderPort(lost, Founder.fresh(2, members, 1))) {
        assertFalse(port.hasListened());
        port.listen(Duration.ofMinutes(1));
        assertTrue(port.hasListened());
        assertTrue(port.wasGreeted());
      }
    }
  }
}
