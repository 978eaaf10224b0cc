package io.apexkv.cli.process;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.console.shell.Subprocess;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Manages the {@code apex etcd} process of a local cluster. Its ports are saved in a separate file,
 * because the cluster's file has only node options.
 */
public record LocalEtcd(ClusterFiles files) {

  /** The endpoint's name in commands, in place of a node id. */
  public static final String NAME = "etcd";

  /** The system property with the endpoint's JVM options, set by the launcher. */
  private static final String JAVA_OPTIONS = "apex.etcdOptions";

  private static final long MAX_LOG_BYTES = 1L << 20;
  private static final int LAST_LINES = 5;
  private static final Duration POLL_PAUSE = Duration.ofMillis(50);

  public Path log() {
    return file("log");
  }

  private PidFile pid() {
    return new PidFile(file("pid"));
  }

  private Path file(String kind) {
    return files.root().resolve("endpoint-" + kind);
  }

  /** The endpoint's existing files. */
  List<Path> createdFiles() {
    return Stream.of("ports", "pid", "log", "log.1").map(this::file).filter(Files::exists).toList();
  }

  /** The endpoint's process; null if it is not running. */
  public @Nullable NodeProcess process() throws IOException {
    return Files.exists(file("pid")) ? pid().living() : null;
  }

  /** The saved ports; empty if no endpoint is configured. */
  public Optional<EtcdPorts> saved() throws IOException {
    if (!Files.exists(file("ports"))) {
      return Optional.empty();
    }
    Optional<EtcdPorts> ports =
        EtcdPorts.parse(Files.readString(file("ports"), StandardCharsets.ISO_8859_1));
    if (ports.isEmpty()) {
      throw new UserMistake(
          ClusterFiles.shown(file("ports")) + " is damaged.",
          "Delete it, and then run: ./apex up --etcd");
    }
    return ports;
  }

  public void save(EtcdPorts ports) throws IOException {
    Files.move(
        Files.writeString(file("ports.new"), ports.text()),
        file("ports"),
        StandardCopyOption.ATOMIC_MOVE);
  }

  /** Deletes the saved ports, so that later cluster starts omit the endpoint. */
  public void forget() throws IOException {
    Files.deleteIfExists(file("ports"));
  }

  /**
   * Starts the endpoint on ports that must be free, and waits until it serves.
   *
   * @throws UserMistake if it fails to start; no process is left running
   */
  public void start(LocalCluster cluster, EtcdPorts ports, Duration timeout) throws IOException {
    pid().clear(); // before there is a process to lose
    if (LogTail.size(log()) > MAX_LOG_BYTES) {
      Files.move(log(), file("log.1"), StandardCopyOption.REPLACE_EXISTING);
    }
    long logBytes = LogTail.size(log());
    Deadline deadline = Deadline.after(timeout);
    Process process = NodeStarter.launch(new ProcessBuilder(command(cluster, ports)), files, log());
    pid().writeOrKill(process);
    while (!ports.areOpen()) {
      if (!process.isAlive()) {
        throw failure("has ended with exit code " + process.exitValue(), logBytes);
      }
      if (!deadline.pause(POLL_PAUSE)) {
        process.destroyForcibly().onExit().join();
        throw failure(
            "did not serve within " + timeout.toSeconds() + " s, and was stopped", logBytes);
      }
    }
  }

  /** The command that runs {@code apex etcd} on this JVM's classes, without options. */
  public static List<String> program() {
    List<String> command = new ArrayList<>(List.of(Subprocess.JAVA));
    command.addAll(
        List.of(System.getProperty(JAVA_OPTIONS, "-XX:+UseSerialGC").strip().split("\\s+")));
    command.addAll(AotCache.ETCD.javaOptions());
    command.addAll(BackgroundTraining.javaOptions());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), NodeStarter.MAIN, NAME));
    return command;
  }

  private List<String> command(LocalCluster cluster, EtcdPorts ports) throws IOException {
    List<String> command = new ArrayList<>(NodeStarter.apartFromTheTerminal());
    command.addAll(program());
    command.addAll(List.of("--dir=" + files.root(), "--port=" + ports.grpc()));
    if (ports.gateway() != 0) {
      command.add("--gateway-port=" + ports.gateway());
    }
    if (cluster.isSecure()) {
      command.addAll(LocalTls.prepare(files));
    }
    return command;
  }

  private UserMistake failure(String what, long logBytes) throws IOException {
    String output =
        LogTail.last(log(), logBytes, LAST_LINES).stream()
            .map(line -> LogLine.parse(line).plain())
            .collect(Collectors.joining(" "));
    return new UserMistake(
        ExitCodes.FAILED,
        "the etcd endpoint " + what + ". The nodes are not affected.",
        output.isEmpty() ? "Try again, with a longer --timeout." : "Its last words: " + output);
  }

  /** Sends SIGTERM, and kills the process after the timeout. False if it was not running. */
  public boolean stop(Duration timeout) throws IOException {
    NodeProcess process = process();
    if (process == null) {
      return false;
    }
    if (!process.signal(Signal.TERM) && process() != null) {
      throw Users.notYours("the etcd endpoint", process, pid());
    }
    process.signal(Signal.CONT); // a paused process can't handle SIGTERM
    NodeStopper.endsBy(process, System.nanoTime() + timeout.toNanos());
    pid().forget();
    return true;
  }
}
