package io.apexkv.bench.command;

import io.apexkv.bench.BenchResult;
import io.apexkv.bench.BenchRun;
import io.apexkv.bench.FanOut;
import io.apexkv.bench.LoadProtocol;
import io.apexkv.bench.Preset;
import io.apexkv.bench.load.Load;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code apex bench watch}: how soon a change reaches many watchers, while a load runs. */
@Command(
    name = "watch",
    description = {
      "Measures how soon a change reaches many watchers of one key, while put-32 runs on other"
          + " keys.",
      "It starts three nodes and removes them afterwards. It changes the key, waits until all"
          + " watchers have the change, and pauses for 50 ms. Times count from before the PUT."
    },
    exitCodeList = {
      "0:Every watcher got every change, and every request was answered correctly.",
      "1:A watcher missed a change, or a request failed.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {"  ./apex bench watch --seconds 30", "  ./apex bench watch --clients 1000"})
final class WatchBenchCommand extends ApexCommand {
  private static final int NODES = 3;
  private static final int MOST_WATCHERS = 8_000;
  private static final int MOST_CLIENTS = 1_000;

  @Option(
      names = "--watchers",
      paramLabel = "N",
      defaultValue = "1000",
      description = "Watches of the key. Default: ${DEFAULT-VALUE}.")
  private int watchers;

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "10",
      description =
          "Java clients that share the watches, each with a thread and connections of its own."
              + " Default: ${DEFAULT-VALUE}.")
  private int clients;

  @Mixin private LoadOptions options;

  @Override
  public Integer call() throws IOException, InterruptedException {
    OptionRange.require("--watchers", watchers, 1, MOST_WATCHERS);
    OptionRange.require("--clients", clients, 1, MOST_CLIENTS);
    Screen screen = Screen.of(spec);
    Map<String, Load> loads = options.loads(List.of(), List.of(Preset.PUT_32), false);
    String name = loads.keySet().iterator().next();
    Load load = loads.values().iterator().next();
    try (ProgressLine progress = new ProgressLine(screen);
        BenchRun run =
            BenchRun.onNewCluster(
                options.directory(),
                NODES,
                loads.values(),
                LoadProtocol.BINARY,
                new BenchCommand.Said(progress));
        FanOut fanOut = new FanOut(run.servers())) {
      run.prepare(load);
      fanOut.watch(run.servers(), watchers, Math.min(clients, watchers));
      BenchResult result = fanOut.changeBeside(run, name, load);
      boolean reachedAll = fanOut.hasReachedAll();
      progress.close();
      print(screen, result, fanOut);
      if (!reachedAll) {
        screen.err().println("apex: a change did not reach all watchers within 10 s.");
      }
      return reachedAll && result.isClean() ? ExitCodes.OK : ExitCodes.FAILED;
    }
  }

  private void print(Screen screen, BenchResult result, FanOut fanOut) {
    screen.say(
        String.format(
            Locale.ROOT,
            "%,d changes to %,d watchers in %,d clients, beside %s at %,.0f requests a second",
            fanOut.all.getTotalCount(),
            watchers,
            Math.min(clients, watchers),
            result.measured().name(),
            result.measured().perSecond()));
    screen.say("until a watcher has it:   " + times(fanOut.each));
    screen.say("until all have it:        " + times(fanOut.all));
    String trouble = result.measured().trouble();
    if (trouble != null) {
      screen.err().println("apex: " + trouble + ".");
    }
  }

  private static String times(Histogram nanos) {
    return "median "
        + Amounts.took(nanos.getValueAtPercentile(50))
        + ", p99 "
        + Amounts.took(nanos.getValueAtPercentile(99));
  }
}
