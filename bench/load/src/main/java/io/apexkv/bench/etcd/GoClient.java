package io.apexkv.bench.etcd;

import io.apexkv.bench.load.Target;
import io.apexkv.console.shell.Subprocess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs workloads through etcd's Go client: the program in {@code runtime/etcd/conformance/load}.
 */
public record GoClient(Path program) {
  /** One timed run. The CPU times are per operation. */
  public record Turn(
      double perSecond,
      double medianMillis,
      double p99Millis,
      double clientMicros,
      double serverMicros) {}

  /**
   * @param size the number of keys or watchers
   * @param pageKeys the page size of a list
   */
  public Turn run(Target store, String workload, int size, int pageKeys, long nanos)
      throws IOException {
    List<Long> pids = store.servers().stream().map(Target.Server::pid).toList();
    return run(store.address(0).getPort(), pids, workload, size, pageKeys, nanos);
  }

  /** Runs a workload against a port, and counts the CPU time of these processes. */
  public Turn run(int port, List<Long> pids, String workload, int size, int pageKeys, long nanos)
      throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-workload=" + workload,
                "-size=" + size,
                "-page=" + pageKeys,
                "-time=" + nanos + "ns"));
    pids.forEach(pid -> arguments.add(pid.toString()));
    return run(port, arguments);
  }

  /** Puts without a warm-up, but after each of the 256 callers has created its key. */
  public Turn firstPuts(int port, Duration time) throws IOException {
    return run(
        port, List.of("-workload=put", "-size=256", "-cold", "-time=" + time.toNanos() + "ns"));
  }

  private Turn run(int port, List<String> arguments) throws IOException {
    List<String> command = new ArrayList<>(arguments);
    command.addAll(0, List.of(program.toAbsolutePath().toString(), "-endpoint=127.0.0.1:" + port));
    Subprocess run = Subprocess.run(command);
    if (!run.succeeded() || !run.output().matches("([\\d.]+ ){4}[\\d.]+")) {
      throw new IOException("the Go client has failed: " + run.output());
    }
    double[] numbers =
        Stream.of(run.output().split(" ")).mapToDouble(Double::parseDouble).toArray();
    return new Turn(numbers[0], numbers[1], numbers[2], numbers[3], numbers[4]);
  }
}
