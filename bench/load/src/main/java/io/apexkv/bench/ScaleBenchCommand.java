package io.apexkv.bench;

import io.apexkv.sim.feature.placement.ScaleProbe;
import io.apexkv.sim.feature.placement.ScaleProbe.Work;
import io.apexkv.sim.run.KernelSubject;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;

/** {@code apex bench scale}: counts how work divides among more servers. */
@Command(
    name = "scale",
    description = {
      "Counts the busiest server's work per PUT, with 6 and 12 servers against 3.",
      "It simulates 24 partitions with three replicas each, so the result does not depend on this"
          + " machine. Each round has its own seed."
    },
    footer = {"  ./apex bench scale", "  ./apex bench scale --rounds 1 --json"})
final class ScaleBenchCommand extends FigureCommand {

  @Override
  void measure(Path dataDir, Consumer<String> progress) {
    List<Work> three = simulate(3, progress);
    compare("6 servers", simulate(6, progress), three, 0.55);
    compare("12 servers", simulate(12, progress), three, 0.3);
  }

  private List<Work> simulate(int servers, Consumer<String> progress) {
    progress.accept("simulating " + servers + " servers");
    return IntStream.rangeClosed(1, rounds)
        .mapToObj(seed -> ScaleProbe.measure(seed, KernelSubject.FACTORY, servers))
        .toList();
  }

  private void compare(String name, List<Work> many, List<Work> three, double target) {
    figures.add(
        new Figure.Pair(perPut(many, Work::entries), perPut(three, Work::entries))
            .atMost(target, name + ", log", "3 servers", "entries"));
    figures.add(
        new Figure.Pair(perPut(many, Work::bytes), perPut(three, Work::bytes))
            .atMost(target, name + ", network", "3 servers", "bytes"));
  }

  private static double perPut(List<Work> samples, ToDoubleFunction<Work> count) {
    return Figure.Pair.median(samples.stream().mapToDouble(count).toArray()) / ScaleProbe.PUTS;
  }
}
