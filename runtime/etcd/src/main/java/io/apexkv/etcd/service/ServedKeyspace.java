package io.apexkv.etcd.service;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.SubmittedRequest;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistorySender;
import io.apexkv.client.history.WatchHub;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.etcd.link.LeaderNews;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.Rights;
import io.grpc.Status;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** What all calls share. At each tick it takes over what the link has learned. */
final class ServedKeyspace {

  private static final long TICK_MILLIS = 100;

  /** As long as etcd waits: three elections. */
  private static final int LEADERLESS_TICKS = 30;

  /** Users that were not confirmed for so long are not trusted, and nobody is served. */
  private static final int UNSURE_TICKS = 100;

  /** Writers wait for watches that have been behind for so long. */
  private static final int LAGGING_TICKS = 2;

  private static final long WAIT_MILLIS = 500;
  private static final int MOST_FEEDS = 4;
  private static final int MOST_PERMITS = 4096;

  final CallMemory memory;

  /** The calls that could go on forever, each with the rights that it has had. */
  private final Map<EtcdCall<?>, Rights> lasting = new LinkedHashMap<>();

  private final Map<String, CallerPermit> permits = new HashMap<>();
  private final List<SubmittedRequest> unsent = new ArrayList<>();
  private final ValueQueue values = new ValueQueue(this::send, this::doWatchesLag);
  private final ClusterLink link;
  private final EventExecutor thread;
  private final WatchHub.Settings hubSettings;
  private final Future<?> ticker;
  private LeaderNews news;
  private int keyspace;
  private WatchHub hub;
  private long silentTicks;
  private boolean isStopping;

  ServedKeyspace(ClusterLink link, EventExecutor thread, EtcdServices.Settings settings) {
    this.link = link;
    this.thread = thread;
    memory = new CallMemory(settings.memoryBytes());
    int progressTicks = (int) Math.ceilDiv(settings.progressInterval().toMillis(), TICK_MILLIS);
    hubSettings =
        new WatchHub.Settings(
            WAIT_MILLIS,
            MOST_FEEDS,
            memory.mostOfCall() / MOST_FEEDS,
            progressTicks,
            LEADERLESS_TICKS);
    news = link.news();
    keyspace = link.keyspace();
    hub = newHub();
    // As a task of its own, a tick that throws does not end the ticks.
    ticker =
        thread.scheduleWithFixedDelay(
            () -> later(this::tick), TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  int keyspace() {
    return keyspace;
  }

  LeaderNews news() {
    return news;
  }

  WatchHub hub() {
    return hub;
  }

  CallerPermit permitOf(EtcdCaller caller) {
    if (permits.size() > MOST_PERMITS) {
      permits.clear();
    }
    return permits.computeIfAbsent(
        caller.subject(), subject -> new CallerPermit(news.users(), subject, keyspace));
  }

  /** Why no call can be served now; null if one can. */
  @Nullable
  Status obstacle(boolean needsLeader) {
    if (isStopping) {
      return EtcdErrors.STOPPED;
    }
    if (needsLeader && silentTicks >= LEADERLESS_TICKS) {
      return EtcdErrors.NO_LEADER;
    }
    return knowsUsers() ? null : EtcdErrors.NO_CLUSTER;
  }

  boolean knowsUsers() {
    return silentTicks < UNSURE_TICKS;
  }

  /** Ends this call if its caller loses a right, or if there is an obstacle. */
  void supervise(EtcdCall<?> call) {
    lasting.putIfAbsent(call, permitOf(call.caller).rights());
  }

  void forget(EtcdCall<?> call) {
    lasting.remove(call);
  }

  /** The completion runs later, on the services' thread. */
  void submit(ClientRequest request, Completion completion, BooleanSupplier hasCallerLeft) {
    if (request.storesHistory()) {
      values.submit(request, completion, hasCallerLeft);
    } else {
      send(request, completion);
    }
  }

  /** Sends after the present input, so that all its requests wake the client's thread once. */
  private void send(ClientRequest request, Completion completion) {
    unsent.add(
        new SubmittedRequest(request, outcome -> later(() -> completion.completed(outcome))));
    if (unsent.size() == 1) {
      later(this::sendAll);
    }
  }

  private void sendAll() {
    try {
      link.submitAll(unsent);
    } finally {
      unsent.clear(); // only the first request of an empty list schedules the next send
    }
  }

  private boolean doWatchesLag() {
    return hub.ticksBehind() >= LAGGING_TICKS;
  }

  boolean isOwnThread() {
    return thread.inEventLoop();
  }

  /** For any thread. */
  void later(Runnable action) {
    try {
      thread.execute(action);
    } catch (RejectedExecutionException stopped) {
      // The endpoint has stopped, and no caller is left to hear of it.
    }
  }

  void after(Duration time, Runnable action) {
    if (!thread.isShuttingDown()) {
      Future<?> _ = thread.schedule(action, time.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  void stop() {
    isStopping = true;
    ticker.cancel(false);
    review();
  }

  private WatchHub newHub() {
    HistorySender sender =
        (request, completion) ->
            link.ofWatches().submit(request, outcome -> later(() -> tellHub(completion, outcome)));
    return new WatchHub(new HistoryCalls(sender, keyspace), hubSettings);
  }

  private void tellHub(Completion completion, Outcome outcome) {
    completion.completed(outcome);
    values.goOn();
  }

  private void tick() {
    LeaderNews before = news;
    news = link.news();
    silentTicks = news.serial() == before.serial() ? silentTicks + 1 : 0;
    if (link.keyspace() != keyspace) {
      List.copyOf(lasting.keySet()).forEach(call -> call.end(EtcdErrors.NO_KEYSPACE));
      keyspace = link.keyspace();
      hub = newHub();
      permits.clear();
    }
    if (silentTicks >= LEADERLESS_TICKS || !news.users().equals(before.users())) {
      permits.clear();
      review();
    }
    hub.tick();
    values.tick();
  }

  private void review() {
    for (EtcdCall<?> call : List.copyOf(lasting.keySet())) {
      Status obstacle = obstacle(call.caller.needsLeader());
      Rights rights = permitOf(call.caller).rights();
      Rights before = lasting.replace(call, rights);
      if (before != null && !rights.covers(before)) {
        call.end(EtcdErrors.PERMISSION_DENIED);
      } else if (obstacle != null) {
        call.end(obstacle);
      }
    }
  }
}
