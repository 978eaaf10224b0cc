package io.apexkv.cli.etcd;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.tls.CertFolder;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.node.RunningNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** One process of the etcd on the PATH. */
final class RealEtcd implements AutoCloseable {

  final String url;
  final String tlsUrl;
  private final Process process;

  RealEtcd(Path directory) throws Exception {
    this(directory, null);
  }

  /** With certificates, it has a second URL for clients that present one, and cheap passwords. */
  RealEtcd(Path directory, @Nullable CertFolder certs) throws Exception {
    var free = RunningNode.members(3);
    tlsUrl = "https://" + free.get(1).address();
    url = "http://" + free.getFirst().address();
    String peer = "http://" + free.getLast().address();
    Path log = directory.resolve("etcd.log");
    List<String> command =
        new ArrayList<>(
            List.of(
                "etcd",
                "--data-dir=" + directory.resolve("etcd"),
                "--listen-client-urls=" + url + (certs == null ? "" : "," + tlsUrl),
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer));
    if (certs != null) {
      command.addAll(
          List.of(
              "--cert-file=" + certs.certificate("node"),
              "--key-file=" + certs.key("node"),
              "--trusted-ca-file=" + certs.certificate("ca"),
              "--client-cert-auth",
              "--bcrypt-cost=4"));
    }
    process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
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
