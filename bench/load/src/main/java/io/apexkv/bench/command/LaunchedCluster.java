package io.apexkv.bench.command;

import io.apexkv.bench.rivals.Programs;
import io.apexkv.cli.process.Wipe;
import io.apexkv.console.shell.ShutdownHooks;
import io.apexkv.console.shell.Subprocess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A temporary three-node cluster that is run through a launcher, so it can be of any release. */
final class LaunchedCluster implements AutoCloseable {

  private final Path launcher;
  private final Path root;
  private final List<String> ports = Programs.freePorts(3).stream().map(String::valueOf).toList();
  private final Thread onExit = new Thread(this::destroy, "destroy-cluster");
  private boolean isDestroyed;

  /** Starts no node yet. */
  LaunchedCluster(Path launcher, Path parent) throws IOException {
    this.launcher = launcher.toAbsolutePath();
    root = Files.createTempDirectory(parent, "restart-").toAbsolutePath();
    Runtime.getRuntime().addShutdownHook(onExit);
  }

  List<String> addresses() {
    return ports.stream().map(port -> "127.0.0.1:" + port).toList();
  }

  /** Starts all nodes, and waits until the cluster is healthy. */
  void start() throws IOException {
    run("up", "--ports", String.join(",", ports), "--memory", "512m", "--timeout", "300");
  }

  /** Sends SIGKILL to all nodes. */
  void kill() throws IOException {
    run("kill", "all");
  }

  private synchronized void run(String... arguments) throws IOException {
    if (isDestroyed) {
      throw new IOException("the benchmark was interrupted");
    }
    List<String> command = new ArrayList<>(List.of(arguments));
    command.addFirst(launcher.toString());
    command.addAll(List.of("--dir", root.toString()));
    Subprocess result = Subprocess.run(command);
    if (!result.succeeded()) {
      throw new IOException("'" + String.join(" ", command) + "' failed: " + result.output());
    }
  }

  private synchronized void destroy() {
    try {
      if (Files.exists(root.resolve("cluster"))) {
        run("down");
      }
      isDestroyed = true;
      Wipe.delete(List.of(root));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public void close() {
    destroy();
    ShutdownHooks.remove(onExit);
  }
}
