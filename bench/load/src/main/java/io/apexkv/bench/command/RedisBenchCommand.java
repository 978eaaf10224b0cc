package io.apexkv.bench.command;

import io.apexkv.bench.BenchRun;
import io.apexkv.bench.Figure;
import io.apexkv.bench.LoadProtocol;
import io.apexkv.bench.rivals.RedisBenchmark;
import io.apexkv.bench.rivals.Rival;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import picocli.CommandLine.Command;

/** {@code apex bench redis}: runs redis-benchmark against ApexKV and Redis. */
@Command(
    name = "redis",
    description = {
      "Runs redis-benchmark on the leader of three nodes, and on one Redis with appendfsync always."
          + " They take turns at SET and GET, with and without pipelines.",
      "It starts its own servers and removes them afterwards."
    },
    footer = {"  ./apex bench redis", "  ./apex bench redis --rounds 5 --json"})
final class RedisBenchCommand extends FigureCommand {

  /** A redis-benchmark run of a second or two. The first test writes nearly all keys. */
  private record Test(String command, int pipeline, int requests) {}

  private static final List<Test> TESTS =
      List.of(
          new Test("set", 16, 300_000),
          new Test("get", 16, 600_000),
          new Test("set", 1, 50_000),
          new Test("get", 1, 80_000));

  private static final int WARM_UP_TURNS = 3;

  @Override
  void measure(Path dataDir, Consumer<String> progress) throws IOException {
    RedisBenchmark tool = RedisBenchmark.find().orElse(null);
    if (tool == null || Rival.redis().missing() != null) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "this machine lacks redis-benchmark or redis-server.",
          "Install the package redis-server, of Debian or conda-forge.");
    }
    try (BenchRun apex = BenchRun.onNewCluster(dataDir, 3, List.of(), LoadProtocol.RESP, progress);
        Rival redis = Rival.redis().start(dataDir)) {
      for (Test test : TESTS) {
        String name = test.command.toUpperCase(Locale.ROOT) + " -P " + test.pipeline;
        progress.accept(name);
        Figure.Sampler ours =
            () ->
                tool.perSecond(
                    apex.target().address(0), test.command, test.pipeline, test.requests);
        Figure.Sampler other =
            () -> tool.perSecond(redis.address(0), test.command, test.pipeline, test.requests);
        for (int turn = 0; turn < WARM_UP_TURNS; turn++) {
          ours.take();
        }
        figures.add(Figure.Pair.alternate(rounds, ours, other).higherIsBetter(name, "redis", "/s"));
      }
    }
  }
}
