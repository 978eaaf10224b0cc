package io.apexkv.cli.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.console.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What commands say of nodes that must not simply be started. No node of this cluster runs. */
class LastHaltTest {

  @TempDir Path root;

  private ClusterFiles files() {
    return new ClusterFiles(root);
  }

  @BeforeEach
  void makeCluster() throws IOException {
    NewCluster.format(files(), new ClusterPlan(2, PortList.from(1, 2), 1, Map.of()).make());
  }

  private String status() {
    return ApexRun.on(root, "status").out().replaceAll("\\s+", " ");
  }

  @Test
  void aDamagedNodeIsNotToBeStartedAgain() throws IOException {
    assertTrue(status().contains("to start what is down: ./apex up"));
    String line = LastHalt.line(2, ExitCodes.DAMAGE, "log file 1 is damaged.");
    Files.write(files().stderr(2), List.of(line, "a last word of Java"));

    String said = status();
    assertTrue(said.contains("node 2 halted with exit code 4: log file 1 is damaged. Leave"), said);
    assertTrue(said.contains("./apex server replace 2"), said);
    assertTrue(said.contains("to start node 1: ./apex restart 1"), said);
    assertFalse(said.contains("to start what is down"), said);
    assertTrue(ApexRun.on(root, "status", "--json").out().contains("\"down\",\"exitCode\":4"));

    LastHalt.supersede(files(), 2);
    assertFalse(status().contains("halted"));
  }

  @Test
  void aRefusedDirectoryHasAWayBack() throws IOException {
    String why = "node 2 runs on an older copy of its data directory: node 1 has heard its boot 3.";
    Files.write(files().stderr(2), List.of(LastHalt.line(2, ExitCodes.DAMAGE, why)));
    assertTrue(status().contains("./apex readmit "), status());

    ApexRun.apex("readmit", files().data(2).toString()).printed("nothing was changed");
    ApexRun.apex("readmit", root.toString()).ended(ExitCodes.WRONG_USE);
  }

  @Test
  void aDirectoryNameDoesNotChangeTheAdvice() {
    String why = "'/node refused it/superblock' is damaged.";
    assertFalse(new LastHalt(2, ExitCodes.DAMAGE, why, root).remark("").contains("readmit"));
  }

  @Test
  void aServerThatIsOutWouldNotStart() throws IOException {
    assertEquals(ExitCodes.OK, verify(1).exitCode());
    files().noteOut(1);
    Files.createFile(files().data(2).resolve("left"));
    for (ApexRun run : List.of(verify(1), verify(2))) {
      assertEquals(ExitCodes.FAILED, run.exitCode());
      assertTrue(run.out().contains("would not start: it has left the cluster"), run::toString);
    }
  }

  private ApexRun verify(int node) {
    return ApexRun.apex("verify", files().data(node).toString());
  }
}
