package io.apexkv.cli.chaos;

import io.apexkv.checker.history.ByteString;
import io.apexkv.cli.chaos.FailoverMeter.Silence;
import io.apexkv.cli.text.Amounts;
import io.apexkv.cli.text.ProgressLine;
import io.apexkv.client.core.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Runs clients against a running cluster that the user breaks; this command breaks nothing. At the
 * end it reads every key, checks the history of what the clients saw, and deletes the keys.
 */
final class WitnessRun {

  /** Shorter ones are nothing that a user did. */
  private static final long LEAST_SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final Duration RETURN_LIMIT = Duration.ofMinutes(2);
  private static final Duration LAST_LIMIT = Duration.ofSeconds(30);

  /** Of so many clients one writes new keys, each once. */
  private static final int CLIENTS_A_WRITER = 4;

  private final ChaosPlan plan;
  private final List<String> servers;
  private final RunDirectory directory;
  private final ProgressLine progress;
  private final FailoverMeter meter = new FailoverMeter();
  private final List<Silence> silences = new ArrayList<>();
  private final WitnessKeys keys;

  /**
   * @param plan of it {@code nodes} and {@code bug} are not used
   * @param servers addresses of nodes that answer, "host:port"
   * @param prefix what all keys begin with
   */
  WitnessRun(
      ChaosPlan plan,
      List<String> servers,
      String prefix,
      RunDirectory directory,
      ProgressLine progress) {
    this.plan = plan;
    this.servers = servers;
    this.directory = directory;
    this.progress = progress;
    keys = WitnessKeys.of(prefix, plan.keys(), plan.clients() / CLIENTS_A_WRITER);
  }

  WitnessResult run() throws IOException, InterruptedException {
    Deadline deadline = new Deadline(plan.seconds());
    try (EndEarly signals = new EndEarly(deadline::endNow, this::farewell)) {
      FinalState look;
      int seconds;
      RunCounts counts;
      try (HistoryRecorder recorder = directory.newRecorder();
          ClientPool clients = new ClientPool(servers)) {
        storm(clients, recorder, deadline);
        seconds = (int) TimeUnit.NANOSECONDS.toSeconds(deadline.elapsedNanos());
        look = lookAndDelete(new SafeInvoker(clients.withSessions(LAST_LIMIT)), recorder);
        counts = RunCounts.of(recorder, recorder.acknowledged(), look.read());
      }
      progress.show("checking the history");
      HistoryCheck check = HistoryCheck.of(directory.history(), HistoryCheck.LIMIT);
      return new WitnessResult(seconds, counts, look, silences, check);
    }
  }

  /** Reads every key that has to be there, and every shared one; then deletes all. */
  private FinalState lookAndDelete(Invoker invoker, HistoryRecorder recorder)
      throws InterruptedException {
    List<ByteString> acknowledged = keys.acknowledged();
    int toRead = keys.shared().size() + acknowledged.size();
    if (!awaitReturn(invoker)) {
      return new FinalState(toRead, 0, acknowledged.size(), List.of(), toRead);
    }
    progress.show("reading " + Amounts.count(toRead, "key"));
    List<String> lost = Collections.synchronizedList(new ArrayList<>());
    int read =
        FinalReads.read(keys.shared(), invoker, recorder, (key, value) -> {})
            + FinalReads.read(
                acknowledged,
                invoker,
                recorder,
                (key, value) -> {
                  if (!value.equals(Optional.of(NewKeysScript.valueOf(key)))) {
                    lost.add(key.printable().orElseThrow());
                  }
                });
    progress.show("deleting the keys");
    return new FinalState(toRead, read, acknowledged.size(), lost, keys.delete(invoker));
  }

  private void farewell() {
    progress.say(
        "ended without a verdict; the keys that begin with '"
            + keys.prefix()
            + "' were not deleted");
  }

  private void storm(ClientPool clients, HistoryRecorder recorder, Deadline deadline)
      throws InterruptedException {
    long beganNanos = deadline.beganNanos;
    int writers = keys.writers().size();
    ChaosPlan mixed =
        new ChaosPlan(
            plan.seconds(),
            plan.nodes(),
            plan.keys(),
            plan.clients() - writers,
            plan.operationsASecond() * (plan.clients() - writers) / plan.clients(),
            plan.seed(),
            null);
    ChaosClients mixedClients =
        new ChaosClients(
            mixed,
            keys.shared(),
            clients,
            connection -> new CautiousInvoker(connection, deadline::isOver));
    long intervalNanos = TimeUnit.SECONDS.toNanos(1) * plan.clients() / plan.operationsASecond();
    try (TaskGroup tasks = new TaskGroup()) {
      mixedClients.all(recorder, meter, beganNanos, deadline::isOver).forEach(tasks::start);
      Invoker connection = new SafeInvoker(clients.withSessions());
      for (NewKeysScript writer : keys.writers()) {
        tasks.start(
            new ChaosClient(
                new CautiousInvoker(connection, deadline::isOver),
                writer,
                new OperationPace(intervalNanos, true, beganNanos),
                recorder,
                meter,
                deadline::isOver));
      }
      long lookedNanos = Long.MIN_VALUE;
      for (long look = 0; !deadline.isOver(); look++) {
        TimeUnit.MILLISECONDS.sleep(Deadline.LOOK_MILLIS);
        lookedNanos = tellSilences(beganNanos, lookedNanos);
        if (Deadline.isLineDue(progress, look)) {
          progress.showTimed(describe(recorder, beganNanos));
        }
        if (tasks.hasFailed()) {
          deadline.endNow();
        }
      }
      long endNanos = System.nanoTime();
      tasks.join();
      tellSilences(beganNanos, lookedNanos);
      long lastNanos = meter.lastWriteNanos();
      if (lastNanos != Long.MIN_VALUE && endNanos - lastNanos >= LEAST_SILENCE_NANOS) {
        tell(new Silence(lastNanos, endNanos - lastNanos), beganNanos);
      }
    }
  }

  /** Says of every outage that ended when it was and how long; answers until when it looked. */
  private long tellSilences(long beganNanos, long fromNanos) {
    long lastNanos = meter.lastWriteNanos();
    if (fromNanos != Long.MIN_VALUE) {
      for (Silence silence : meter.silences(fromNanos, lastNanos, LEAST_SILENCE_NANOS)) {
        tell(silence, beganNanos);
      }
    }
    return lastNanos;
  }

  private void tell(Silence silence, long beganNanos) {
    silences.add(silence);
    progress.say(
        String.format(
            Locale.ROOT,
            "%6.1f s  no write was acknowledged for %s",
            (silence.beganNanos() - beganNanos) / 1e9,
            Amounts.took(silence.nanos())));
  }

  private String describe(HistoryRecorder recorder, long beganNanos) {
    long nowNanos = System.nanoTime();
    long quietNanos = nowNanos - Math.max(beganNanos, meter.lastWriteNanos());
    String state =
        quietNanos < TimeUnit.SECONDS.toNanos(1)
            ? ""
            : ", none for " + TimeUnit.NANOSECONDS.toSeconds(quietNanos) + " s";
    return String.format(
        Locale.ROOT,
        "%d of %d s: %,d writes acknowledged%s",
        TimeUnit.NANOSECONDS.toSeconds(nowNanos - beganNanos),
        plan.seconds(),
        recorder.writes(),
        state);
  }

  /** Waits until the cluster serves again; the user may need time to repair it. */
  private boolean awaitReturn(Invoker invoker) throws InterruptedException {
    long endNanos = System.nanoTime() + RETURN_LIMIT.toNanos();
    progress.show("reading a key");
    while (true) {
      Outcome outcome = invoker.invoke(new Invocation.Read(keys.shared().getFirst()));
      if (!(outcome instanceof Outcome.Failed || outcome instanceof Outcome.Unknown)) {
        return true;
      }
      if (System.nanoTime() - endNanos >= 0) {
        return false;
      }
      progress.show(
          "the cluster does not answer; start it again within "
              + RETURN_LIMIT.toMinutes()
              + " minutes, or there is no verdict");
      TimeUnit.MILLISECONDS.sleep(Deadline.LOOK_MILLIS);
    }
  }
}
