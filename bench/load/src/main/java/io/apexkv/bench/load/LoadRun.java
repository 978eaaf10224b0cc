package io.apexkv.bench.load;

import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;

/** Runs a load against a target: connects, warms up, measures, drains. */
public final class LoadRun {

  /** A node whose disk lags refuses writes for a while. */
  private static final int MOST_VAIN_ROUNDS = 10;

  private static final long ROUND_PAUSE_NANOS = 400_000_000;

  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(15);
  private static final double SECOND = 1e9;
  private static final long SEED = 42;

  private final Target target;
  private final String name;
  private final Load load;
  private final Consumer<String> progress;
  private final List<Tally> tallies = new ArrayList<>();
  private final List<Worker> workers = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final List<LoadConnection> all = new ArrayList<>();
  private long seenTotal;
  private long progressNanos;

  private LoadRun(Target target, String name, Load load, Consumer<String> progress) {
    this.target = target;
    this.name = name;
    this.load = load;
    this.progress = progress;
  }

  /**
   * Runs a load.
   *
   * @param progress is told a few times a second how it goes
   * @throws IOException if a connection could not be made
   */
  public static Measurement measure(
      Target target, String name, Load load, Consumer<String> progress) throws IOException {
    return new LoadRun(target.routed(load), name, load, progress).measure();
  }

  /**
   * What comes before the first measurement: writes every key, then lets the target's compilers see
   * both kinds of request.
   *
   * @return null, or what went wrong; then it may be done again, for each key has one value
   */
  public static @Nullable String warmUp(Target target, Load load, Consumer<String> progress)
      throws IOException {
    Load filling = load.filling(2 * load.warmUpNanos());
    String failed = fill(target, filling, progress);
    return failed != null ? failed : measure(target, "first", filling, progress).firstError();
  }

  /**
   * Writes every key of a load. Those that are refused are written again while that helps.
   *
   * @return null, or what went wrong
   */
  public static @Nullable String fill(Target target, Load load, Consumer<String> progress)
      throws IOException {
    Operations writes = Operations.everyKeyOnce(load.keys(), false);
    int vainRounds = 0;
    for (int keys = load.keys(); true; ) {
      Tally tally = new LoadRun(target, "fill", load, progress).once(writes, keys, "writing ");
      int refused = tally.refusedKeys.cardinality();
      vainRounds = refused == keys ? vainRounds + 1 : 0;
      if (refused == 0 || vainRounds == MOST_VAIN_ROUNDS || tally.total() < keys) {
        return tally.firstError;
      }
      writes = writes.only(tally.refusedKeys::get);
      keys = refused;
      LockSupport.parkNanos(ROUND_PAUSE_NANOS);
    }
  }

  /** Reads every key of a load, on a target that has noted its acknowledged writes. */
  public static ReadBack readBack(Target target, Load load, Consumer<String> progress)
      throws IOException {
    Tally read =
        new LoadRun(target, "read", load.filling(0), progress)
            .once(Operations.everyKeyOnce(load.keys(), true), load.keys(), "reading ");
    return new ReadBack(
        load.keys(), read.lost, read.firstLoss != null ? read.firstLoss : read.firstError);
  }

  private Tally once(Operations operations, int keys, String verb) throws IOException {
    Tally tally = new Tally(0);
    tallies.add(tally);
    try {
      List<LoadConnection> own = connect(load.connections(), operations, tally);
      long end = System.nanoTime() + TimeUnit.HOURS.toNanos(1);
      start(new Worker(own, tally, null, keys, end));
      await(end, text -> verb + keys + " keys" + text);
      return tally;
    } finally {
      close();
    }
  }

  private Measurement measure() throws IOException {
    int count = Math.min(load.threads(), load.connections());
    try {
      List<List<LoadConnection>> shares = new ArrayList<>();
      for (int thread = 0; thread < count; thread++) {
        Tally tally = new Tally(load.nanos());
        tallies.add(tally);
        Operations drawn = Operations.drawn(load, SEED + thread);
        Operations operations = target.writes() == null ? drawn : drawn.owned(load.connections());
        shares.add(connect((load.connections() + thread) / count, operations, tally));
      }
      long began = System.nanoTime();
      long from = began + load.warmUpNanos();
      long until = from + load.nanos();
      for (int thread = 0; thread < count; thread++) {
        Tally tally = tallies.get(thread);
        tally.begin(from, until);
        ArrivalTimes pace =
            load.rate() > 0 ? new ArrivalTimes(began, (double) load.rate() / count) : null;
        start(new Worker(shares.get(thread), tally, pace, Long.MAX_VALUE, until));
      }
      await(from, text -> name + ": warming up" + text);
      CpuMeter meter = CpuMeter.start(target.servers());
      await(until, text -> name + ": measuring" + text);
      List<CpuMeter.Used> used = meter.used();
      await(until + PATIENCE_NANOS, text -> name + ": waiting for the last answers");
      return result(used);
    } finally {
      close();
    }
  }

  private List<LoadConnection> connect(int count, Operations operations, Tally tally)
      throws IOException {
    List<LoadConnection> own = new ArrayList<>();
    Map<IntPredicate, Operations> byKeys = new HashMap<>(Map.of(Target.ALL_KEYS, operations));
    for (int i = 0; i < count; i++) {
      Operations its = byKeys.computeIfAbsent(target.keys(all.size()), operations::only);
      LoadConnection connection = new LoadConnection(target, all.size(), load, its, tally);
      all.add(connection);
      own.add(connection);
    }
    return own;
  }

  private void start(Worker worker) {
    Thread thread = new Thread(worker, "load-" + workers.size());
    thread.setDaemon(true);
    workers.add(worker);
    threads.add(thread);
    thread.start();
  }

  /** Waits until a time of the clock, or all workers have ended, or nothing moves any more. */
  private void await(long end, UnaryOperator<String> said) throws IOException {
    long seen = total();
    long seenAt = System.nanoTime();
    while (true) {
      long now = System.nanoTime();
      long left = end - now;
      if (left <= 0 || threads.stream().noneMatch(Thread::isAlive)) {
        return;
      }
      if (total() != seen) {
        seen = total();
        seenAt = now;
      } else if (now - seenAt > PATIENCE_NANOS) {
        for (Worker worker : workers) {
          worker.abandon();
        }
      }
      progress.accept(said.apply(rate(now)));
      join(Math.min(left, TICK_NANOS));
    }
  }

  private void join(long nanos) {
    try {
      // Any that still runs; all may have ended since that was looked at.
      Optional<Thread> running = threads.stream().filter(Thread::isAlive).findFirst();
      TimeUnit.NANOSECONDS.timedJoin(running.orElse(threads.getFirst()), nanos);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private String rate(long now) {
    long total = total();
    double perSecond = (total - seenTotal) * SECOND / Math.max(1, now - progressNanos);
    boolean first = progressNanos == 0;
    seenTotal = total;
    progressNanos = now;
    return first ? "" : String.format(Locale.ROOT, ", %,.0f a second", perSecond);
  }

  private long total() {
    long total = 0;
    for (Tally tally : tallies) {
      total += tally.total();
    }
    return total;
  }

  private Measurement result(List<CpuMeter.Used> used) throws IOException {
    endWorkers();
    return Tally.sum(tallies).measurement(name, load, used);
  }

  private void endWorkers() throws IOException {
    for (int i = 0; i < workers.size(); i++) {
      if (threads.get(i).isAlive()) {
        workers.get(i).abandon();
      }
      join(threads.get(i));
    }
  }

  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void close() throws IOException {
    for (LoadConnection connection : all) {
      connection.close();
    }
  }
}
