package io.apexkv.bench;

import io.apexkv.bench.etcd.ConfigMaps;
import io.apexkv.bench.etcd.PagedList;
import io.apexkv.bench.etcd.WatcherCrowd;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.LoadRun;
import io.apexkv.bench.load.Measurement;
import io.apexkv.bench.load.Target;
import io.apexkv.bench.rivals.GuardedWrites;
import io.apexkv.bench.rivals.KubeApiServer;
import io.apexkv.bench.rivals.Rival;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.DoubleStream;

/**
 * ApexKV's endpoint and etcd take turns at the same work.
 *
 * @param turnNanos of a load, and of the watchers
 */
record EtcdFigures(Rival ours, Rival etcd, int rounds, long turnNanos, Consumer<String> said) {

  private static final String ETCD = "etcd";
  private static final int TIMES_ITS_RATE = 3;

  /** Before its turns, so that Java has compiled the code. */
  private static final int WARM_UP_TURNS = 5;

  private static final int LOAD_KEYS = 10_000;

  /** Those that fill the cache of kube-apiserver, and those of kubectl. */
  private static final List<Integer> PAGE_KEYS = List.of(10_000, 500);

  List<Figure> puts() throws IOException {
    return rateAndP99("put", load(256, 0), ours, etcd);
  }

  List<Figure> transactions() throws IOException {
    return rateAndP99(
        "txn of 4 KiB",
        load(4096, 0),
        new GuardedWrites(ours, LOAD_KEYS),
        new GuardedWrites(etcd, LOAD_KEYS));
  }

  List<Figure> gets() throws IOException {
    Load gets = load(256, 100);
    for (Target store : List.of(ours, etcd)) {
      String failed = LoadRun.fill(store, gets, said);
      if (failed != null) {
        throw new IOException("the keys could not be written: " + failed);
      }
    }
    return rateAndP99("get", gets, ours, etcd);
  }

  private Load load(int valueBytes, int readPercent) {
    return new Load(
        8, 32, LOAD_KEYS, valueBytes, readPercent, 0, false, 0, 1, turnNanos / 4, turnNanos);
  }

  private List<Figure> rateAndP99(String name, Load load, Target first, Target second)
      throws IOException {
    Turns turns =
        new Turns(
            contender(BenchRun.NAME, first),
            (_, failed) -> {
              throw failed;
            });
    turns.add(ETCD, contender(ETCD, second));
    turns.compileFirst(WARM_UP_TURNS * turnNanos);
    List<BenchResult> medians = turns.run(Map.of(name, load), rounds);
    Measurement our = medians.getFirst().measured();
    Measurement its = medians.getLast().measured();
    return List.of(
        new Figure.Pair(our.perSecond(), its.perSecond()).atLeast(TIMES_ITS_RATE, name, ETCD, "/s"),
        new Figure.Pair(our.p99Millis(), its.p99Millis()).atMost(1, name + ", p99", ETCD, "ms"));
  }

  private Turns.Contender contender(String system, Target store) {
    return (name, load) ->
        BenchResult.of(
            system, LoadRun.measure(store, system + " " + name, load, said).requireClean());
  }

  List<Figure> lists(int keys) throws IOException {
    List<Figure> figures = new ArrayList<>();
    try (PagedList our = new PagedList(ours, keys);
        PagedList its = new PagedList(etcd, keys)) {
      said.accept("writing the keys of the list");
      our.fill();
      its.fill();
      for (int pageKeys : PAGE_KEYS) {
        String name = "list, pages of " + Figure.amount(pageKeys);
        said.accept(name);
        figures.add(
            afterWarmUp(() -> our.millis(pageKeys), () -> its.millis(pageKeys))
                .atMost(1, name, ETCD, "ms"));
      }
    }
    return figures;
  }

  List<Figure> watchers(int count) throws IOException {
    String name = String.format(Locale.ROOT, "event to %,d watchers", count);
    said.accept(name);
    try (WatcherCrowd our = new WatcherCrowd(ours, count);
        WatcherCrowd its = new WatcherCrowd(etcd, count)) {
      return List.of(
          afterWarmUp(() -> medianMillis(our), () -> medianMillis(its))
              .atMost(1, name, ETCD, "ms"));
    }
  }

  private double medianMillis(WatcherCrowd crowd) throws IOException {
    DoubleStream.Builder millis = DoubleStream.builder();
    long beganNanos = System.nanoTime();
    do {
      millis.add(crowd.millis());
    } while (System.nanoTime() - beganNanos < turnNanos);
    return Figure.Pair.median(millis.build().toArray());
  }

  private Figure.Pair afterWarmUp(Figure.Turn our, Figure.Turn its) throws IOException {
    long beganNanos = System.nanoTime();
    do {
      our.take();
    } while (System.nanoTime() - beganNanos < 2 * turnNanos);
    return Figure.Pair.inTurns(rounds, our, its);
  }

  /** Each turn creates its share of the objects. */
  List<Figure> kubernetes(Path place, int objects) throws IOException {
    said.accept("starting kube-apiserver twice");
    try (KubeApiServer onOurs = new KubeApiServer(place, ours.address(0).getPort());
        KubeApiServer onEtcd = new KubeApiServer(place, etcd.address(0).getPort())) {
      ConfigMaps our = new ConfigMaps(onOurs);
      ConfigMaps its = new ConfigMaps(onEtcd);
      int share = Math.ceilDiv(objects, rounds);
      said.accept("creating and listing objects");
      return List.of(
          Figure.Pair.inTurns(
                  rounds, () -> our.createdPerSecond(share), () -> its.createdPerSecond(share))
              .atLeast(1, "Kubernetes creates", ETCD, "/s"),
          Figure.Pair.inTurns(rounds, our::listMillis, its::listMillis)
              .atMost(1, "Kubernetes lists", ETCD, "ms"));
    }
  }
}
