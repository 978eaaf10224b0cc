package io.apexkv.cli.local;

import io.apexkv.cli.ApexRun;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.client.ApexClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Local clusters in a temporary directory, by name. Their nodes end with the test. */
abstract class LocalClusterFixture {

  /** The name of the cluster in a test that has only one. */
  private static final String ONLY = "apex";

  @TempDir Path directory;

  private final Set<String> used = ConcurrentHashMap.newKeySet();

  @AfterEach
  final void stopEverything() {
    used.forEach(name -> ApexRun.on(files(name).root(), "down", "--timeout", "1"));
  }

  final ClusterFiles files() {
    return files(ONLY);
  }

  final ClusterFiles files(String name) {
    return new ClusterFiles(directory.resolve(name));
  }

  final ApexRun apex(String... arguments) {
    return on(ONLY, arguments);
  }

  final ApexRun on(String name, String... arguments) {
    used.add(name);
    return ApexRun.on(files(name).root(), arguments);
  }

  final LocalCluster cluster(String name) throws IOException {
    return LocalCluster.read(files(name));
  }

  final ApexClient connect(String name) throws IOException {
    return ApexClient.builder(String.join(",", cluster(name).addresses()))
        .timeout(Duration.ofSeconds(60))
        .build();
  }

  /** Starts three nodes that take little memory and disk. */
  final ApexRun upSmall(String durability) {
    String ports = Ports.someFree(3).toString();
    return apex(
        "up --segment-bytes 8m --memory 128m", "--ports", ports, "--durability", durability);
  }
}
