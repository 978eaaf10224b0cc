package io.apexkv.tools.chaos;

import io.apexkv.checker.history.ByteString;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The chaos driver: runs clients beside a {@link Nemesis}, records their history, and checks that
 * it is linearizable. Any thread may read the clock and stop the run.
 */
final class ChaosRun implements AutoCloseable {

  /** Timeout of a request that has to outlast a recovery. */
  static final Duration LONG_TIMEOUT = Duration.ofSeconds(20);

  private static final long TICK_MILLIS = 80;
  private static final long LOG_INTERVAL_SECONDS = 10;

  final ChaosPlan plan;
  final RunDirectory directory;
  final ProgressLine progress;
  final HistoryRecorder recorder;
  final FailoverMeter meter = new FailoverMeter();

  private final List<ClientPool> pools = new ArrayList<>();
  private long beganNanos;
  private long nextLogSeconds;
  private volatile boolean stopped;

  ChaosRun(ChaosPlan plan, RunDirectory directory, Screen screen) throws IOException {
    this.plan = plan;
    this.directory = directory;
    progress = new ProgressLine(screen);
    recorder = directory.newRecorder();
  }

  /** Starts the clock, and runs all phases. */
  ChaosReport execute(Nemesis nemesis) throws IOException, InterruptedException {
    RunCounts counts;
    try (recorder) {
      injectUnderLoad(nemesis);
      long acknowledged = recorder.acknowledged();
      int keysRead = nemesis.recoverAndRead();
      counts =
          new RunCounts(
              acknowledged, recorder.writes(), recorder.failed(), recorder.unknown(), keysRead);
    }
    progress.show("checking the history");
    HistoryCheck check = HistoryCheck.of(directory.history(), HistoryCheck.LIMIT);
    ChaosReport report = new ChaosReport(plan, directory, counts, check);
    nemesis.report(report);
    return report;
  }

  private void injectUnderLoad(Nemesis nemesis) throws InterruptedException {
    beganNanos = System.nanoTime();
    try (TaskGroup tasks = new TaskGroup()) {
      nemesis.clients().forEach(tasks::start);
      tasks.start(
          () -> {
            nemesis.inject();
            stop();
            return null;
          });
      while (!stopped && !tasks.hasFailed()) {
        nemesis.showProgress();
        tick();
      }
      stop();
      tasks.join();
    }
  }

  /** A pool of connections that is closed with the run. */
  ClientPool connect(List<String> addresses) {
    pools.add(new ClientPool(addresses));
    return pools.getLast();
  }

  /** Reads keys into the history, and returns how many reads succeeded. */
  int read(List<ByteString> keys, Invoker reader) throws InterruptedException {
    return FinalReads.read(keys, reader, recorder, (_, _) -> {});
  }

  /** Redraws the progress line on a terminal. Otherwise logs a line every ten seconds. */
  void showProgress(String detail) {
    long seconds = elapsedSeconds();
    if (progress.moves() || seconds >= nextLogSeconds) {
      nextLogSeconds = seconds + LOG_INTERVAL_SECONDS;
      String operations = ChaosReport.number(recorder.acknowledged()) + " operations acknowledged";
      String planned = seconds > plan.seconds() ? "" : " of " + plan.seconds();
      progress.showTimed(seconds + planned + " s: " + operations + ", " + detail);
    }
  }

  long beganNanos() {
    return beganNanos;
  }

  long elapsedNanos() {
    return System.nanoTime() - beganNanos;
  }

  long elapsedSeconds() {
    return TimeUnit.NANOSECONDS.toSeconds(elapsedNanos());
  }

  void stop() {
    stopped = true;
  }

  boolean isStopped() {
    return stopped;
  }

  /** Whether the planned time has passed, or the run was stopped early. */
  boolean isTimeUp() {
    return stopped || elapsedSeconds() >= plan.seconds();
  }

  void awaitTimeUp() throws InterruptedException {
    while (!isTimeUp()) {
      tick();
    }
  }

  /** Sleeps for one polling interval. */
  static void tick() throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(TICK_MILLIS);
  }

  @Override
  public void close() throws IOException {
    pools.forEach(ClientPool::close);
    progress.close();
    recorder.close();
    if (beganNanos == 0) { // the cluster did not start, so a retry may use the same --history
      Files.deleteIfExists(directory.history());
    }
  }
}
