package io.apexkv.cli.node;

import io.apexkv.cli.Main;
import io.apexkv.cli.process.NodeStarter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** {@code apex node} in a process of its own, that can be killed. */
public final class SpawnedNode implements AutoCloseable {

  private final Process process;
  private final Path out;
  private final Path err;
  private boolean isAwaited;

  private SpawnedNode(Process process, Path out, Path err) {
    this.process = process;
    this.out = out;
    this.err = err;
  }

  static SpawnedNode start(Path logs, List<String> arguments) throws IOException {
    return start(logs, List.of(), NodeStarter.classOptions(), arguments);
  }

  /** Starts with variables, each "NAME=value". */
  public static SpawnedNode startWithVariables(
      List<String> variables, Path logs, List<String> classOptions, List<String> arguments)
      throws IOException {
    List<String> env = new ArrayList<>(variables);
    env.addFirst("env");
    return start(logs, env, classOptions, arguments);
  }

  /** The same with another class path. */
  static SpawnedNode start(Path logs, String classPath, List<String> arguments) throws IOException {
    return start(logs, List.of(), List.of("-cp", classPath), arguments);
  }

  /** The same where the process may open only so many files. */
  static SpawnedNode startWithFiles(int most, Path logs, List<String> arguments)
      throws IOException {
    List<String> shell = List.of("sh", "-c", "ulimit -n " + most + "; exec \"$@\"", "sh");
    return start(logs, shell, NodeStarter.classOptions(), arguments);
  }

  /** The same with options for its Java. */
  static SpawnedNode startWithJava(String options, Path logs, List<String> arguments)
      throws IOException {
    return startWithVariables(
        List.of("JDK_JAVA_OPTIONS=" + options), logs, NodeStarter.classOptions(), arguments);
  }

  private static SpawnedNode start(
      Path logs, List<String> before, List<String> classes, List<String> arguments)
      throws IOException {
    Path out = Files.createTempFile(logs, "node", ".out");
    Path err = Files.createTempFile(logs, "node", ".err");
    List<String> command = new ArrayList<>(before);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m"));
    command.addAll(List.of("-XX:MaxDirectMemorySize=1g", "--enable-native-access=ALL-UNNAMED"));
    command.addAll(classes);
    command.add(Main.class.getName());
    command.addAll(arguments);
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    return new SpawnedNode(process, out, err);
  }

  long pid() {
    return process.pid();
  }

  boolean isAlive() {
    isAwaited = true;
    return process.isAlive();
  }

  /** SIGKILL. */
  void kill() throws InterruptedException {
    process.destroyForcibly();
    awaitExit();
  }

  /** SIGTERM; answers the exit code. */
  int terminate() throws InterruptedException {
    process.destroy();
    return awaitExit();
  }

  int awaitExit() throws InterruptedException {
    isAwaited = true;
    if (!process.waitFor(60, TimeUnit.SECONDS)) {
      throw new AssertionError("the process does not end");
    }
    return process.exitValue();
  }

  public String output() throws IOException {
    return Files.readString(out);
  }

  public String errors() throws IOException {
    return Files.readString(err);
  }

  private String lastWords() {
    try {
      return errors();
    } catch (IOException unreadable) {
      return unreadable.toString();
    }
  }

  @Override
  public void close() throws InterruptedException {
    if (!isAwaited && !process.isAlive()) { // else a test would only tell that nobody listens
      throw new AssertionError(
          "the node has ended with " + process.exitValue() + ": " + lastWords());
    }
    kill();
  }
}
