package io.apexkv.bench.rivals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.console.shell.Subprocess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The JVMs of one application of the module {@code bench/zookeeper}, each with a server inside. */
public final class EmbeddedInstances implements AutoCloseable {
  private static final long UNLIMITED = Integer.MAX_VALUE;
  private static final double MIB = 1 << 20;

  private final Programs programs;
  private final List<Process> instances = new ArrayList<>();
  private final double startMillis;

  /**
   * Returns when each instance has locked and unlocked once.
   *
   * @param build the module's {@code target} directory
   */
  public EmbeddedInstances(Path build, boolean isApex, int count, Path parent) throws IOException {
    String main = isApex ? "ApexApplication" : "ZooKeeperApplication";
    String classPath = classPath(build, isApex);
    List<Integer> ports = Programs.freePorts(3 * count);
    programs = new Programs(parent, main);
    long startNanos = System.nanoTime();
    try {
      for (int i = 0; i < count; i++) {
        List<String> command =
            new ArrayList<>(
                List.of(
                    Subprocess.JAVA,
                    "-XX:+UseSerialGC",
                    "-Xmx256m",
                    "-cp",
                    classPath,
                    "io.apexkv.zookeeper." + main,
                    data(i).toString(),
                    Integer.toString(i)));
        ports.forEach(port -> command.add(port.toString()));
        instances.add(programs.startPiped(command));
      }
      runCycles(1, 1);
    } catch (IOException failed) {
      throw programs.giveUp(failed);
    }
    startMillis = (System.nanoTime() - startNanos) / 1e6;
  }

  /** Neither side pays for opening the other's jars. */
  private static String classPath(Path build, boolean isApex) throws IOException {
    try (Stream<Path> jars = Files.list(build.resolve("lib"))) {
      return Stream.concat(
              Stream.of(build.resolve("classes")),
              jars.filter(jar -> isUsed(jar.toFile().getName(), isApex)).sorted())
          .map(Path::toString)
          .collect(Collectors.joining(File.pathSeparator));
    }
  }

  private static boolean isUsed(String jar, boolean isApex) {
    return jar.startsWith("slf4j") || isApex == jar.matches("(apexkv|bc).*");
  }

  private Path data(int instance) {
    return programs.directory().resolve("data" + instance);
  }

  /** From the launch of the first JVM until all have locked and unlocked once. */
  public double startMillis() {
    return startMillis;
  }

  /** Each thread of each instance locks and unlocks its own lock so many times. */
  public void runCycles(int threads, int cycles) throws IOException {
    run(false, threads, UNLIMITED, cycles);
  }

  /** The cycles per second of all instances together. If contended, they use the same locks. */
  public double rate(boolean isContended, int threads, long millis) throws IOException {
    return run(isContended, threads, millis, UNLIMITED);
  }

  private double run(boolean isContended, int threads, long millis, long cycles)
      throws IOException {
    for (Process instance : instances) {
      String name = isContended ? "shared" : "own" + instance.pid();
      instance
          .outputWriter(UTF_8)
          .append(name + " " + threads + " " + millis + " " + cycles + "\n")
          .flush();
    }
    double total = 0;
    for (Process instance : instances) {
      String answer =
          Objects.requireNonNullElse(instance.inputReader(UTF_8).readLine(), "it has exited");
      try {
        total += Double.parseDouble(answer);
      } catch (NumberFormatException noRate) {
        throw new IOException("an instance has failed: " + answer, noRate);
      }
    }
    return total;
  }

  /** The first instance's resident set size. */
  public double residentMib() throws IOException {
    return mibFromKib("ps", "-o", "rss=", "-p", Long.toString(instances.getFirst().pid()));
  }

  /** The blocks that the first instance's files occupy. */
  public double allocatedMib() throws IOException {
    return mibFromKib("du", "-sk", data(0).toString());
  }

  /** The sizes of the first instance's files, including holes. */
  public double fileMib() throws IOException {
    try (Stream<Path> files = Files.walk(data(0))) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum()
          / MIB;
    }
  }

  private double mibFromKib(String... command) throws IOException {
    String output =
        new String(programs.startPiped(List.of(command)).getInputStream().readAllBytes(), UTF_8);
    return Long.parseLong(output.strip().split("\\s")[0]) / 1024.0;
  }

  @Override
  public void close() throws IOException {
    programs.close();
  }
}
