package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.ClusterPlan;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.NewCluster;
import io.apexkv.cli.process.NodeProcess;
import io.apexkv.cli.process.PortList;
import io.apexkv.cli.status.ClusterViews;
import io.apexkv.cli.status.Reachable;
import io.apexkv.kernel.Compatibility;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/** The commands of an operator against a real cluster of three processes. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
class LocalClusterEndToEndTest extends LocalClusterFixture {

  @Test
  void acknowledgedWritesSurviveTheLeadersDeathAndThatOfAllNodes() throws Exception {
    String ports = Ports.someFree(3).toString();
    ApexRun up = apex("up", "--ports", ports, "--timeout", "120").ended(0);
    assertEquals(
        Compatibility.PROGRAM_LEVEL,
        ClusterViews.local(files(), LocalCluster.read(files())).level());
    assertTrue(up.out().startsWith("Making a cluster of 3"), up::toString);
    assertTrue(up.out().contains("./apex cli --dir"), up::toString);

    ApexRun put = apex("cli", "-c", "PUT greeting hello", "-c", "GET greeting");
    assertEquals("OK\nhello\n", put.out(), put::toString);
    assertEquals(0, put.exitCode());

    apex("kill", "leader").ended(0).printed("(the leader, term ", "2 of 3 nodes running, serving");
    assertEquals("hello\n", apex("cli", survivor(ports), "-c", "GET greeting").out());
    apex("status").ended(1).printed("degraded: 2 of 3 nodes serving");

    apex("kill", "all").ended(0);
    apex("cli", "-c", "GET greeting").ended(Reachable.CANNOT_CONNECT).complained("./apex up");

    apex("up", "--timeout", "120").ended(0);
    assertEquals("hello\n", apex("cli", "-c", "GET greeting").out());
    apex("status").ended(0).printed("healthy: 3 of 3 nodes serving");

    ApexRun down = apex("down").ended(0).printed("node 3 (process ");
    assertFalse(down.out().contains("had to be killed"), down::toString);
    for (int node = 1; node <= 3; node++) {
      assertNull(files().pid(node).living());
    }
    apex("down", "--wipe").ended(64).complained("add --yes");
    assertTrue(files().hasCluster(), "nothing was deleted without an answer");
    apex("down", "--wipe", "--yes").ended(0);
    assertFalse(Files.exists(files().root()), "nothing is left");
  }

  /** A write once went to whatever cluster ran on the same ports, and was answered by OK. */
  @Test
  @Tag("full")
  @Tag("long")
  void anotherClusterOnTheSamePortsIsNeitherReadNorWritten() throws Exception {
    PortList ports = Ports.someFree(1);
    apex("up", "--ports", ports.toString(), "--timeout", "120").ended(0);
    ClusterFiles mine = files("mine");
    Files.createDirectories(mine.root());
    NewCluster.format(mine, new ClusterPlan(null, ports, null, Map.of()).make());

    ApexRun put =
        ApexRun.apex("cli", "--dir", mine.root().toString(), "PUT", "a", "oops")
            .ended(Reachable.CANNOT_CONNECT);
    String address = "127.0.0.1:" + ports;
    assertTrue(put.err().contains("another cluster runs at " + address), put::toString);
    assertTrue(put.err().contains("give " + address + " before"), put::toString);
    assertEquals("", put.out());
    assertEquals(1, apex("cli", "GET", "a").exitCode(), "nothing was written");
  }

  @Test
  @Tag("full")
  void settingsThatAnEarlierVersionSavedStillStartTheCluster() throws Exception {
    apex("up", "--ports", Ports.someFree(1).toString(), "--timeout", "120").ended(0);
    apex("cli", "PUT", "k", "kept").ended(0);
    apex("down").ended(0);
    String saved =
        Files.readString(files().cluster()) + "hold-level=2\nold-clients=true\npartitions=1\n";
    Files.writeString(files().cluster(), saved);

    apex("up", "--hold-level", "2").ended(64).said("can't be rolled back");
    apex("restart", "all").ended(64).said("can't be rolled back");
    assertEquals(saved, Files.readString(files().cluster()));

    apex("up", "--timeout", "120").ended(0).said("The saved --hold-level 2 is too low");
    assertEquals("kept\n", apex("cli", "GET", "k").out());
    assertEquals(Map.of("hold-level", "4"), LocalCluster.read(files()).nodeOptions());
    assertFalse(apex("up").ended(0).says("too low"));
  }

  @Test
  void aUsedPortIsNamedAndNothingIsLeft() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<Integer> ports = new ArrayList<>(Ports.someFree(2).ports());
      ports.add(taken.getLocalPort());
      apex("up", "--ports", new PortList(ports).toString())
          .ended(64)
          .complained(
              "port " + taken.getLocalPort(),
              "another program",
              "./apex up --dir " + files().root() + " --ports ");
      assertFalse(files().hasCluster());
    }
  }

  @Test
  @Tag("full")
  @Tag("long")
  void aNodeThatCannotStartIsExplainedByItsOwnWords() throws Exception {
    apex("up", "--ports", Ports.someFree(1).toString(), "--timeout", "120").ended(0);
    apex("down").ended(0);
    emptyData(1);
    apex("up", "--timeout", "120")
        .ended(1)
        .complained("node 1 ended at its start", "not a formatted data directory");
    assertNull(files().pid(1).living());

    Files.delete(files().data(1).resolve("lock").getParent());
    apex("up").ended(64).complained("node 1 has lost its data");
  }

  @Test
  @Tag("full")
  @Tag("long")
  void restartAllBeginsWithWhoIsDownAndNeverStopsTwoNodesAtATime() throws Exception {
    String ports = Ports.someFree(3).toString();
    apex("up", "--ports", ports, "--timeout", "120", "--memory", "128m", "--log-budget", "1g")
        .ended(0);
    apex("kill", "3").ended(0);
    NodeProcess first = files().pid(1).living();
    assertNotNull(first);
    apex("restart", "1").ended(64).complained("node 3 does not serve");
    assertEquals(first, files().pid(1).living(), "it was left running");

    CompletableFuture<ApexRun> restarting =
        CompletableFuture.supplyAsync(() -> apex("restart", "all", "--timeout", "120"));
    while (!restarting.isDone()) {
      List<Integer> down = down(List.of(1, 2, 3));
      down = down(down); // again, since a node may have come back before we looked at the next
      assertTrue(down.size() <= 1, "at the same time: " + down);
      TimeUnit.MILLISECONDS.sleep(5);
    }
    ApexRun restart = restarting.get().ended(0);
    assertTrue(restart.out().startsWith("node 3 was down, started"), restart::toString);
    assertEquals(3, restart.out().lines().count(), restart::toString);
    assertNotEquals(first, files().pid(1).living());
    ApexRun status = apex("status", "--json");
    assertTrue(status.out().contains("\"logBudgetBytes\":1073741824"), "it was kept");

    apex("kill", "3").ended(0);
    emptyData(3);
    first = files().pid(1).living();
    apex("restart", "all", "--timeout", "120")
        .ended(1)
        .complained("node 3 ended at its start", "Not restarted: nodes ");
    assertEquals(first, files().pid(1).living(), "the others were left running");
  }

  /** Those of these nodes that have no process. */
  private List<Integer> down(List<Integer> nodes) throws IOException {
    List<Integer> down = new ArrayList<>();
    for (int node : nodes) {
      if (files().pid(node).living() == null) {
        down.add(node);
      }
    }
    return down;
  }

  private void emptyData(int node) throws IOException {
    try (var content = Files.newDirectoryStream(files().data(node))) {
      for (Path file : content) {
        Files.delete(file);
      }
    }
  }

  /** The address of a node that still runs. */
  private String survivor(String ports) throws IOException {
    for (int node = 1; node <= 3; node++) {
      if (files().pid(node).living() != null) {
        return "127.0.0.1:" + PortList.parse(ports).ports().get(node - 1);
      }
    }
    throw new AssertionError("no node runs");
  }

  @Test
  @Tag("full")
  @Tag("long")
  void upAppliesOptionsToRunningNodesAndDownFindsOneWithoutAPidFile() throws Exception {
    apex("up --memory 128m", "--ports", Ports.someFree(1).toString()).ended(0);
    assertFalse(apex("up --memory 128m").ended(0).says("restarted"));
    apex("up --memory 160m").ended(0).said("node 1 restarted");
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int offset = taken.getLocalPort() - cluster("apex").port(1);
      apex("up --http=%+d".formatted(offset)).ended(1).said("The old settings were restored");
    }
    apex("status").ended(0);
    NodeProcess node = Objects.requireNonNull(files().pid(1).living());
    assertTrue(node.arguments().contains("--memory=160m"));

    files().pid(1).forget();
    try {
      apex("down --wipe --yes").ended(1).said("process " + node.pid() + " still uses");
      assertTrue(files().hasData(1));
    } finally {
      files().pid(1).write(node);
    }
  }

  @Test
  @Tag("full")
  void secureRestrictsDefaultAlsoInAClusterThatHasUsers() {
    apex("up --memory 128m", "--ports", Ports.someFree(1).toString()).ended(0);
    apex("user add admin --role reader").ended(0);
    apex("down").ended(0);
    apex("up --secure").ended(0);

    apex("user list").ended(0).said("admin2");
    assertTrue(Files.exists(files().adminToken()));
  }

  @Test
  @Tag("full")
  @Tag("long")
  void upRestartsInTurnAndRingAndKeyspaceCreateFailWithoutTheirServers() throws IOException {
    apex("up --memory 128m", "--ports", Ports.someFree(3).toString()).ended(0);
    apex("up --memory 160m").ended(0).printed("node 1 restarted", "node 3 restarted");
    String address = "--address=127.0.0.1:" + Ports.someFree(1);
    String join = "--join=" + cluster("apex").address(1);
    ApexRun.apex("format", join, address, directory.resolve("unstarted").toString()).ended(0);
    apex("ring --wait --timeout 20").ended(1).said("gets its share when it answers");

    apex("keyspace create all --kind quorum --read 1 --write 3").ended(1).said("have no quorum");
  }
}
