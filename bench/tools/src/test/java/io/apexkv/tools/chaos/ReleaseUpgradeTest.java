package io.apexkv.tools.chaos;

import static io.apexkv.cli.ApexRun.apex;
import static io.apexkv.tools.chaos.MixedCluster.GROUPS;
import static io.apexkv.tools.chaos.MixedCluster.LOG_BUDGET_BYTES;
import static io.apexkv.tools.chaos.MixedCluster.NODES;
import static io.apexkv.tools.chaos.MixedCluster.OLD_LEVEL;
import static io.apexkv.tools.chaos.UpgradeLoad.KEYSPACE;
import static io.apexkv.tools.chaos.UpgradeLoad.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.server.node.SuperblockPaths;
import io.apexkv.tools.chaos.MixedCluster.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The upgrades of {@code docs/guides/upgrading.md}, with real processes and under load. After a
 * failure, the directory with all logs and the history stays.
 *
 * <p>The property {@code apex.upgradeFrom} is the folder that {@code .ci/released} prints, and
 * {@code apex.upgradeLevel} is the level of that release.
 */
@Tag("full")
@EnabledIfSystemProperty(
    named = "apex.upgradeFrom",
    matches = ".*",
    disabledReason = "it needs a released build: see docs/guides/upgrading.md")
class ReleaseUpgradeTest {

  private static final int RELEASED_LEVEL = Integer.getInteger("apex.upgradeLevel", 0);

  /** The group with a server's copies of quorum keyspaces. */
  private static final int LOCAL_GROUP = 1025;

  /** Of each kind, in each state of the cluster. */
  private static final int MIN_REQUESTS = 100;

  /** Several election timeouts, in which old and new nodes can disturb each other. */
  private static final int CONTACT_MILLIS = 5000;

  private static final String FILLER = "x".repeat(256 << 10);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @Test
  void noRequestFailsOnTheWayThereAndBackAndThereAgain() throws Exception {
    upgrade(Program.RELEASED, Steps::rollThereAndBackAndThereAgain);
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void oldNodesThatAreLeftRunningDoNoHarm(int oldNodes) throws Exception {
    upgrade(Program.OLD, steps -> steps.restartAllBut(oldNodes));
  }

  /** Node 2 would pass entries of level 4 on to node 3. */
  @Tag("long")
  @Test
  void noConversionStartsBesideAReleasedNodeWithoutAHold() throws Exception {
    Path released = Path.of(System.getProperty("apex.upgradeFrom")).toAbsolutePath();
    try (MixedCluster cluster = new MixedCluster(directory, released, RELEASED_LEVEL)) {
      found(cluster, Program.OLD);
      cluster.stop(1);
      cluster.stop(2);
      cluster.start(2, Program.RELEASED);
      await("node 2 to recover", cluster, () -> cluster.output(2).contains("RECOVERED"));

      cluster.start(1, Program.PRESENT);
      String output = cluster.awaitEnd(1, 64).replaceAll("\\s+", " ");
      assertTrue(output.contains(cluster.address(2) + " still runs version 0.3.0"), output);
      assertEquals(OLD_LEVEL, SuperblockPaths.peek(cluster.data(1)).orElseThrow().level());

      cluster.stop(2);
      cluster.start(2, Program.PRESENT);
      await("node 2 to recover", cluster, () -> cluster.output(2).contains("RECOVERED"));
      cluster.start(1, Program.PRESENT);
      await("node 1 to recover", cluster, () -> cluster.output(1).contains("RECOVERED"));
    }
  }

  private interface Procedure {
    void run(Steps steps) throws Exception;
  }

  private void upgrade(Program founder, Procedure procedure) throws Exception {
    Path released = Path.of(System.getProperty("apex.upgradeFrom")).toAbsolutePath();
    Path history = directory.resolve("history.jsonl");
    System.out.println("logs and history of the upgrade: " + directory);
    try (MixedCluster cluster = new MixedCluster(directory, released, RELEASED_LEVEL)) {
      found(cluster, founder);
      try (UpgradeLoad load = new UpgradeLoad(cluster.addresses(), history)) {
        procedure.run(new Steps(cluster, load));
        load.endAndReadAll();
        System.out.println(load);
      }
      cluster.stop(1);
      cluster.stop(2);
      NODES.forEach(node -> apex("verify", cluster.data(node).toString()).ended(0));
    }
    HistoryCheck check = HistoryCheck.of(history, TIMEOUT);
    assertEquals(Verdict.LINEARIZABLE, check.verdict(), String.join("\n", check.explanation()));
  }

  /** Only the released program writes anything here. */
  private static void found(MixedCluster cluster, Program founder) throws Exception {
    String format = "format --cluster 5eed --id %d --groups %d data-%1$d";
    cluster.runReleased(NODES.stream().map(node -> format.formatted(node, GROUPS)).toList());
    for (int node : NODES) {
      cluster.start(node, founder);
    }
    await("a healthy cluster", cluster, () -> isHealthy(cluster));
    String create = "keyspace create %s --kind quorum --grace 1s --servers %s";
    cluster.runReleased(List.of(create.formatted(KEYSPACE, String.join(",", cluster.addresses()))));
  }

  private record Steps(MixedCluster cluster, UpgradeLoad load) {

    /** The old nodes have the highest ids. They serve while they are a majority. */
    void restartAllBut(int oldNodes) throws Exception {
      List<Integer> restarted = NODES.subList(0, NODES.size() - oldNodes);
      List<Integer> old = NODES.subList(restarted.size(), NODES.size());
      awaitRequests();
      awaitSnapshots();
      assertLevel(OLD_LEVEL);
      apex("status", "--servers", String.join(",", cluster.addresses()))
          .ended(1)
          .printed("degraded");

      load.expectOutages();
      for (int node : restarted) {
        cluster.stop(node);
      }
      for (int node : restarted) {
        cluster.start(node, Program.PRESENT);
      }
      for (int node : old) {
        for (int other : NODES.subList(0, node - 1)) {
          until("node " + other + " to recover", () -> cluster.output(other).contains("RECOVERED"));
        }
        Thread.sleep(CONTACT_MILLIS);
        awaitRequests();
        assertEquals(OLD_LEVEL, map(node).map().level(), "the level on node " + node);
        cluster.stop(node);
        cluster.runReleased(List.of("verify data-" + node));
        cluster.start(node, Program.PRESENT);
      }

      until("a healthy cluster", () -> isHealthy(cluster));
      awaitPresentLevel();
      cluster.stop(1); // now each majority needs node 3, which was upgraded last
      awaitRequests();
      start(1, Program.PRESENT);
      stop(3);
    }

    void rollThereAndBackAndThereAgain() throws Exception {
      awaitRequests();
      roll(Program.HELD);
      awaitSnapshots();
      assertLevel(RELEASED_LEVEL);

      roll(Program.RELEASED);
      assertLevel(RELEASED_LEVEL);

      for (int node : NODES) {
        assertLevel(RELEASED_LEVEL);
        stop(node);
        start(node, Program.PRESENT);
      }
      awaitPresentLevel();

      if (Compatibility.PROGRAM_LEVEL > RELEASED_LEVEL) {
        theReleasedProgramHalts();
      } else { // the level is frozen, so the release still reads all that was written
        awaitSnapshots();
        stop(2);
        start(2, Program.RELEASED);
      }
      stop(3); // now each majority needs node 2
    }

    private void awaitPresentLevel() throws Exception {
      int level = map(1).programLevel();
      assertEquals(Compatibility.PROGRAM_LEVEL, level);
      for (int node : NODES) {
        until("level " + level + " on node " + node, () -> map(node).map().level() == level);
      }
    }

    /** The first node gets snapshots from the other program, and then leads it. */
    private void roll(Program program) throws Exception {
      stop(1);
      outrunTheLog();
      start(1, program);
      until("a fetched snapshot", () -> cluster.output(1).contains("SNAPSHOT_FETCHED"));
      until("node 1 to lead", this::nodeOneLeads);
      awaitRequests();
      for (int node : List.of(2, 3)) {
        stop(node);
        start(node, program);
      }
    }

    private boolean nodeOneLeads() {
      return apex("transfer", "1", "--to=1", "--servers", cluster.address(1)).exitCode() == 0;
    }

    private void theReleasedProgramHalts() throws Exception {
      stop(2);
      load.markReleasedEnd();
      cluster.start(2, Program.RELEASED);
      String output = cluster.awaitEnd(2, 64);
      load.markReleasedEnd();
      assertTrue(output.contains("disk format version"), output);
      start(2, Program.PRESENT);
    }

    private void stop(int node) throws Exception {
      load.note("stop node " + node);
      boolean isReleased = cluster.program(node) == Program.RELEASED;
      if (isReleased) {
        load.markReleasedEnd();
      }
      cluster.stop(node);
      if (isReleased) {
        load.markReleasedEnd();
      }
      awaitRequests();
    }

    private void start(int node, Program program) throws Exception {
      load.note("start node " + node + ": " + program);
      cluster.start(node, program);
      until("a healthy cluster", () -> isHealthy(cluster));
      awaitRequests();
    }

    private void awaitRequests() throws Exception {
      long linearizable = load.linearizableRequests() + MIN_REQUESTS;
      long quorum = load.quorumRequests() + MIN_REQUESTS;
      until(
          "answers",
          () -> load.linearizableRequests() >= linearizable && load.quorumRequests() >= quorum);
    }

    /** Each node writes a snapshot of each group that has keys. */
    private void awaitSnapshots() throws Exception {
      List<Integer> groups = new ArrayList<>(IntStream.rangeClosed(1, GROUPS).boxed().toList());
      groups.add(LOCAL_GROUP);
      for (int node : NODES) {
        for (int group : groups) {
          Pattern written = Pattern.compile("SNAPSHOT_WRITTEN.*\"group\":" + group + "\\b");
          until(
              "a snapshot of group " + group + " on node " + node,
              () -> {
                boolean isWritten = written.matcher(cluster.output(node)).find();
                if (!isWritten) {
                  fill();
                }
                return isWritten;
              });
        }
      }
    }

    /** Writes more than the log can hold. */
    private void outrunTheLog() throws Exception {
      for (int bytes = 0; bytes <= LOG_BUDGET_BYTES; bytes += FILLER.length()) {
        until("room in the log", this::fill);
      }
    }

    /** Writes a long value, unless the log would then be nearly full. */
    private boolean fill() {
      for (String address : cluster.runningAddresses()) {
        ClusterDescription node = load.client().describe(address);
        if (node.logBytes() > LOG_BUDGET_BYTES / 8 * 7) {
          return false;
        }
      }
      load.client().put("filler", FILLER);
      return true;
    }

    private void assertLevel(int level) throws IOException {
      for (int node : NODES) {
        assertEquals(level, map(node).map().level(), "the level on node " + node);
      }
    }

    private MapReport map(int node) throws IOException {
      try (NodeConnection connection =
          NodeDialer.PLAIN.connection(cluster.address(node), TIMEOUT)) {
        return connection.map();
      }
    }

    private void until(String what, Callable<Boolean> condition) throws Exception {
      await(
          what,
          cluster,
          () -> {
            load.assertNoRequestFailed();
            return condition.call();
          });
    }
  }

  private static void await(String what, MixedCluster cluster, Callable<Boolean> condition)
      throws Exception {
    long beganNanos = System.nanoTime();
    while (!condition.call()) {
      cluster.assertNoneFell();
      assertTrue(System.nanoTime() - beganNanos < TIMEOUT.toNanos(), "waited for " + what);
      Thread.sleep(100);
    }
  }

  /** As {@code apex status} decides it. */
  private static boolean isHealthy(MixedCluster cluster) {
    ClusterView view = ClusterView.of(cluster.addresses());
    return view != null && view.health().isHealthy();
  }
}
