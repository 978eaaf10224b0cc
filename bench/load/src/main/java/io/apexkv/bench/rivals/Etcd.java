package io.apexkv.bench.rivals;

import io.apexkv.admin.NodeDialer;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Wire;
import io.apexkv.cli.tls.CertFolder;
import io.apexkv.console.shell.Subprocess;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Three members with etcd's flags; the load goes to the leader. */
final class Etcd extends ReplicatedRival {

  static final String PROGRAM = "etcd";

  /** Null without TLS. */
  private final @Nullable CertFolder certificates;

  private final List<String> program;

  Etcd(Path parent, List<String> program, boolean hasTls) throws IOException {
    super(parent, PROGRAM);
    this.program = program;

    certificates = hasTls ? new CertFolder(programs.directory().resolve("tls")) : null;
    if (certificates != null) {
      certificates.issueNode(List.of("127.0.0.1", "localhost"), 1);
    }
  }

  @Override
  public NodeDialer dialer(String address) {
    return certificates == null ? NodeDialer.PLAIN : certificates.dialer();
  }

  @Override
  List<String> command(int node) {
    List<String> cluster = new ArrayList<>();
    for (int other = 0; other < NODES; other++) {
      cluster.add("n" + other + "=" + url(peerPorts.get(other)));
    }
    List<String> words =
        new ArrayList<>(
            List.of(
                "--name=n" + node,
                "--data-dir=" + programs.directory().resolve("n" + node),
                "--initial-cluster=" + String.join(",", cluster),
                "--initial-cluster-state=new",
                "--quota-backend-bytes=" + (8L << 30),
                "--logger=zap",
                "--listen-metrics-urls=http://127.0.0.1:" + sparePorts.get(node),
                "--log-level=error"));
    words.addAll(urlFlags(url(clientPorts.get(node)), url(peerPorts.get(node))));
    if (certificates != null) {
      words.add("--cert-file=" + certificates.certificate(CertFolder.NODE));
      words.add("--key-file=" + certificates.key(CertFolder.NODE));
      words.add("--peer-auto-tls");
    }
    words.addAll(0, program);
    return words;
  }

  static List<String> urlFlags(String clients, String peers) {
    return List.of(
        "--listen-client-urls=" + clients,
        "--advertise-client-urls=" + clients,
        "--listen-peer-urls=" + peers,
        "--initial-advertise-peer-urls=" + peers);
  }

  private String url(int port) {
    return (certificates == null ? "http" : "https") + "://127.0.0.1:" + port;
  }

  @Override
  int findLeader() throws IOException {
    for (int node = 0; node < NODES; node++) {
      if (isLeader(sparePorts.get(node))) {
        return node;
      }
    }
    return -1;
  }

  private static boolean isLeader(int port) throws IOException {
    try (var body = URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
      String metrics = new String(body.readAllBytes(), StandardCharsets.UTF_8);
      return metrics.contains("\netcd_server_is_leader 1");
    } catch (ConnectException notYet) {
      return false;
    }
  }

  @Override
  public Wire wire(Load load) {
    return new EtcdWire(load, "127.0.0.1:" + leaderPort());
  }

  /** The command of {@code apex as-etcd}, through the launcher if that runs this process. */
  static List<String> apexProgram() {
    String launcher = System.getProperty("apex.program");
    String classPath = System.getProperty("java.class.path");
    return launcher == null
        ? List.of(Subprocess.JAVA, "-cp", classPath, "io.apexkv.cli.Main", "as-etcd")
        : List.of(Path.of(launcher).toAbsolutePath().toString(), "as-etcd");
  }

  static Kind kind(boolean hasTls) {
    return new Kind(
        PROGRAM,
        "version "
            + ProgramVersion.of(PROGRAM)
            + ", three nodes, synced, linearizable reads, gRPC to the leader"
            + (hasTls ? ", TLS" : ""),
        Kind.CONSENSUS,
        Programs.find(PROGRAM) == null ? PROGRAM + " (apt install etcd-server)" : null,
        directory -> new Etcd(directory, List.of("" + Programs.find(PROGRAM)), hasTls).started());
  }

  static @Nullable String unfit(Load load) {
    return load.valueBytes() <= EtcdWire.MOST_VALUE_BYTES
        ? null
        : "takes values of at most "
            + EtcdWire.MOST_VALUE_BYTES
            + " bytes here: a message has to fit into one frame of HTTP/2";
  }
}
