package io.apexkv.bench.command;

import io.apexkv.bench.CpuQuotaBenchmark;
import io.apexkv.bench.Figure;
import io.apexkv.console.command.OptionRange;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.feature.placement.ScaleProbe;
import io.apexkv.sim.feature.placement.ScaleProbe.Work;
import io.apexkv.sim.run.KernelSubject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code apex bench scale}: counts how work divides among more servers. */
@Command(
    name = "scale",
    description = {
      "Counts the busiest server's work per PUT, with 6 and 12 servers against 3.",
      "It simulates 24 partitions with three replicas each, so the result does not depend on this"
          + " machine. Each round has its own seed."
    },
    footer = {
      "  ./apex bench scale",
      "  ./apex bench scale --rounds 1 --json",
      "  ./apex bench scale --cpu-quota 20 --dir /dev/shm/apex"
    })
final class ScaleBenchCommand extends FigureCommand {

  @Option(
      names = "--cpu-quota",
      paramLabel = "PERCENT",
      description =
          "Measure the PUTs of 6 real servers against 3 instead, each limited to this share of a"
              + " core, from 5 to 100. It needs write access to cgroup v1. Give --dir a tmpfs with"
              + " 6 GiB free, so that the servers share no disk.")
  private @Nullable Integer quotaPercent;

  @Override
  void measure(Path dataDir, Consumer<String> progress) throws IOException, InterruptedException {
    if (quotaPercent != null) {
      OptionRange.require("--cpu-quota", quotaPercent, 5, 100);
      figures.addAll(CpuQuotaBenchmark.measure(dataDir, rounds, quotaPercent, progress));
      return;
    }
    List<Work> three = simulate(3, progress);
    compare("6 servers", simulate(6, progress), three);
    compare("12 servers", simulate(12, progress), three);
  }

  private List<Work> simulate(int servers, Consumer<String> progress) {
    progress.accept("simulating " + servers + " servers");
    return IntStream.rangeClosed(1, rounds)
        .mapToObj(seed -> ScaleProbe.measure(seed, KernelSubject.FACTORY, servers))
        .toList();
  }

  private void compare(String name, List<Work> many, List<Work> three) {
    figures.add(
        new Figure.Pair(perPut(many, Work::entries), perPut(three, Work::entries))
            .lowerIsBetter(name + ", log", "3 servers", "entries"));
    figures.add(
        new Figure.Pair(perPut(many, Work::bytes), perPut(three, Work::bytes))
            .lowerIsBetter(name + ", network", "3 servers", "bytes"));
  }

  private static double perPut(List<Work> samples, ToDoubleFunction<Work> count) {
    return Figure.Pair.median(samples.stream().mapToDouble(count).toArray()) / ScaleProbe.PUTS;
  }
}
