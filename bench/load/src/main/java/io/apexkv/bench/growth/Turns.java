package io.apexkv.bench.growth;

import io.apexkv.bench.Figure;
import io.apexkv.bench.etcd.ParallelCalls;
import io.apexkv.bench.growth.CostMeter.Cost;
import io.apexkv.bench.growth.Script.Section;
import io.apexkv.console.shell.Deadline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToDoubleFunction;

/** One store's turns of one operation, which alternate with those of the other stores. */
final class Turns {

  private static final Duration TURN = Duration.ofMillis(30);
  private static final Duration WARM_UP_TURN = Duration.ofMillis(80);
  private static final Duration BYSTANDER_PAUSE = Duration.ofMillis(5);

  /** A store skips further turns of an operation once its turns have taken this long per round. */
  private static final double SLOW_TURN_MILLIS = 250;

  /** A turn with fewer runs takes up to three times as long, so that idle time weighs less. */
  private static final int MIN_RUNS = 10;

  final Store store;

  private final Section section;
  private final String name;
  private final List<CompletableFuture<Cost>> costs = new ArrayList<>();
  private CompletableFuture<Double> longestWait = CompletableFuture.completedFuture(0.0);
  private volatile Deadline bystanderEnd = Deadline.after(Duration.ZERO);
  private double spentMillis;

  private Turns(Store store, Section section, String name) {
    this.store = store;
    this.section = section;
    this.name = name;
  }

  /** The base section has the bystander's request. */
  static List<Turns> measure(
      Section base, Section section, String name, List<Store> stores, int rounds)
      throws IOException {
    List<Turns> all = warmUp(base, section, name, stores);
    all.forEach(turns -> turns.spentMillis = 0);
    for (int round = 0; round < (section.has("once") ? 1 : rounds); round++) {
      for (Turns turns : prepare(all, rounds)) {
        turns.costs.add(turns.take(TURN));
      }
    }
    return all;
  }

  /** Two turns, or a slow one. The large stores have a bystander, whose last turn counts. */
  static List<Turns> warmUp(Section base, Section section, String name, List<Store> stores)
      throws IOException {
    List<Turns> all = stores.stream().map(store -> new Turns(store, section, name)).toList();
    for (int round = 0; round < (section.has("once") ? 1 : 2); round++) {
      for (Turns turns : prepare(all, 1)) {
        turns.warmUp(base);
      }
      all.forEach(Turns::waitMillis);
    }
    return all;
  }

  private void warmUp(Section base) throws IOException {
    if (store.isLarge && !store.isPeer() && (section.has("disk") || section.equals(base))) {
      Session session = store.bystander(base);
      bystanderEnd = Deadline.after(Duration.ofDays(1));
      longestWait =
          CompletableFuture.supplyAsync(
              () -> writeAsBystander(base, session), Thread.ofPlatform().daemon()::start);
    }
    try {
      var _ = take(store.isPeer() ? TURN : WARM_UP_TURN);
    } finally {
      bystanderEnd = Deadline.after(section.has("once") ? section.linger() : Duration.ZERO);
    }
  }

  /** Prepares the stores that have time for another turn. */
  private static List<Turns> prepare(List<Turns> all, int rounds) throws IOException {
    List<Turns> due =
        all.stream().filter(turns -> turns.spentMillis < rounds * SLOW_TURN_MILLIS).toList();
    List<Store> stores = due.stream().map(turns -> turns.store).toList();
    runUntimed(all.getFirst().section, all.getFirst().name + Script.EACH, stores);
    return due;
  }

  /** Through the meter, so that the next turn waits for the background work. */
  static void runUntimed(Section section, String label, List<Store> stores) throws IOException {
    if (section.steps(label).isEmpty()) {
      return;
    }
    ParallelCalls.perSecond(
        Runtime.getRuntime().availableProcessors(),
        stores.size(),
        number -> {
          Store store = stores.get(stores.size() - 1 - number); // a large one first
          CostMeter.Work work =
              () -> {
                store.run(section, label, store.session(section));
                return 1;
              };
          var _ = store.meter.measure(work, List.of(), section.usualLinger());
        });
  }

  /** Repeats the operation for so long, unless each run needs its own preparation. */
  private CompletableFuture<Cost> take(Duration length) throws IOException {
    Session session = store.session(section);
    boolean repeats = !section.has("once") && section.steps(name + Script.EACH).isEmpty();
    CostMeter.Work work =
        () -> {
          long beganNanos = System.nanoTime();
          int runs = 0;
          do {
            store.run(section, name, session);
            runs++;
          } while (repeats
              && System.nanoTime() - beganNanos < length.toNanos() * (runs < MIN_RUNS ? 3 : 1));
          spentMillis += (System.nanoTime() - beganNanos) / 1e6;
          return runs * store.usualCount(section, section.steps(name).getFirst());
        };
    return store.meter.measure(work, session.pids(), section.linger());
  }

  private double writeAsBystander(Section base, Session session) {
    long longestNanos = 0;
    do {
      long sentNanos = System.nanoTime();
      try {
        store.run(base, "bystander", session);
      } catch (IOException failed) {
        throw new UncheckedIOException("the bystander's " + failed.getMessage(), failed);
      }
      longestNanos = Math.max(longestNanos, System.nanoTime() - sentNanos);
      CostMeter.sleep(BYSTANDER_PAUSE);
    } while (!bystanderEnd.hasPassed());
    return longestNanos / 1e6;
  }

  /** The bystander's longest wait, once it has stopped. */
  double waitMillis() {
    return longestWait.join();
  }

  double median(ToDoubleFunction<Cost> metric) {
    return Figure.Pair.median(
        costs.stream().map(CompletableFuture::join).mapToDouble(metric).toArray());
  }
}
