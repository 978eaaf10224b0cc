package io.apexkv.cli.etcd;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.server.node.RunningNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** One process of the etcd on the PATH. */
final class RealEtcd implements AutoCloseable {

  final String url;
  private final Process process;

  RealEtcd(Path directory) throws Exception {
    var free = RunningNode.members(2);
    url = "http://" + free.getFirst().address();
    String peer = "http://" + free.getLast().address();
    Path log = directory.resolve("etcd.log");
    process =
        new ProcessBuilder(
                "etcd",
                "--data-dir=" + directory.resolve("etcd"),
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      RawEtcd.eventually(() -> !process.isAlive() || answers());
    } catch (InterruptedException timeout) {
      close();
      throw timeout;
    }
    assertTrue(process.isAlive(), Files.readString(log));
  }

  static boolean isInstalled() {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, "etcd")));
  }

  private boolean answers() {
    try (RawEtcd client = new RawEtcd(url)) {
      return RawEtcd.statusOf(() -> client.count("a")).equals("OK");
    }
  }

  @Override
  public void close() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }
}
