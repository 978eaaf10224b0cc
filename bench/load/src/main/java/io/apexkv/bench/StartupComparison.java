package io.apexkv.bench;

import io.apexkv.bench.etcd.GoClient;
import io.apexkv.bench.load.CpuMeter;
import io.apexkv.bench.rivals.SoleMember;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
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

  /** etcd's start includes a random part of its election timeout, so it needs more samples. */
  private static final int STARTS_PER_ROUND = 3;

  private record Start(double firstSeconds, double restartSeconds, double putsPerSecond) {}

  private record Costs(double lightPercent, double idlePercent, double residentMib) {}

  public List<Figure> measure() throws IOException, InterruptedException {
    progress.accept("starting single members");
    List<Start> ours = new ArrayList<>();
    List<Start> etcd = new ArrayList<>();
    for (int i = 0; i < rounds * STARTS_PER_ROUND; i++) {
      ours.add(startOf(SoleMember.ofApex(dataDir)));
      etcd.add(startOf(SoleMember.ofEtcd(dataDir)));
    }
    progress.accept("a light load, and none");
    List<Costs> ourCosts = new ArrayList<>();
    List<Costs> etcdCosts = new ArrayList<>();
    for (int i = 0; i < rounds; i++) {
      ourCosts.add(costsOf(SoleMember.ofApex(dataDir)));
      etcdCosts.add(costsOf(SoleMember.ofEtcd(dataDir)));
    }
    List<Figure> figures = new ArrayList<>();
    figures.add(medians(ours, etcd, Start::firstSeconds).atMost(3, "first start", ETCD, "s"));
    figures.add(
        medians(ours, etcd, Start::restartSeconds).atMost(3, "start after kill -9", ETCD, "s"));
    if (go != null) {
      figures.add(
          medians(ours, etcd, Start::putsPerSecond).atLeast(1, "put, first 2 s", ETCD, "/s"));
    }
    figures.add(
        medians(ourCosts, etcdCosts, Costs::lightPercent).atMost(2, "CPU at 50 puts/s", ETCD, "%"));
    figures.add(medians(ourCosts, etcdCosts, Costs::idlePercent).atMost(2, "idle CPU", ETCD, "%"));
    figures.add(medians(ourCosts, etcdCosts, Costs::residentMib).atMost(3, "RSS", ETCD, "MiB"));
    return figures;
  }

  private static <T> Figure.Pair medians(List<T> ours, List<T> etcd, ToDoubleFunction<T> field) {
    return new Figure.Pair(
        Figure.Pair.median(ours.stream().mapToDouble(field).toArray()),
        Figure.Pair.median(etcd.stream().mapToDouble(field).toArray()));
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
      double light = percentOf(member, period.toSeconds() * LIGHT_PUTS_PER_SECOND);
      Thread.sleep(period.dividedBy(2));
      double idle = percentOf(member, 0);
      return new Costs(light, idle, EtcdComparison.residentMib(member.pid()));
    }
  }

  /** The member's share of a core in one period, with evenly spaced puts. */
  private double percentOf(SoleMember member, long puts) throws IOException, InterruptedException {
    long cpuNanos = CpuMeter.nanosOf(member.pid());
    long beganNanos = System.nanoTime();
    for (long i = 0; i < puts; i++) {
      sleepUntil(beganNanos + period.toNanos() * i / puts);
      member.put();
    }
    sleepUntil(beganNanos + period.toNanos());
    return 100.0 * (CpuMeter.nanosOf(member.pid()) - cpuNanos) / (System.nanoTime() - beganNanos);
  }

  private static void sleepUntil(long nanoTime) throws InterruptedException {
    Thread.sleep(Duration.ofNanos(nanoTime - System.nanoTime()));
  }
}
