package io.apexkv.bench;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Measurement;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** What a feature costs: a load with it takes turns with the same load without it. */
record FeatureFigures(BenchRun plain, int rounds) {
  static final Load PUTS = Preset.PUT_32.during(0, 2);

  private static final Load GETS = Preset.GET_32.during(0, 2);
  private static final Load WARM_UP = Preset.PUT_32.during(0, 5);
  private static final int WATCHERS = 1000;
  private static final int WATCHING_CLIENTS = 10;

  /** Of other kinds of request. */
  List<Figure> rates() throws IOException {
    plain.runClean("warm-up", WARM_UP);
    BenchRun quorum = plain.speaking(LoadProtocol.QUORUM);
    return List.of(
        rate(plain.speaking(LoadProtocol.TRANSACTIONS), PUTS)
            .atLeast(0.5, "transactions of 4 keys", "single PUTs", "/s"),
        rate(plain.speaking(LoadProtocol.RESP), PUTS)
            .atLeast(Figure.NO_AIM, "SET in RESP", "binary", "/s"),
        rate(quorum, PUTS).atLeast(Figure.NO_AIM, "quorum PUT", "linearizable", "/s"),
        rate(quorum, GETS).atLeast(0.7, "quorum GET", "linearizable", "/s"));
  }

  private Figure.Pair rate(BenchRun other, Load load) throws IOException {
    String name = load.writes() ? "put-32" : "get-32";
    Load warmUp = load.during(0, WARM_UP.nanos());
    other.runClean("warm-up", warmUp);
    plain.runClean("warm-up", load);
    return Figure.Pair.inTurns(
        rounds,
        () -> other.runClean(name, load).perSecond(),
        () -> plain.runClean(name, load).perSecond());
  }

  /** Of PUTs beside other work, and of watchers beside PUTs. */
  List<Figure> latencies() throws IOException, InterruptedException {
    return List.of(
        p99Beside(() -> new ScanBeside(plain.servers(), PUTS.keys()))
            .atMost(1.5, "p99 beside a scan", "without", "ms"),
        p99Beside(() -> new ScrubBeside(plain.servers()))
            .atMost(Figure.NO_AIM, "p99 beside scrubs", "without", "ms"),
        p99Beside(() -> new RepairBeside(plain.ownCluster()))
            .atMost(Figure.NO_AIM, "p99 beside repairs", "without", "ms"),
        watchers().atMost(Figure.NO_AIM, "1,000 watchers, median", "a PUT", "ms"));
  }

  private Figure.Pair p99Beside(Supplier<Beside.Work> work) throws IOException {
    beside(work.get(), WARM_UP);
    return Figure.Pair.inTurns(
        rounds,
        () -> beside(work.get(), PUTS).p99Millis(),
        () -> plain.runClean("put-32", PUTS).p99Millis());
  }

  private Measurement beside(Beside.Work work, Load load) throws IOException {
    BenchRun.Disturbed disturbed = plain.runBeside("put-32", load, work);
    if (disturbed.beside().trouble() != null) {
      throw new IOException("the " + work.name() + " failed: " + disturbed.beside().trouble());
    }
    return disturbed.result().measured().requireClean();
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
