package io.apexkv.junit;

import io.apexkv.client.core.Completion;
import io.apexkv.client.core.WatchCore;
import io.apexkv.sim.client.CoreDriver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.ObjLongConsumer;

/**
 * One client's core and its faults. All of its inputs pass through {@link #execute}: calls, timers
 * and network events. A pause holds them, and delivers them in order afterwards.
 */
final class ClientProcess implements Executor {

  /** A closed client fails at once, so a task that keeps retrying would never end its turn. */
  private static final int MAX_CALLS_AFTER_CLOSE = 10_000;

  private final SimulatedCluster cluster;
  private final int number;
  private final CoreDriver core;
  private final LostAnswers lost = new LostAnswers();
  private final ArrayDeque<Runnable> held = new ArrayDeque<>();

  /** For each active fault, the action that ends it. */
  private final List<Runnable> recoveries = new ArrayList<>();

  private final Map<String, Long> pauseNanosByKey = new HashMap<>();
  private int pauses;
  private int isolations;
  private boolean isClosed;
  private int callsAfterClose;

  ClientProcess(SimulatedCluster cluster, int number) {
    this.cluster = cluster;
    this.number = number;
    core = new CoreDriver(cluster.world(), number, CoreDriver.usual(cluster.world(), number));
    core.loseAnswersIf(lost::loses);
    core.deliverThrough(this);
  }

  /** From 0. */
  int number() {
    return number;
  }

  String name() {
    return "client " + (number + 1);
  }

  LostAnswers lostAnswers() {
    return lost;
  }

  boolean isPaused() {
    return pauses > 0 && !isClosed;
  }

  boolean canSend() {
    return isolations == 0 && !isClosed;
  }

  @Override
  public void execute(Runnable input) {
    if (isPaused() || !held.isEmpty()) {
      held.add(input);
    } else {
      input.run();
    }
  }

  void submit(Operation operation, Completion completion, Runnable onSend) {
    if (isClosed && TaskThread.current() != null && ++callsAfterClose > MAX_CALLS_AFTER_CLOSE) {
      throw cluster
          .time()
          .fail(
              "The test is stuck: a task keeps calling a closed client. To crash an instance,"
                  + " also cancel its task.",
              null);
    }
    for (String key : operation.writtenKeys()) {
      Long nanos = pauseNanosByKey.remove(key);
      if (nanos != null) {
        pause(nanos);
      }
    }
    execute(
        () -> {
          onSend.run();
          core.submit(
              operation.request(), operation.isWrite() ? lost.writing(completion) : completion);
        });
  }

  void withWatches(ObjLongConsumer<WatchCore> input) {
    execute(() -> core.withWatches(input));
  }

  void pauseBeforeWrite(String key, long nanos) {
    pauseNanosByKey.put(key, nanos);
  }

  void pause(long nanos) {
    pauses++;
    begin(
        "PAUSED",
        nanos,
        () -> {
          if (--pauses == 0) {
            cluster.events().highlight(name(), "resumes");
            cluster.time().later(0, this::deliverHeld);
          }
        });
  }

  void isolate(long nanos) {
    Runnable reconnect = cluster.world().operator().isolateClient(number);
    isolations++;
    begin(
        "ISOLATED",
        nanos,
        () -> {
          reconnect.run();
          if (--isolations == 0) {
            cluster.events().highlight(name(), "reaches the servers again");
          }
        });
  }

  private void begin(String fault, long nanos, Runnable recovery) {
    cluster.events().fault(name(), fault + " for " + Timeline.seconds(nanos));
    recoveries.add(recovery);
    cluster.time().later(nanos, () -> recover(recovery));
  }

  private void recover(Runnable recovery) {
    if (recoveries.remove(recovery)) {
      recovery.run();
    }
  }

  void heal() {
    lost.none();
    pauseNanosByKey.clear();
    List.copyOf(recoveries).forEach(this::recover);
  }

  private void deliverHeld() {
    while (!isPaused() && !held.isEmpty()) {
      held.remove().run();
    }
  }

  /** Held requests fail without being sent. */
  void close() {
    isClosed = true;
    core.close();
    deliverHeld();
  }
}
