package io.apexkv.bench.rivals;

import io.apexkv.console.shell.Subprocess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs redis-benchmark with 50 connections, 100,000 keys and 256-byte values. */
public final class RedisBenchmark {
  /** Matches the throughput: the second field of the CSV output. */
  private static final Pattern RATE =
      Pattern.compile("^\"[A-Z]+\",\"([0-9.]+)\"", Pattern.MULTILINE);

  private final Path program;

  private RedisBenchmark(Path program) {
    this.program = program;
  }

  /** Empty if redis-benchmark is not installed. */
  public static Optional<RedisBenchmark> find() {
    return Optional.ofNullable(Programs.find("redis-benchmark")).map(RedisBenchmark::new);
  }

  /**
   * Requests a second.
   *
   * @param test {@code set} or {@code get}
   */
  public double perSecond(InetSocketAddress server, String test, int pipeline, int requests)
      throws IOException {
    List<String> command = new ArrayList<>(List.of(program.toString(), "--csv", "-t", test));
    command.addAll(List.of("-h", server.getHostString(), "-p", Integer.toString(server.getPort())));
    command.addAll(List.of("-P", Integer.toString(pipeline), "-n", Integer.toString(requests)));
    command.addAll(List.of("-c", "50", "-r", "100000", "-d", "256"));
    Subprocess run = Subprocess.run(command);
    Matcher rate = RATE.matcher(run.output());
    if (!run.succeeded() || !rate.find()) {
      throw new IOException("redis-benchmark failed: " + run.output());
    }
    return Double.parseDouble(rate.group(1));
  }
}
