package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.cli.ApexRun;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands that {@code backup} prints give a restored cluster the saved cluster's settings. */
@Tag("full")
class RestoredSettingsEndToEndTest extends LocalClusterFixture {

  @Test
  void backupAndRestoreNameEachSettingThatTheFileLacks() {
    on(
            "old",
            "up --memory 128m --cross-partition-transactions",
            "--ports",
            Ports.someFree(1).toString())
        .ended(0);
    on("old", "server policy --copies 5 --dead-after 30m").ended(0);
    on("old", "server set 1 --zone a --virtual-nodes 300").ended(0);
    String policy = on("old", "server policy --json").ended(0).out();
    List<String> commands = backUp("old", "saved");
    assertEquals("server set 1 --zone a --virtual-nodes 300", commands.getLast());
    on("old", "kill", "all").ended(0);

    ApexRun restore =
        on("new", "restore", file("saved"), "--ports", Ports.someFree(1).toString()).ended(0);
    restore.said("Placement and voters");
    on("new", "up --memory 128m").ended(0);
    assertEquals(List.of(), backUp("new", "defaults"));
    for (String command : commands) {
      Stream.of(command.split(" ")).filter(word -> word.startsWith("--")).forEach(restore::said);
      on("new", command).ended(0);
    }
    assertEquals(policy, on("new", "server policy --json").out());
    assertEquals(commands, backUp("new", "again"));
  }

  /** Returns the commands that the backup names. */
  private List<String> backUp(String cluster, String name) {
    return on(cluster, "backup", file(name))
        .ended(0)
        .out()
        .lines()
        .filter(line -> line.startsWith("  "))
        .map(line -> line.substring(line.indexOf("server ")))
        .toList();
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }
}
