package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code restore --groups} on a released backup of two groups. ReleasedDataTest starts nodes. */
@Tag("full")
class RestoreGroupsTest {

  @TempDir private Path directory;

  @BeforeEach
  void unpack() throws IOException {
    ReleasedArchive.unpack("7ab97695/backup-3", directory);
  }

  @Test
  void nodesHaveTheSameClusterIdOnlyWithTheSameCount() {
    String unsplit = clusterId(restore(1));
    assertEquals(unsplit, clusterId(restore(2, "--groups", "2")));
    String split = clusterId(restore(3, "--groups", "4").printed("\"groups\":4,"));
    assertNotEquals(unsplit, split);
    assertEquals(split, clusterId(restore(4, "--groups", "4")));
    assertNotEquals(split, clusterId(restore(5, "--groups", "6")));
    ApexRun.apex("verify", data(5).toString()).ended(0);
  }

  @Test
  void aRefusalCreatesNoDirectory() {
    for (String groups : List.of("0", "1", "3", "1026")) {
      ApexRun node = restore(1, "--groups", groups).ended(64);
      assertTrue(node.err().contains("--groups"), node::toString);
      ApexRun.on(data(1), "restore", backup(), "--groups", groups).ended(64);
      assertFalse(Files.exists(data(1)));
    }
  }

  @Test
  void anOldBackupIsSaidToLackThePolicy() {
    ApexRun.on(data(1), "restore", backup())
        .ended(0)
        .said("policy is unknown")
        .said("server policy --copies N");
  }

  private ApexRun restore(int node, String... options) {
    List<String> words = new ArrayList<>(List.of("restore", backup(), data(node).toString()));
    words.addAll(List.of("--json", "--cluster", "5eed", "--id", Integer.toString(node)));
    words.addAll(List.of(options));
    return ApexRun.of(words);
  }

  private static String clusterId(ApexRun run) {
    return run.ended(0).out().replaceAll("(?s).*\"cluster\":\"(\\w{32})\".*", "$1");
  }

  private String backup() {
    return directory.resolve("backup").toString();
  }

  private Path data(int node) {
    return directory.resolve("data" + node);
  }
}
