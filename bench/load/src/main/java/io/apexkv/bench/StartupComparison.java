package io.apexkv.bench;

import io.apexkv.bench.etcd.GoClient;
import io.apexkv.bench.load.CpuMeter;
import io.apexkv.bench.rivals.EtcdFloor;
import io.apexkv.bench.rivals.SoleMember;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * Compares a new process of {@code as-etcd} with one of etcd: its start, its first seconds under
 * load, and its costs at a light load.
 *
 * @param period of the light load, and of the idle time
 * @param go null to leave out the first seconds under load
 */
public record StartupComparison(
    Path dataDir, int rounds, Duration period, @Nullable GoClient go, Consumer<String> progress) {

  private static final String ETCD = "etcd";
  private static final int LIGHT_PUTS_PER_SECOND = 50;
  private static final Duration FIRST_SECONDS = Duration.ofSeconds(2);
  private static final int TRAINING_PUTS = 2_000;
  private static final Duration TRAINING_TIME = Duration.ofSeconds(5);

  /** etcd's start includes a random part of its election timeout, so it needs more samples. */
  private static final int STARTS_PER_ROUND = 3;

  private record Start(double firstSeconds, double restartSeconds, double putsPerSecond) {}

  /** Shares of a core, in percent. */
  private record Cpu(double all, double withoutJit) {}

  private record Costs(Cpu light, Cpu idle, double residentMib) {}

  /** The samples of ApexKV, etcd and the floor. */
  private record Samples<T>(List<T> ours, List<T> etcd, List<T> floor) {
    Samples() {
      this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }

    List<Figure> lowerIsBetter(String name, String unit, ToDoubleFunction<T> field) {
      return withFloor(medians(field).lowerIsBetter(name, ETCD, unit), field);
    }

    List<Figure> higherIsBetter(String name, String unit, ToDoubleFunction<T> field) {
      return withFloor(medians(field).higherIsBetter(name, ETCD, unit), field);
    }

    private Figure.Pair medians(ToDoubleFunction<T> field) {
      return new Figure.Pair(median(ours, field), median(etcd, field));
    }

    private List<Figure> withFloor(Figure figure, ToDoubleFunction<T> field) {
      return List.of(figure, figure.floor(median(floor, field)));
    }

    private double median(List<T> samples, ToDoubleFunction<T> field) {
      return Figure.Pair.median(samples.stream().mapToDouble(field).toArray());
    }
  }

  public List<Figure> measure() throws IOException, InterruptedException {
    Samples<Start> starts = new Samples<>();
    Samples<Costs> costs = new Samples<>();
    progress.accept("training the floor");
    try (EtcdFloor floor = new EtcdFloor(dataDir)) {
      floor.train(this::train);
      progress.accept("starting single members");
      for (int i = 0; i < rounds * STARTS_PER_ROUND; i++) {
        starts.ours.add(startOf(SoleMember.ofApex(dataDir)));
        starts.etcd.add(startOf(SoleMember.ofEtcd(dataDir)));
        starts.floor.add(startOf(floor.start()));
      }
      progress.accept("a light load, and none");
      for (int i = 0; i < rounds; i++) {
        costs.ours.add(costsOf(SoleMember.ofApex(dataDir)));
        costs.etcd.add(costsOf(SoleMember.ofEtcd(dataDir)));
        costs.floor.add(costsOf(floor.start()));
      }
    }
    List<Figure> figures = new ArrayList<>();
    figures.addAll(starts.lowerIsBetter("first start", "s", Start::firstSeconds));
    figures.addAll(starts.lowerIsBetter("start after kill -9", "s", Start::restartSeconds));
    if (go != null) {
      figures.addAll(starts.higherIsBetter("put, first 2 s", "/s", Start::putsPerSecond));
    }
    figures.addAll(cpuFigures(costs, "CPU at 50 puts/s", Costs::light));
    figures.addAll(cpuFigures(costs, "idle CPU", Costs::idle));
    figures.addAll(costs.lowerIsBetter("RSS", "MiB", Costs::residentMib));
    return figures;
  }

  private static List<Figure> cpuFigures(
      Samples<Costs> costs, String name, Function<Costs, Cpu> cpu) {
    List<Figure> figures =
        new ArrayList<>(costs.lowerIsBetter(name, "%", each -> cpu.apply(each).all()));
    Figure.Pair withoutJit = costs.medians(each -> cpu.apply(each).withoutJit());
    figures.add(withoutJit.lowerIsBetter("no JIT: " + name, ETCD, "%"));
    return figures;
  }

  private void train(SoleMember floor) throws IOException {
    for (int i = 0; i < TRAINING_PUTS; i++) {
      floor.put();
    }
    if (go != null) {
      var _ = go.firstPuts(floor.port(), TRAINING_TIME);
    }
  }

  private Start startOf(SoleMember member) throws IOException {
    try (member) {
      double firstSeconds = member.startSeconds();
      member.restart();
      double puts = go == null ? 0 : go.firstPuts(member.port(), FIRST_SECONDS).perSecond();
      return new Start(firstSeconds, member.startSeconds(), puts);
    }
  }

  private Costs costsOf(SoleMember member) throws IOException, InterruptedException {
    try (member) {
      member.restart();
      Cpu light = cpuOf(member, period.toSeconds() * LIGHT_PUTS_PER_SECOND);
      Thread.sleep(period.dividedBy(2));
      Cpu idle = cpuOf(member, 0);
      return new Costs(light, idle, EtcdComparison.residentMib(member.pid()));
    }
  }

  /** The member's share of a core in one period, with evenly spaced puts. */
  private Cpu cpuOf(SoleMember member, long puts) throws IOException, InterruptedException {
    long cpuNanos = CpuMeter.nanosOf(member.pid());
    Map<Path, Long> before = CpuMeter.nanosByThread(member.pid(), false);
    long beganNanos = System.nanoTime();
    for (long i = 0; i < puts; i++) {
      sleepUntil(beganNanos + period.toNanos() * i / puts);
      member.put();
    }
    sleepUntil(beganNanos + period.toNanos());
    double percentPerNano = 100.0 / (System.nanoTime() - beganNanos);
    double all = percentPerNano * (CpuMeter.nanosOf(member.pid()) - cpuNanos);
    long ownNanos =
        CpuMeter.nanosByThread(member.pid(), false).entrySet().stream()
            .mapToLong(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0L))
            .sum();
    return new Cpu(all, percentPerNano * ownNanos);
  }

  private static void sleepUntil(long nanoTime) throws InterruptedException {
    Thread.sleep(Duration.ofNanos(nanoTime - System.nanoTime()));
  }
}
