package io.apexkv.tools.chaos;

import io.apexkv.checker.history.ByteString;
import io.apexkv.console.text.Amounts;
import io.apexkv.tools.chaos.FailoverMeter.Silence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/**
 * The nemesis of {@code --servers}: the user injects the faults into a running cluster. This class
 * only reports the outages. At the end it reads and deletes the keys of the run.
 */
final class ManualNemesis implements Nemesis {

  /** Shorter gaps between writes also occur without a fault. */
  private static final long MIN_OUTAGE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration FINAL_REQUEST_TIMEOUT = Duration.ofSeconds(30);
  private static final int CONCURRENT_DELETES = 64;

  /** One client in four writes new keys. The others use the shared keys. */
  private static final int CLIENTS_PER_WRITER = 4;

  private final ChaosRun run;
  private final ClientPool pool;
  private final String prefix;
  private final List<ByteString> shared;
  private final WriteOnceKeys newKeys;
  private final List<Long> outageNanos = new ArrayList<>();
  private final AtomicInteger keysLeft = new AtomicInteger();
  private long lastWriteNanos = Long.MIN_VALUE;
  private long endNanos;

  /** All keys of the run begin with {@code prefix}, and no other key of the cluster may. */
  ManualNemesis(ChaosRun run, List<String> servers, String prefix) {
    this.run = run;
    this.prefix = prefix;
    pool = run.connect(servers);
    shared = run.plan.keyNames().stream().map(ByteString.of(prefix)::concat).toList();
    newKeys = new WriteOnceKeys(run);
  }

  @Override
  public List<ChaosClient> clients() {
    ChaosPlan plan = run.plan;
    int writers = plan.clients() / CLIENTS_PER_WRITER;
    int others = plan.clients() - writers;
    int rate = Math.max(1, plan.operationsASecond() * others / plan.clients());
    ChaosPlan mixed =
        new ChaosPlan(plan.seconds(), plan.nodes(), plan.keys(), others, rate, plan.seed(), null);
    UnaryOperator<Invoker> cautious = connection -> new CautiousInvoker(connection, run::isTimeUp);
    List<ChaosClient> clients =
        new ArrayList<>(new ChaosClients(mixed, shared, pool, cautious).all(run, run::isTimeUp));
    Invoker connection = new SafeInvoker(pool.withSessions());
    long intervalNanos = TimeUnit.SECONDS.toNanos(1) * plan.clients() / plan.operationsASecond();
    for (int writer = 1; writer <= writers; writer++) {
      OperationPace pace = new OperationPace(intervalNanos, true, run.beganNanos());
      clients.add(newKeys.writer(prefix + "new-" + writer, cautious.apply(connection), pace));
    }
    return clients;
  }

  @Override
  public void inject() throws InterruptedException {
    run.awaitTimeUp();
    endNanos = System.nanoTime();
  }

  @Override
  public void showProgress() {
    logEndedOutages();
    long idleSeconds =
        TimeUnit.NANOSECONDS.toSeconds(
            System.nanoTime() - Math.max(run.beganNanos(), lastWriteNanos));
    run.showProgress(
        idleSeconds == 0
            ? ChaosReport.number(run.recorder.writes()) + " writes"
            : "no write for " + idleSeconds + " s");
  }

  private void logEndedOutages() {
    long fromNanos = lastWriteNanos;
    lastWriteNanos = run.meter.lastWriteNanos();
    if (fromNanos != Long.MIN_VALUE) {
      run.meter.silences(fromNanos, lastWriteNanos, MIN_OUTAGE_NANOS).forEach(this::log);
    }
  }

  private void log(Silence outage) {
    outageNanos.add(outage.nanos());
    String at = String.format(Locale.ROOT, "%6.1f", (outage.beganNanos() - run.beganNanos()) / 1e9);
    run.progress.say(at + " s  no write was acknowledged for " + Amounts.took(outage.nanos()));
  }

  @Override
  public int recoverAndRead() throws InterruptedException {
    logEndedOutages();
    if (lastWriteNanos != Long.MIN_VALUE && endNanos - lastWriteNanos >= MIN_OUTAGE_NANOS) {
      log(new Silence(lastWriteNanos, endNanos - lastWriteNanos));
    }
    Invoker invoker = new SafeInvoker(pool.withSessions(FINAL_REQUEST_TIMEOUT));
    int toRead = shared.size() + newKeys.acknowledged().size();
    if (!awaitRecovery(invoker)) {
      keysLeft.set(toRead);
      return 0;
    }
    run.progress.show("reading " + Amounts.count(toRead, "key"));
    int read = run.read(shared, invoker) + newKeys.readBack(invoker);
    run.progress.show("deleting the keys");
    deleteKeys(invoker);
    return read;
  }

  /** Waits until the cluster serves again; the user may need time to repair it. */
  private boolean awaitRecovery(Invoker invoker) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + RECOVERY_TIMEOUT.toNanos();
    run.progress.show("reading a key");
    while (!CautiousInvoker.isAnswered(invoker.invoke(new Invocation.Read(shared.getFirst())))) {
      if (System.nanoTime() - deadlineNanos >= 0) {
        return false;
      }
      run.progress.show(
          "the cluster does not answer; start it again within "
              + RECOVERY_TIMEOUT.toMinutes()
              + " minutes, or there is no verdict");
      ChaosRun.tick();
    }
    return true;
  }

  void deleteKeys(Invoker invoker) throws InterruptedException {
    Queue<ByteString> keys = new ConcurrentLinkedQueue<>(shared);
    keys.addAll(newKeys.attempted());
    try (TaskGroup tasks = new TaskGroup()) {
      for (int i = 0; i < CONCURRENT_DELETES; i++) {
        tasks.start(
            () -> {
              for (ByteString key = keys.poll(); key != null; key = keys.poll()) {
                if (!CautiousInvoker.isAnswered(invoker.invoke(new Invocation.Delete(key)))) {
                  keysLeft.incrementAndGet();
                }
              }
              return null;
            });
      }
      tasks.join();
    }
  }

  @Override
  public void report(ChaosReport report) {
    newKeys.report(report, shared.size());
    long acknowledged = run.recorder.acknowledged(); // this mode also counts the final reads
    report.count("writes acknowledged", report.counts.writes());
    report.count("reads answered", acknowledged - report.counts.writes());
    report.count("keys read at the end", report.counts.keysRead());
    report.count("times of 250 ms or more without a write", outageNanos.size());
    if (!outageNanos.isEmpty()) {
      report.note("longest time without a write: " + Amounts.took(Collections.max(outageNanos)));
    }
    if (keysLeft.get() > 0) {
      String left = ChaosReport.number(keysLeft.get());
      report.fail(left + " keys that begin with '" + prefix + "' could not be deleted");
    }
    report.fields.add("seconds", TimeUnit.NANOSECONDS.toSeconds(endNanos - run.beganNanos()));
    report.fields.add("acknowledged", acknowledged).add("silences", outageNanos);
    report.fields.add("prefix", prefix).add("keysLeft", keysLeft.get());
  }
}
