package io.apexkv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.cli.command.ExitCodes;
import io.apexkv.cli.local.Ports;
import io.apexkv.cli.log.Logs;
import io.apexkv.client.ApexClient;
import io.apexkv.http.HttpFront;
import io.apexkv.http.HttpPort;
import io.apexkv.http.HttpProbe;
import io.apexkv.http.HttpSettings;
import io.apexkv.http.ServedNode;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Member;
import io.apexkv.server.node.DataDirectory;
import io.apexkv.server.node.Node;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The run that {@code ./apex} records after a build for the JVM's ahead-of-time cache (JEP 483,
 * 514, 515): classes that are loaded here start loaded and linked, and methods that are hot here
 * are compiled soon. It does what commands, or nodes, do when they start.
 */
final class Training {

  private static final List<List<String>> COMMANDS =
      List.of(
          List.of("--help"),
          List.of("up", "--help"),
          List.of("status", "--dir", "/nonexistent/apex"),
          List.of("cli", "127.0.0.1:1", "-c", "GET a"),
          List.of("no-such-command"));

  /** It takes 3 s on an ordinary machine. */
  private static final long LIMIT_MILLIS = 45_000;

  private Training() {}

  /**
   * Trains and ends the process: with 0, or with 1 if that failed (where a node can't reach itself,
   * for example) or took too long. A first build must not wait for it.
   *
   * @param arguments {@code commands}, or {@code node} and an empty directory
   */
  public static void main(String[] arguments) {
    Thread limit = new Thread(Training::endLate, "limit");
    limit.setDaemon(true);
    limit.start();
    try {
      switch (arguments[0]) {
        case "commands" -> runCommands();
        case "node" -> runNode(Path.of(arguments[1]));
        default -> throw new IllegalArgumentException("expected commands or node");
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

  private static void runCommands() {
    PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
    for (List<String> command : COMMANDS) {
      Main.run(command.toArray(String[]::new), nowhere, nowhere, false);
    }
  }

  private static void runNode(Path directory) throws IOException, StartRefused {
    Main.commandLine().parseArgs("version"); // a node parses its options
    ClusterId cluster = ClusterId.parse("7a");
    int port = Ports.oneFree();
    DataDirectory.format(directory, cluster, 1, 1);
    List<Member> members = List.of(new Member(1, "127.0.0.1:" + port));
    NodeSettings settings = NodeSettings.of(1, "127.0.0.1", port, members, directory);
    Node node = Node.open(settings);
    Logs.start("error");
    Thread thread = new Thread(node::run, "node");
    thread.start();
    load("127.0.0.1:" + port);
    serveHttp(new ServedNode(settings, cluster, node.meters(), node.logins(), Logs::recent));
    node.stop();
    try {
      thread.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    Logs.end();
  }

  /** Answers the one request that {@code up} sends. */
  private static void serveHttp(ServedNode node) throws IOException {
    HttpPort anyFree = new HttpPort(HttpPort.Rule.FIXED, 0);
    try (HttpFront front = HttpFront.open(new HttpSettings(anyFree, List.of(), false), node)) {
      String url = "http://127.0.0.1:" + front.port() + "/health/live";
      HttpProbe.get(url, node.cluster(), 1, Duration.ofSeconds(5));
    }
  }

  /** Reads and writes for a second, so that everything on a node's warm path runs. */
  private static void load(String address) {
    byte[] value = new byte[256];
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
    try (ApexClient client = ApexClient.connect(address)) {
      while (System.nanoTime() < end) {
        CompletableFuture<?>[] batch = new CompletableFuture<?>[64];
        for (int i = 0; i < batch.length; i++) {
          String key = "key " + i / 2;
          batch[i] =
              i % 2 == 0 ? client.putAsync(key.getBytes(UTF_8), value) : client.getAsync(key);
        }
        CompletableFuture.allOf(batch).join();
      }
    }
  }
}
