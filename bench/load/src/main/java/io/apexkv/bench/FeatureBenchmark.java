package io.apexkv.bench;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Measurement;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** Measures the overhead of features, by alternating a load with and without each feature. */
public record FeatureBenchmark(BenchRun plain, int rounds) {
  public static final Load PUTS = Preset.PUT_32.during(0, 2);

  private static final Load GETS = Preset.GET_32.during(0, 2);
  private static final Load WARM_UP = Preset.PUT_32.during(0, 5);
  private static final int WATCHERS = 1000;
  private static final int WATCHING_CLIENTS = 10;

  /** The throughput of transactions, RESP and quorum keyspaces, relative to plain requests. */
  public List<Figure> rates() throws IOException {
    BenchRun quorum = plain.speaking(LoadProtocol.QUORUM);
    return List.of(
        rate(plain.speaking(LoadProtocol.TRANSACTIONS), PUTS)
            .higherIsBetter("transactions of 4 keys", "single PUTs", "/s"),
        rate(plain.speaking(LoadProtocol.RESP), PUTS).higherIsBetter("SET in RESP", "binary", "/s"),
        rate(quorum, PUTS).higherIsBetter("quorum PUT", "linearizable", "/s"),
        rate(quorum, GETS).higherIsBetter("quorum GET", "linearizable", "/s"));
  }

  private Figure.Pair rate(BenchRun other, Load load) throws IOException {
    String name = load.writes() ? "put-32" : "get-32";
    JitWarmUp.run(plain.target(), () -> plain.runClean("warm-up", load));
    JitWarmUp.run(plain.target(), () -> other.runClean("warm-up", load));
    plain.runClean("warm-up", load);
    return Figure.Pair.alternate(
        rounds,
        () -> other.runClean(name, load).perSecond(),
        () -> plain.runClean(name, load).perSecond());
  }

  /** The latency of PUTs during background work, and of watch events during PUTs. */
  public List<Figure> latencies() throws IOException, InterruptedException {
    return List.of(
        p99During(() -> new ScanBeside(plain.servers(), PUTS.keys()))
            .lowerIsBetter("p99 beside a scan", "without", "ms"),
        p99During(() -> new BackgroundScrub(plain.servers()))
            .lowerIsBetter("p99 beside scrubs", "without", "ms"),
        p99During(() -> new BackgroundRepair(plain.ownCluster()))
            .lowerIsBetter("p99 beside repairs", "without", "ms"),
        watchers().lowerIsBetter("1,000 watchers, median", "a PUT", "ms"));
  }

  private Figure.Pair p99During(Supplier<BackgroundTask.Work> work) throws IOException {
    measureDuring(work.get(), WARM_UP);
    return Figure.Pair.alternate(
        rounds,
        () -> measureDuring(work.get(), PUTS).p99Millis(),
        () -> plain.runClean("put-32", PUTS).p99Millis());
  }

  private Measurement measureDuring(BackgroundTask.Work work, Load load) throws IOException {
    return plain.runBeside("put-32", load, work).requireClean().measured().requireClean();
  }

  private Figure.Pair watchers() throws IOException, InterruptedException {
    try (FanOut fanOut = new FanOut(plain.servers())) {
      fanOut.watch(plain.servers(), WATCHERS, WATCHING_CLIENTS);
      Measurement puts =
          fanOut
              .changeBeside(plain, "watchers", Preset.PUT_32.during(5, 2 * rounds))
              .measured()
              .requireClean();
      if (!fanOut.hasReachedAll()) {
        throw new IOException("a change did not reach all watchers within 10 s");
      }
      return new Figure.Pair(
          fanOut.all.getValueAtPercentile(50) / 1e6,
          puts.corrected().getValueAtPercentile(50) / 1e6);
    }
  }
}
