package io.apexkv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.cli.local.Ports;
import io.apexkv.cli.log.Logs;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.etcd.EtcdTrainingLoad;
import io.apexkv.http.HttpFront;
import io.apexkv.http.HttpPort;
import io.apexkv.http.HttpProbe;
import io.apexkv.http.HttpSettings;
import io.apexkv.http.ServedNode;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.GossipTiming;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.Timing;
import io.apexkv.server.net.ClusterKeys;
import io.apexkv.server.node.DataDirectory;
import io.apexkv.server.node.Node;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The run that {@code ./apex} records for the JVM's ahead-of-time cache (JEP 483, 514, 515):
 * classes that are loaded here start loaded and linked, and methods that are hot here are compiled
 * soon. It does what commands, or nodes, do when they start.
 */
final class Training {

  private static final List<List<String>> COMMANDS =
      List.of(
          List.of("--help"),
          List.of("up", "--help"),
          List.of("status", "--dir", "/nonexistent/apex"),
          List.of("cli", "127.0.0.1:1", "-c", "GET a"),
          List.of("no-such-command"));

  private static final int NODES = 3;
  private static final String HOST = "127.0.0.1";
  private static final long MEMORY_BYTES = 128L << 20;

  /** Nodes that share one cold Java are too slow for the usual election timeout. */
  private static final Timing TIMING = new Timing(600_000_000, 30_000_000, GossipTiming.DEFAULT);

  /**
   * The work is counted, not timed, so that a training at a low priority gives the same profiles.
   */
  private static final int NODE_ROUNDS = 400;

  /** A member runs the same code for its peers, but most of its work is in the endpoint. */
  private static final int PEER_ROUNDS = 25;

  private static final int ETCD_ROUNDS = 400;

  /** It takes up to a minute on an idle machine, but far longer at a low priority on a busy one. */
  private static final long LIMIT_MILLIS = 900_000;

  private Training() {}

  /**
   * Trains and ends the process: with 0, or with 1 if that failed (where a node can't reach itself,
   * for example) or took too long.
   *
   * @param arguments {@code commands}, or {@code node} or {@code etcd} and an empty directory
   */
  public static void main(String[] arguments) {
    Thread limit = new Thread(Training::endLate, "limit");
    limit.setDaemon(true);
    limit.start();
    try {
      switch (arguments[0]) {
        case "commands" -> COMMANDS.forEach(Training::run);
        case "node" -> runNodes(Path.of(arguments[1]), NODE_ROUNDS, true);
        case "etcd" -> {
          runNodes(Path.of(arguments[1]), PEER_ROUNDS, false);
          runMember(Path.of(arguments[1], "member"));
        }
        default -> throw new IllegalArgumentException("expected commands, node or etcd");
      }
    } catch (Exception failed) {
      System.err.println("no fast start: " + failed);
      Runtime.getRuntime().halt(ExitCodes.FAILED); // the node's thread goes on
    }
    System.exit(ExitCodes.OK);
  }

  private static void endLate() {
    try {
      Thread.sleep(LIMIT_MILLIS);
    } catch (InterruptedException never) {
      return;
    }
    System.err.println("no fast start: it is not done after " + LIMIT_MILLIS / 1000 + " s");
    Runtime.getRuntime().halt(ExitCodes.FAILED);
  }

  private static void run(List<String> command) {
    PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
    Main.run(command.toArray(String[]::new), nowhere, nowhere, false);
  }

  /** Three nodes, because a node that has only led is slow when it follows. */
  private static void runNodes(Path directory, int rounds, boolean hasHttp)
      throws IOException, StartRefused, InterruptedException {
    run(List.of("node", "--print-config", "--id", "1", "--data-dir", directory.toString()));
    ClusterId cluster = ClusterId.parse("7a");
    ClusterKeys keys = ClusterKeys.parse(ClusterKeys.generate());
    List<Integer> ports = Ports.someFree(NODES).ports();
    List<Member> members =
        IntStream.range(0, NODES)
            .mapToObj(i -> new Member(i + 1, HOST + ":" + ports.get(i)))
            .toList();
    Logs.start("error");
    Map<Node, Thread> nodes = new HashMap<>();
    for (int id = 1; id <= NODES; id++) {
      Path data = directory.resolve("node-" + id);
      DataDirectory.format(data, cluster, id, 1);
      NodeSettings settings =
          NodeSettings.of(id, HOST, ports.get(id - 1), members, data)
              .withKeys(keys)
              .withLimits(Limits.forMemory(MEMORY_BYTES), TIMING, MEMORY_BYTES);
      Node node = Node.open(settings);
      nodes.put(node, Thread.ofPlatform().name("node").start(node::run));
      if (hasHttp) {
        serveHttp(new ServedNode(settings, cluster, node.meters(), node.logins(), Logs::recent));
      }
    }
    TrainingLoad.run(members.stream().map(Member::address).toList(), rounds);
    nodes.keySet().forEach(Node::stop);
    for (Thread thread : nodes.values()) {
      thread.join();
    }
    Logs.end();
  }

  /** Runs {@code as-etcd} until this process exits. */
  private static void runMember(Path directory) throws IOException, InterruptedException {
    List<Integer> ports = Ports.someFree(2).ports();
    String clients = "http://" + HOST + ":" + ports.getFirst();
    String peers = "http://" + HOST + ":" + ports.getLast();
    List<String> command =
        List.of(
            "as-etcd",
            "--data-dir=" + directory,
            "--listen-client-urls=" + clients,
            "--advertise-client-urls=" + clients,
            "--listen-peer-urls=" + peers,
            "--initial-advertise-peer-urls=" + peers,
            "--initial-cluster=default=" + peers);
    Runnable member =
        () -> {
          if (Main.run(command.toArray(String[]::new), System.out, System.err, false)
              != ExitCodes.OK) {
            Runtime.getRuntime().halt(ExitCodes.FAILED);
          }
        };
    Thread.ofPlatform().name("member").start(member);
    EtcdTrainingLoad.run(ports.getFirst(), ETCD_ROUNDS);
  }

  /** Answers the one request that {@code up} sends. */
  private static void serveHttp(ServedNode node) throws IOException {
    HttpPort anyFree = new HttpPort(HttpPort.Rule.FIXED, 0);
    try (HttpFront front = HttpFront.open(new HttpSettings(anyFree, List.of(), false), node)) {
      String url = "http://127.0.0.1:" + front.port() + "/health/live";
      HttpProbe.get(url, node.cluster(), node.settings().node(), Duration.ofSeconds(5));
    }
  }
}
