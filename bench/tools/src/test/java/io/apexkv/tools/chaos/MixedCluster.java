package io.apexkv.tools.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.Main;
import io.apexkv.cli.local.Ports;
import io.apexkv.cli.process.NodeStarter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three node processes, each of which runs a released program or the present one. */
final class MixedCluster implements AutoCloseable {

  static final List<Integer> NODES = List.of(1, 2, 3);
  static final int GROUPS = 4;

  /** So small that a few seconds of writes make snapshots. */
  static final int LOG_BUDGET_BYTES = 24 << 20;

  /** A level at which the released program can run, and the present one can't. */
  static final int OLD_LEVEL = 2;

  enum Program {
    RELEASED,
    /** The released program, held at {@link #OLD_LEVEL}. */
    OLD,
    /** The present program with {@code --hold-level}. */
    HELD,
    PRESENT;

    boolean isReleased() {
      return this == RELEASED || this == OLD;
    }
  }

  private record Started(Program program, Process process, Path output) {}

  private final Path directory;
  private final Path releasedApp;
  private final String releasedClassPath;
  private final int releasedLevel;
  private final List<Integer> ports = Ports.someFree(NODES.size()).ports();
  private final List<Process> processes = new ArrayList<>();
  private final Map<Integer, Started> running = new ConcurrentHashMap<>();

  /**
   * @param released a built checkout
   */
  MixedCluster(Path directory, Path released, int releasedLevel) throws IOException {
    this.directory = directory;
    this.releasedLevel = releasedLevel;
    releasedApp = released.toRealPath().resolve("target/app");
    try (Stream<Path> files = Files.list(releasedApp)) {
      releasedClassPath =
          files
              .map(Path::toString)
              .filter(name -> name.endsWith(".jar"))
              .sorted()
              .collect(Collectors.joining(File.pathSeparator));
    }
  }

  String address(int node) {
    return "127.0.0.1:" + ports.get(node - 1);
  }

  List<String> addresses() {
    return NODES.stream().map(this::address).toList();
  }

  /** Of the nodes that were started and not told to stop. */
  List<String> runningAddresses() {
    return running.keySet().stream().map(this::address).toList();
  }

  Path data(int node) {
    return directory.resolve("data-" + node);
  }

  /** Runs commands of the released program side by side. Each must succeed. */
  void runReleased(List<String> commands) throws IOException, InterruptedException {
    List<Started> all = new ArrayList<>();
    for (String command : commands) {
      all.add(spawn(Program.RELEASED, "command", command));
    }
    for (Started one : all) {
      assertEquals(0, awaitExit(one), Files.readString(one.output()));
    }
  }

  void start(int node, Program program) throws IOException {
    String peers =
        NODES.stream().map(id -> address(id) + ":" + id).collect(Collectors.joining(","));
    String command =
        "node --id %d --port %d --peers %s --data-dir data-%d --log-budget %d"
                .formatted(node, ports.get(node - 1), peers, node, LOG_BUDGET_BYTES)
            + " --http off --segment-bytes 3m --memory 256m --election-timeout 1000"
            + " --spill-at 256k" // both programs write tables
            + switch (program) {
              case OLD -> " --hold-level " + OLD_LEVEL;
              case HELD -> " --hold-level " + releasedLevel;
              case RELEASED, PRESENT -> "";
            };
    running.put(node, spawn(program, "node-" + node, command));
  }

  private Started spawn(Program program, String name, String command) throws IOException {
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    words.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx256m"));
    words.addAll(List.of("-XX:MaxDirectMemorySize=1g", "--enable-native-access=ALL-UNNAMED"));
    if (program.isReleased()) { // as its launcher does; without the cache it only starts later
      Path cache = releasedApp.resolve(command.startsWith("node") ? "node.aot" : "commands.aot");
      words.addAll(List.of("-XX:AOTCache=" + cache, "-cp", releasedClassPath));
    } else {
      words.addAll(NodeStarter.classOptions());
    }
    words.add(Main.class.getName());
    words.addAll(List.of(command.split(" ")));
    Path output = directory.resolve("%02d-%s-%s.log".formatted(processes.size(), name, program));
    Process process =
        new ProcessBuilder(words)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    processes.add(process);
    return new Started(program, process, output);
  }

  Program program(int node) {
    return started(node).program();
  }

  /** What a node has written since its last start. */
  String output(int node) throws IOException {
    return new String(Files.readAllBytes(started(node).output()), UTF_8);
  }

  /** Sends SIGTERM, and expects a clean end. */
  void stop(int node) throws IOException, InterruptedException {
    started(node).process().destroy();
    awaitEnd(node, 0);
  }

  /** Expects a node to end with this exit code, and returns its output. */
  String awaitEnd(int node, int exitCode) throws IOException, InterruptedException {
    int actual = awaitExit(started(node));
    String output = output(node);
    running.remove(node);
    assertEquals(exitCode, actual, output);
    return output;
  }

  void assertNoneFell() throws IOException {
    for (int node : running.keySet()) {
      if (!started(node).process().isAlive()) {
        throw new AssertionError(program(node) + " node " + node + " ended:\n" + output(node));
      }
    }
  }

  private Started started(int node) {
    return Objects.requireNonNull(running.get(node));
  }

  private static int awaitExit(Started started) throws InterruptedException {
    assertTrue(started.process().waitFor(3, TimeUnit.MINUTES), "no end: " + started.output());
    return started.process().exitValue();
  }

  @Override
  public void close() {
    processes.forEach(Process::destroyForcibly);
    processes.forEach(process -> process.onExit().join());
  }
}
