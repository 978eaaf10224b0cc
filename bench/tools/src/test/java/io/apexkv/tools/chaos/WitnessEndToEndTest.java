package io.apexkv.tools.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.client.ApexClient;
import io.apexkv.kernel.ClusterId;
import io.apexkv.server.node.DataDirectory;
import io.apexkv.tools.trial.TrialCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

/** {@code chaos --servers} and a user who breaks the cluster meanwhile. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
@Tag("full")
@Tag("long")
class WitnessEndToEndTest {

  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir private Path directory;

  @Test
  void itPassesWhileTheLeaderIsKilledANodePausedAndAllAreRestarted() throws Exception {
    try (TrialCluster cluster = TrialCluster.make(directory.resolve("trial"), 3, 1, Map.of())) {
      assertTrue(cluster.heal(LIMIT));
      Process witness = witness(cluster, "60");
      awaitWrites(witness, 100);
      cluster.kill(cluster.look().leader());
      assertTrue(cluster.heal(LIMIT));
      int leader = cluster.look().leader();
      cluster.pause(leader);
      TimeUnit.MILLISECONDS.sleep(700);
      cluster.resume(leader);
      for (int node = 1; node <= 3; node++) {
        cluster.kill(node);
      }
      assertTrue(cluster.heal(LIMIT));
      TimeUnit.MILLISECONDS.sleep(700);
      witness.destroy(); // SIGTERM is heard like Ctrl-C
      assertTrue(witness.waitFor(2, TimeUnit.MINUTES));
      String said = Files.readString(directory.resolve("out"));
      assertEquals(0, witness.exitValue(), said);
      assertTrue(said.contains("verdict: passed: no acknowledged write is lost"), said);
      Matcher prefix = Pattern.compile("begins with '(chaos-[0-9a-f]{8}/)'").matcher(said);
      assertTrue(prefix.find(), said);
      try (ApexClient client = ApexClient.connect(cluster.addresses().getFirst())) {
        assertTrue(client.get(prefix.group(1) + "new-1-1").isEmpty(), "it was deleted");
      }
    }
  }

  @Test
  void itFindsWritesThatAClusterHasLost() throws Exception {
    try (TrialCluster cluster = TrialCluster.make(directory.resolve("trial"), 1, 1, Map.of())) {
      assertTrue(cluster.heal(LIMIT));
      CompletableFuture<ApexRun> witness =
          CompletableFuture.supplyAsync(
              () -> ApexRun.of(arguments(cluster, "--seconds", "6", "--dir", directory + "/run")));
      TimeUnit.SECONDS.sleep(3);
      cluster.kill(1);
      loseEverything(cluster);
      assertTrue(cluster.heal(LIMIT));
      ApexRun run = witness.get(2, TimeUnit.MINUTES).ended(1);
      String words = run.out().replaceAll("\\s+", " ");
      assertTrue(words.contains("acknowledged new keys are lost"), run::toString);
      assertTrue(words.contains("the history is not linearizable"), run::toString);
    }
  }

  /** What must never happen: a node begins anew under its old id. */
  private static void loseEverything(TrialCluster cluster) throws Exception {
    Path root = cluster.root();
    Path data = root.resolve("node-1/data");
    try (var files = Files.newDirectoryStream(data)) {
      for (Path file : files) {
        Files.delete(file);
      }
    }
    String id =
        Files.readAllLines(root.resolve("cluster")).stream()
            .filter(line -> line.startsWith("cluster="))
            .map(line -> line.substring("cluster=".length()))
            .findFirst()
            .orElseThrow();
    DataDirectory.format(data, ClusterId.parse(id), 1, 1);
  }

  private static List<String> arguments(TrialCluster cluster, String... more) {
    List<String> arguments = new ArrayList<>(List.of("chaos", "--servers"));
    arguments.add(String.join(",", cluster.addresses()));
    arguments.addAll(List.of("--clients", "8", "--rate", "200"));
    arguments.addAll(List.of(more));
    return arguments;
  }

  /** A process of its own, since it listens to signals. */
  private Process witness(TrialCluster cluster, String seconds) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("--enable-native-access=ALL-UNNAMED"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.add("io.apexkv.cli.Main");
    command.addAll(
        arguments(cluster, "--seconds", seconds, "--dir", directory.resolve("run").toString()));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("out").toFile())
        .start();
  }

  private void awaitWrites(Process witness, int lines) throws Exception {
    Path history = directory.resolve("run/history.jsonl");
    long endNanos = System.nanoTime() + LIMIT.toNanos();
    while (!Files.exists(history) || Files.size(history) < 100L * lines) {
      assertTrue(witness.isAlive(), () -> "it ended: " + directory.resolve("out"));
      assertTrue(System.nanoTime() - endNanos < 0, "nothing is written");
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }
}
