package io.apexkv.bench.command;

import io.apexkv.bench.ApexTarget;
import io.apexkv.bench.Figure;
import io.apexkv.bench.LoadProtocol;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.LoadRun;
import io.apexkv.bench.load.ReadBack;
import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code apex bench restart}: the outage after a crash of all nodes, by the number of writes. */
@Command(
    name = "restart",
    description = {
      "Kills all nodes with SIGKILL, restarts them, and measures the outage of retrying clients: on"
          + " an empty cluster, after one write per key, and after ten.",
      "It starts its own nodes and removes them afterwards."
    },
    footer = {"  ./apex bench restart", "  ./apex bench restart --against ../old/apex --json"})
final class RestartBenchCommand extends FigureCommand {

  private static final int CLIENTS = 8;
  private static final int VALUE_BYTES = 800;
  private static final int[] WRITES_PER_KEY = {0, 1, 10};

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "200000",
      description = "Keys, with values of 800 bytes. Default: ${DEFAULT-VALUE}.")
  private int keys;

  @Option(
      names = "--against",
      paramLabel = "FILE",
      description = "The apex launcher of another build, as the baseline. Default: none.")
  private @Nullable Path baseline;

  @Override
  void measure(Path dataDir, Consumer<String> progress) throws IOException {
    OptionRange.require("--keys", keys, 1, 10_000_000);
    if (baseline != null && !(Files.isRegularFile(baseline) && Files.isExecutable(baseline))) {
      throw new UserMistake(
          "--against is '" + baseline + "', which is not a program.",
          "Give the file 'apex' of a checkout, or 'bin/apex' of a release.");
    }
    Path launcher = Path.of(System.getProperty("apex.program", "apex"));
    try (LaunchedCluster ours = new LaunchedCluster(launcher, dataDir);
        LaunchedCluster other = baseline == null ? null : new LaunchedCluster(baseline, dataDir)) {
      List<LaunchedCluster> clusters = other == null ? List.of(ours) : List.of(ours, other);
      double[] seconds = new double[WRITES_PER_KEY.length];
      for (int step = 0; step < seconds.length; step++) {
        for (LaunchedCluster cluster : clusters) {
          prepare(cluster, step, progress);
        }
        progress.accept("restarting after " + writes(step));
        Figure.Pair outages =
            Figure.Pair.alternate(
                rounds, () -> outageSeconds(ours), () -> other == null ? 0 : outageSeconds(other));
        seconds[step] = outages.ours();
        if (other != null) {
          figures.add(outages.lowerIsBetter("after " + writes(step), "baseline", "s"));
        }
      }
      ReadBack read = LoadRun.readBack(target(ours), load(), progress);
      if (!read.isClean()) {
        throw new IOException(read.words());
      }
      figures.add(new Figure.Pair(seconds[1], seconds[0]).lowerIsBetter(writes(1), "empty", "s"));
      figures.add(new Figure.Pair(seconds[2], seconds[1]).lowerIsBetter(writes(2), "a tenth", "s"));
    }
  }

  private String writes(int step) {
    return String.format(Locale.ROOT, "%,d writes", keys * WRITES_PER_KEY[step]);
  }

  private Load load() {
    return new Load(8, 32, keys, VALUE_BYTES, 0, 0, false, 0, 1, 0, 0);
  }

  private static ApexTarget target(LaunchedCluster cluster) {
    return ApexTarget.await(cluster.addresses(), null, LoadProtocol.ORDERED, null);
  }

  private void prepare(LaunchedCluster cluster, int step, Consumer<String> progress)
      throws IOException {
    if (step == 0) {
      cluster.start();
      return;
    }
    for (int pass = WRITES_PER_KEY[step - 1]; pass < WRITES_PER_KEY[step]; pass++) {
      String failed = LoadRun.fill(target(cluster), load(), progress);
      if (failed != null) {
        throw new IOException("the keys could not be written: " + failed);
      }
    }
  }

  /** The time from the death of all nodes until every client's retried PUT is acknowledged. */
  private static double outageSeconds(LaunchedCluster cluster) throws IOException {
    List<ApexClient> clients = new ArrayList<>();
    try {
      String addresses = String.join(",", cluster.addresses());
      for (int i = 0; i < CLIENTS; i++) {
        clients.add(ApexClient.builder(addresses).timeout(Duration.ofMinutes(5)).build());
        clients.getLast().put("restart", "before");
      }
      cluster.kill();
      long beganNanos = System.nanoTime();
      var puts = clients.stream().map(client -> client.putAsync("restart", "after"));
      CompletableFuture<Long> endedNanos =
          CompletableFuture.allOf(puts.toArray(CompletableFuture<?>[]::new))
              .thenApply(_ -> System.nanoTime());
      cluster.start();
      return (endedNanos.join() - beganNanos) / 1e9;
    } catch (ApexException | CompletionException failed) {
      throw new IOException(failed.getMessage(), failed);
    } finally {
      clients.forEach(ApexClient::close);
    }
  }
}
