package io.apexkv.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.config.NodeOptions;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.GossipTiming;
import io.apexkv.server.node.NodeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The options of a node for gossip. */
class GossipOptionsTest {

  private static final long MILLI = 1_000_000;

  private static GossipTiming timing(Map<String, String> given) {
    NodeSettings plain = NodeSettings.of(1, "127.0.0.1", 7001, List.of(), Path.of("data"));
    return NodeOptions.of(given).applyTo(plain).timing().gossip();
  }

  @Test
  void gossipIsOnUnlessItsIntervalIsZero() {
    assertEquals(GossipTiming.DEFAULT, timing(Map.of()));
    assertEquals(GossipTiming.OFF, timing(Map.of("gossip-interval", "0")));
  }

  @Test
  void theOtherTimesFollowTheIntervalUnlessTheyAreGiven() {
    assertEquals(GossipTiming.every(50 * MILLI), timing(Map.of("gossip-interval", "50")));
    assertEquals(
        new GossipTiming(1000 * MILLI, 300 * MILLI, 2000 * MILLI, 2500 * MILLI),
        timing(Map.of("gossip-timeout", "300", "suspicion-min", "2000", "suspicion-max", "2500")));
  }

  @Test
  void aTimeThatDoesNotFitTheOthersIsNamed() {
    UserMistake mistake =
        assertThrows(UserMistake.class, () -> timing(Map.of("gossip-timeout", "400")));
    assertTrue(
        String.valueOf(mistake.getMessage())
            .contains("--gossip-timeout is 400, expected 1 to 333"));
  }

  @Test
  void aKeyFileThatIsMissingOrInvalidIsRefused(@TempDir Path temporary) throws IOException {
    Path file = temporary.resolve("key");
    ClusterKeyOption option =
        CommandLine.populateCommand(new ClusterKeyOption(), "--cluster-key=" + file);
    assertThrows(UserMistake.class, option::keys);
    Files.writeString(file, "secret\n");
    assertThrows(UserMistake.class, option::keys);
    Files.writeString(file, "5e".repeat(32) + "\n");
    option.keys();
  }
}
