package io.apexkv.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.kernel.base.Nullable;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One machine of an etcd runbook. It runs etcd or {@code as-etcd}, and etcd's own tools. */
final class RunbookMember implements AutoCloseable {
  final String name;
  final String peerAddress = Deployment.freeAddress();
  final String peerUrl;
  final String clientUrl;

  /** The data directory of the next start or restore. */
  Path data;

  private final Path root;
  private final @Nullable Path tls;
  private int directories;
  private @Nullable SpawnedNode node;
  private @Nullable Process etcd;

  /**
   * @param tls a folder with ca.pem, node.pem and node-key.pem; null for plain text
   */
  RunbookMember(Path root, String name, @Nullable Path tls) {
    this.root = root;
    this.name = name;
    this.tls = tls;
    String scheme = tls == null ? "http://" : "https://";
    peerUrl = scheme + peerAddress;
    clientUrl = scheme + Deployment.freeAddress();
    data = root.resolve(name);
  }

  static boolean isOnPath(String program) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
  }

  static String initialCluster(List<RunbookMember> cluster) {
    return cluster.stream()
        .map(one -> one.name + "=" + one.peerUrl)
        .collect(Collectors.joining(",", "--initial-cluster=", ""));
  }

  /** The flags that only the first start needs. */
  List<String> initialFlags(List<RunbookMember> cluster) {
    return List.of(
        "--name=" + name, "--initial-advertise-peer-urls=" + peerUrl, initialCluster(cluster));
  }

  void useNewDirectory() {
    data = root.resolve(name + "-" + ++directories);
  }

  /** Runs etcd's restore into a new data directory. */
  void restore(Path snapshot, List<RunbookMember> cluster, String... flags) throws IOException {
    useNewDirectory();
    String tool = isOnPath("etcdutl") ? "etcdutl" : "etcdctl";
    List<String> command =
        new ArrayList<>(
            List.of(tool, "snapshot", "restore", snapshot.toString(), "--data-dir=" + data));
    command.addAll(initialFlags(cluster));
    command.addAll(List.of(flags));
    run(command).ended(0);
  }

  SpawnedNode start(List<String> flags, String... more) throws IOException {
    List<String> arguments = arguments("as-etcd", flags);
    arguments.addAll(List.of(more));
    node = SpawnedNode.start(root, System.getProperty("java.class.path"), arguments);
    return node;
  }

  void startEtcd(List<String> flags) throws IOException {
    etcd =
        new ProcessBuilder(arguments("etcd", flags))
            .redirectErrorStream(true)
            .redirectOutput(new File(data + ".log"))
            .start();
  }

  private List<String> arguments(String program, List<String> flags) {
    List<String> all =
        new ArrayList<>(
            List.of(
                program,
                "--data-dir=" + data,
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl,
                "--listen-peer-urls=" + peerUrl));
    if (tls != null) {
      for (String prefix : List.of("--", "--peer-")) {
        all.add(prefix + "cert-file=" + tls.resolve("node.pem"));
        all.add(prefix + "key-file=" + tls.resolve("node-key.pem"));
      }
      all.add("--peer-trusted-ca-file=" + tls.resolve("ca.pem"));
      all.add("--peer-client-cert-auth");
    }
    all.addAll(flags);
    return all;
  }

  /** The log of the last start of {@code as-etcd}. */
  String log() throws IOException {
    SpawnedNode last = Objects.requireNonNull(node);
    return last.output() + last.errors();
  }

  void awaitLog(String words) throws Exception {
    Deployment.await(() -> log().contains(words) || hasFailed());
  }

  /** Runs etcdctl once. The words are separated by spaces. */
  ApexRun tryCtl(String words) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "etcdctl",
                "--endpoints=" + clientUrl,
                "--dial-timeout=20s",
                "--command-timeout=30s"));
    if (tls != null) {
      command.add("--cacert=" + tls.resolve("ca.pem"));
    }
    command.addAll(List.of(words.split(" ")));
    return run(command);
  }

  /** Runs etcdctl, and returns the output of its success. */
  String ctl(String words) throws IOException {
    return tryCtl(words).ended(0).out().strip();
  }

  /** Repeats etcdctl until it succeeds. */
  String awaitCtl(String words) throws Exception {
    ApexRun[] last = new ApexRun[1];
    Deployment.await(
        () -> {
          last[0] = tryCtl(words);
          return last[0].exitCode() == 0 || hasFailed();
        });
    return last[0].out().strip();
  }

  private boolean hasFailed() throws IOException {
    assertTrue(node == null || node.isAlive(), node == null ? "" : log());
    return false;
  }

  private ApexRun run(List<String> command) throws IOException {
    Path errors = Files.createTempFile(root, "tool", ".err");
    Process tool = new ProcessBuilder(command).redirectError(errors.toFile()).start();
    String output = new String(tool.getInputStream().readAllBytes(), UTF_8);
    return new ApexRun(tool.onExit().join().exitValue(), output, Files.readString(errors));
  }

  /** SIGKILL. */
  @Override
  public void close() throws InterruptedException {
    if (node != null) {
      node.kill();
      node = null;
    }
    if (etcd != null) {
      etcd.destroyForcibly().waitFor();
      etcd = null;
    }
  }
}
