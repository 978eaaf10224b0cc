package io.apexkv.tools.trial;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.NodeProcess;
import io.apexkv.cli.process.Signal;
import io.apexkv.console.command.UserMistake;
import io.apexkv.tools.trial.TrialSnapshot.State;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

/** A cluster for experiments, of real processes. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
@Tag("full")
@Tag("long")
class TrialClusterEndToEndTest {

  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir private Path directory;

  @Test
  void itsNodesCanBePausedAndKilledAndAreGoneWhenItIsClosed() throws Exception {
    TrialCluster cluster = TrialCluster.make(directory.resolve("trial"), 3, 1, Map.of());
    NodeProcess survivor;
    try (cluster) {
      assertTrue(cluster.heal(LIMIT));
      TrialSnapshot whole = awaitLeader(cluster);
      assertEquals(State.LEADER, whole.of(whole.leader()));

      cluster.pause(whole.leader());
      assertEquals(State.PAUSED, cluster.look().of(whole.leader()));
      assertNull(cluster.fallen(), "who is paused has not fallen");
      cluster.resume(whole.leader());

      cluster.kill(whole.leader());
      assertEquals(State.DOWN, cluster.look().of(whole.leader()));
      assertNull(cluster.fallen(), "who was killed has not fallen");
      assertTrue(cluster.heal(LIMIT), "and comes back");
      assertTrue(awaitLeader(cluster).term() > whole.term(), "under another leader");
      assertThrows(
          UserMistake.class, () -> TrialCluster.make(directory.resolve("trial"), 3, 1, Map.of()));

      cluster.pause(1);
      survivor = new ClusterFiles(cluster.root()).pid(1).living();
      assertNotNull(survivor);
    }
    assertFalse(survivor.isAlive(), "paused nodes end, too");
    cluster.start(1);
    assertEquals(State.DOWN, cluster.look().of(1), "after the end nothing starts");
    cluster.wipe();
    assertFalse(Files.exists(directory.resolve("trial")), "nothing is left");
  }

  /** On a busy machine, a single look can time out or meet an election. */
  private static TrialSnapshot awaitLeader(TrialCluster cluster) {
    long endNanos = System.nanoTime() + LIMIT.toNanos();
    TrialSnapshot snapshot = cluster.look();
    while (snapshot.leader() == 0) {
      assertTrue(System.nanoTime() - endNanos < 0, "no node leads");
      snapshot = cluster.look();
    }
    return snapshot;
  }

  @Test
  void aNodeBehindAForwardedPortIsShownWhereItAnswers() throws Exception {
    try (TrialCluster cluster = TrialCluster.make(directory.resolve("trial"), 1, 1, Map.of());
        ServerSocket forwarded = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      assertTrue(cluster.heal(LIMIT));
      Thread.ofVirtual().start(() -> forward(forwarded, cluster.addresses().getFirst()));
      String address = "127.0.0.1:" + forwarded.getLocalPort();
      ClusterView view = ClusterView.of(List.of(address));
      assertNotNull(view);
      assertEquals(address, view.nodes().getFirst().address());
      assertEquals(cluster.addresses().getFirst(), view.nodes().getFirst().innerAddress());
      assertTrue(view.health().isHealthy());
    }
  }

  /** Passes one request at a time on, and its answer back. */
  private static void forward(ServerSocket from, String to) {
    int port = Integer.parseInt(to.substring(to.indexOf(':') + 1));
    while (!from.isClosed()) {
      try (Socket client = from.accept();
          Socket node = new Socket(InetAddress.getLoopbackAddress(), port)) {
        Thread back = Thread.ofVirtual().start(() -> pass(node, client));
        pass(client, node);
        back.join();
      } catch (IOException | InterruptedException over) {
        return;
      }
    }
  }

  private static void pass(Socket from, Socket to) {
    try {
      from.getInputStream().transferTo(to.getOutputStream());
      to.shutdownOutput();
    } catch (IOException closed) {
      // The other direction ends, too.
    }
  }

  @Test
  void aNodeThatEndsByItselfHasFallen() throws Exception {
    try (TrialCluster cluster = TrialCluster.make(directory.resolve("trial"), 1, 1, Map.of())) {
      assertTrue(cluster.heal(LIMIT));
      NodeProcess node = new ClusterFiles(cluster.root()).pid(1).living();
      assertNotNull(node);
      node.signal(Signal.TERM);
      assertTrue(node.awaitEnd(LIMIT));
      assertFalse(cluster.heal(LIMIT), "it is not started over its own grave");
      TrialCluster.Fall fall = cluster.fallen();
      assertNotNull(fall);
      assertEquals(1, fall.node());
      assertEquals(0, fall.exitCode(), "it ended when it was asked to, but not by us");
      assertFalse(fall.lastWords().isEmpty());
      assertTrue(cluster.failedStart().paragraph().contains("node 1 ended"));
    }
  }
}
