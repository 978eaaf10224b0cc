package io.apexkv.cli.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class ClusterPlanTest {

  private static final ClusterPlan NOTHING_SAID = new ClusterPlan(null, null, null, Map.of());

  @TempDir private Path directory;

  @Test
  void withoutOptionsThereAreThreeNodesInOneGroup() {
    LocalCluster cluster = NOTHING_SAID.make();
    assertEquals("7001,7002,7003", cluster.ports().toString());
    assertEquals(1, cluster.groups());
    assertNotEquals(cluster.id(), NOTHING_SAID.make().id(), "every cluster has an id of its own");
    assertEquals("127.0.0.1:7001:1,127.0.0.1:7002:2,127.0.0.1:7003:3", cluster.peers());
  }

  @Test
  void thePortsTellHowManyNodesThereAre() {
    assertEquals(2, plan(null, "1,2").make().nodes());
    assertTrue(complaint(() -> plan(3, "1,2").make()).contains("--ports lists 2"));
  }

  @Test
  void numbersOutOfRangeAreRefused() {
    assertTrue(complaint(() -> plan(0, null).make()).contains("1 to 9"));
    assertTrue(complaint(() -> plan(10, null).make()).contains("1 to 9"));
  }

  @Test
  void aClusterIsReadAsItWasWritten() throws Exception {
    ClusterFiles files = new ClusterFiles(directory);
    LocalCluster cluster = new ClusterPlan(5, null, 4, Map.of("memory", "2g")).make();
    cluster.write(files);
    assertEquals(cluster, LocalCluster.read(files));
  }

  @Test
  void aMissingOrDamagedClusterFileIsExplained() throws Exception {
    ClusterFiles files = new ClusterFiles(directory);
    assertTrue(complaint(() -> LocalCluster.read(files)).contains("./apex up"));
    Files.writeString(files.cluster(), "# Made by './apex up'; read by every command.\nports=x\n");
    assertTrue(complaint(() -> LocalCluster.read(files)).contains("is damaged"));
  }

  @Test
  void whatWasFormattedStaysAndPortsMoveOnlyWhileNothingRuns() {
    LocalCluster found = NOTHING_SAID.make();
    assertEquals(found, NOTHING_SAID.applyTo(found, true));
    assertTrue(complaint(() -> plan(5, null).applyTo(found, false)).contains("--wipe"));
    ClusterPlan moved = plan(null, "8001,8002,8003");
    assertEquals("8001,8002,8003", moved.applyTo(found, false).ports().toString());
    assertTrue(complaint(() -> moved.applyTo(found, true)).contains("./apex down"));
    assertTrue(complaint(() -> plan(null, "1,2").applyTo(found, false)).contains("one port"));
  }

  @Test
  void optionsOfNodesAreKeptUntilTheyAreGivenAgain() {
    LocalCluster found = options(Map.of("memory", "2g", "log-level", "debug")).make();
    assertEquals(found.nodeOptions(), NOTHING_SAID.applyTo(found, true).nodeOptions());
    assertEquals(
        Map.of("memory", "1g", "log-level", "debug"),
        options(Map.of("memory", "1g")).applyTo(found, true).nodeOptions());
  }

  @Test
  void aFileOfAnEarlierVersionIsRead() throws Exception {
    ClusterFiles files = new ClusterFiles(directory);
    Files.writeString(
        files.cluster(),
        """
        # Made by './apex up'; read by every command.
        cluster=1
        groups=1
        log-budget=8589934592
        partitions=64
        ports=7001
        """);
    assertEquals(Map.of("log-budget", "8589934592"), LocalCluster.read(files).nodeOptions());
  }

  @Test
  void aFileOfSomebodyElseIsNotTakenForOurs() throws Exception {
    ClusterFiles files = new ClusterFiles(directory);
    Files.writeString(files.cluster(), "cluster=1\n");
    assertTrue(complaint(() -> LocalCluster.read(files)).contains("was not written by"));
  }

  private static ClusterPlan options(Map<String, String> options) {
    return new ClusterPlan(null, null, null, options);
  }

  private static ClusterPlan plan(@Nullable Integer nodes, @Nullable String ports) {
    return new ClusterPlan(nodes, ports == null ? null : PortList.parse(ports), null, Map.of());
  }

  private static String complaint(Executable call) {
    return assertThrows(UserMistake.class, call).paragraph();
  }
}
