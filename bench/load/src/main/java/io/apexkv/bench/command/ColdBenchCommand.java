package io.apexkv.bench.command;

import io.apexkv.bench.BackgroundTask;
import io.apexkv.bench.BenchmarkCluster;
import io.apexkv.bench.Figure;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.rivals.Fio;
import io.apexkv.console.command.ByteSize;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code apex bench cold}: benchmarks a data set that is larger than memory. */
@Command(
    name = "cold",
    description = {
      "Benchmarks nodes whose SSTables are eight times their memory: cold GETs, restart"
          + " time, p99 of hot keys during flushes and compactions, and catch-up speed.",
      "It starts its own nodes and removes them afterwards. Two figures need fio. To compare with"
          + " RocksDB and etcd: apex bench compare --memory SIZE."
    },
    footer = {"  ./apex bench cold", "  ./apex bench cold --memory 1g --rounds 5 --json"})
final class ColdBenchCommand extends FigureCommand {

  private static final int TIMES_MEMORY = 8;
  private static final int VALUE_BYTES = 1024;
  private static final int HOT_KEYS = 1000;
  private static final int HOT_GETS_PER_SECOND = 2000;
  private static final int PUTS_PER_SECOND_IN_A_FETCH = 500;
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final double MIB = 1 << 20;

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      defaultValue = "128m",
      converter = ByteSize.class,
      description = "Memory of each node. Default: ${DEFAULT-VALUE}.")
  private long memoryBytes;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      converter = Durations.InSeconds.class,
      defaultValue = "10",
      description = "Duration of each round. Default: ${DEFAULT-VALUE}.")
  private int seconds;

  @Override
  void measure(Path dataDir, Consumer<String> progress) throws IOException {
    OptionRange.require("--seconds", seconds, 1, 86_400);
    long neededBytes = 8 * dataBytes();
    if (memoryBytes > 64L << 30 || Files.getFileStore(dataDir).getUsableSpace() < neededBytes) {
      throw new UserMistake(
          "--memory is too large: at most 64g, and '"
              + dataDir
              + "' must have 64 times as much free space.",
          "Give less --memory, or another --dir.");
    }
    if (Fio.in(dataDir, 0).isEmpty()) {
      spec.commandLine().getErr().println("This machine has no fio, so two figures are skipped.");
    }
    measureOneNode(dataDir, progress);
    measureFetch(dataDir, progress);
  }

  private long dataBytes() {
    return TIMES_MEMORY * memoryBytes;
  }

  private int keys() {
    return (int) (dataBytes() / VALUE_BYTES);
  }

  private Load load(int keys, int readPercent, long rate) {
    return new Load(
        8,
        32,
        keys,
        VALUE_BYTES,
        readPercent,
        0,
        false,
        rate,
        1,
        SECOND_NANOS,
        seconds * SECOND_NANOS);
  }

  private void measureOneNode(Path dataDir, Consumer<String> progress) throws IOException {
    try (BenchmarkCluster large = new BenchmarkCluster(dataDir, 1, memoryBytes, progress);
        BenchmarkCluster small = new BenchmarkCluster(dataDir, 1, memoryBytes, progress)) {
      Load gets = load(keys(), 100, 0);
      large.fill(gets);
      small.fill(gets.on(keys() / TIMES_MEMORY));
      Fio fio = Fio.in(large.directory(), dataBytes()).orElse(null);
      if (fio != null) {
        figures.add(
            Figure.Pair.alternate(
                    rounds,
                    () -> large.measure("cold GET", gets).perSecond(),
                    () -> fio.readsPerSecond(gets.nanos()))
                .higherIsBetter("cold GET", "fio", "/s"));
      }
      long putsPerSecond =
          (long) Math.max(1, large.measure("cold PUT", load(keys(), 0, 0)).perSecond() / 3);
      figures.add(
          Figure.Pair.alternate(
                  rounds,
                  () -> hotMillis(large, load(keys(), 0, putsPerSecond)),
                  () -> hotMillis(large, load(HOT_KEYS, 0, putsPerSecond)))
              .lowerIsBetter("hot p99 in merges", "without", "ms"));
      figures.add(
          Figure.Pair.alternate(
                  rounds,
                  () -> restartSeconds(large, keys()),
                  () -> restartSeconds(small, keys() / TIMES_MEMORY))
              .lowerIsBetter("restart", "with an eighth", "s"));
    }
  }

  /** The log to replay depends on the moment of the kill, so each round writes again first. */
  private double restartSeconds(BenchmarkCluster cluster, int keys) throws IOException {
    cluster.measure("PUT", load(keys, 0, 0));
    return cluster.restartSeconds();
  }

  /** The p99 of GETs of a few keys, while another load writes. */
  private double hotMillis(BenchmarkCluster cluster, Load puts) throws IOException {
    Load gets = load(HOT_KEYS, 100, HOT_GETS_PER_SECOND);
    return beside(
        cluster,
        puts.during(0, gets.warmUpNanos() + gets.nanos() + SECOND_NANOS),
        () -> cluster.measure("hot GET", gets).p99Millis());
  }

  private static double beside(BenchmarkCluster cluster, Load puts, Figure.Sampler turn)
      throws IOException {
    return BackgroundTask.during(cluster.work("PUT", puts), turn::take).requireClean();
  }

  /** Measures the catch-up of a node that missed all writes. Runs once, as it needs new data. */
  private void measureFetch(Path dataDir, Consumer<String> progress) throws IOException {
    if (Fio.in(dataDir, 0).isEmpty()) {
      return;
    }
    try (BenchmarkCluster cluster = new BenchmarkCluster(dataDir, 3, memoryBytes, progress)) {
      Fio fio = Fio.in(cluster.directory(), dataBytes()).orElseThrow();
      int node = cluster.killFollower();
      Load puts = load(keys(), 0, PUTS_PER_SECOND_IN_A_FETCH);
      cluster.fill(puts);
      double took =
          beside(
              cluster, puts.during(0, seconds * SECOND_NANOS), () -> cluster.catchUpSeconds(node));
      double fetchedMib = cluster.tables(node).bytes() / MIB;
      figures.add(
          Figure.Pair.alternate(
                  rounds, () -> fetchedMib / took, () -> fio.writtenBytesPerSecond() / MIB)
              .higherIsBetter("start and fetch", "fio", "MiB/s"));
    }
  }
}
